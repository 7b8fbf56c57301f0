const { Long } = require('mongodb')
const { all, client, err, events, ids, mongoProbes, n, sleep, table, txn, watch } = require('./driver.cjs')

async function pages(c, filter, sort) {
  const seen = []
  for (let page = 0; page < 4; page++)
    seen.push(...(await ids(c, filter, { sort, skip: page * 3, limit: 3 })))
  return seen
}

/** Returns what becomes of an operation while a transaction is open, and after its commit. */
async function beside({ session }, operation) {
  const result = err(operation)
  const first = await Promise.race([result, sleep(500).then(() => 'waits')])
  await session.commitTransaction()
  return [first, await result]
}

const indexes = [
  [{ a: 1 }, { background: true, unique: true, sparse: true }],
  [{ a: -1, b: 1 }, { unique: false }],
  [{ a: 1 }, { expireAfterSeconds: 0 }],
  [{ a: 1 }, { expireAfterSeconds: -1 }],
  [{ a: 1 }, { collation: { locale: 'en', strength: 2 } }],
  [{ a: 'text', b: 'text' }, { weights: { b: 5 } }],
  [{ a: '2dsphere' }],
  [{ a: 'hashed' }],
  [{ '$**': 1 }],
  [{ a: 0 }],
  [{ a: 'up' }],
  [{ _id: 1 }],
  [{ _id: 1 }, { unique: true }],
  [{ a: 1 }, { partialFilterExpression: { a: { $exists: false } } }],
  [{ a: 1 }, { partialFilterExpression: { a: { $type: 'string' }, b: null } }],
  [{ a: 1 }, { sparse: true, partialFilterExpression: { a: 1 } }],
]

/** The key and the options of a unique index, and two documents. */
const pairs = [
  [{ a: 1 }, {}, { a: 1 }, { a: Long.fromNumber(1) }],
  [{ a: 1 }, { sparse: true }, { a: null }, { a: null }],
  [{ a: 1, b: 1 }, { sparse: true }, { a: 1 }, { a: 1 }],
  [{ a: 1 }, {}, { a: [] }, { a: [] }],
  [{ a: 1 }, {}, { a: [] }, {}],
  [{ a: 1 }, {}, { a: [1, 1] }, { a: 2 }],
  [
    { 'a.x': 1, 'a.y': 1 },
    {},
    {
      a: [
        { x: 1, y: 1 },
        { x: 2, y: 2 },
      ],
    },
    { a: [{ x: 1, y: 2 }] },
  ],
  [{ 'a.x': 1 }, {}, { a: [{ x: 1 }, {}] }, { a: [] }],
  [{ a: 1 }, { collation: { locale: 'de', strength: 1 } }, { a: 'Müller' }, { a: 'MULLER' }],
  [{ a: 1 }, {}, { a: { x: 1, y: 2 } }, { a: { y: 2, x: 1 } }],
]

const changes = [
  { $set: { o: { p: 2, q: 1 } } },
  { $set: { 'z.y.x': 1, n: 1 } },
  { $unset: { 'o.p': 1 }, $inc: { n: 1 } },
  { $push: { empty: 1, list: { $each: [3, 4] } } },
  { $addToSet: { list: 3 } },
  { $pull: { list: 1 } },
  { $pop: { list: 1 } },
  { $set: { 'list.0': 9 } },
  { $rename: { n: 'm' } },
  [{ $set: { 'o.p': 2 } }],
  [{ $project: { n: 1 } }],
]

mongoProbes({
  ...table('index', indexes, async ([key, options], { c }) => {
    await c.createIndex(key, options)
    return (await c.indexes()).slice(1)
  }),
  ...table('unique', pairs, async ([key, options, first, second], { c }) => {
    await c.createIndex(key, { unique: true, ...options })
    await c.insertOne({ ...first })
    return err(c.insertOne({ ...second }))
  }),
  ...table('event of', changes, async (update, { c }) => {
    await c.insertOne({ _id: 1, n: 1, o: { p: 1, q: 1 }, list: [1, 2], empty: [], pad: 'x'.repeat(200) })
    const stream = await watch(c)
    await c.updateOne({}, update)
    const [{ operationType, updateDescription }] = await events(stream, 1)
    await stream.close()
    return [operationType, updateDescription]
  }),
  ...table(
    'pages with the index',
    [
      [{ t: 1 }, {}, { t: -1 }],
      [{ g: 1, t: -1 }, { g: 1 }, { t: -1 }],
      [{ g: 1, t: 1 }, { g: { $in: [0, 1] } }, { t: 1 }],
    ],
    async ([key, filter, sort], { c }) => {
      await c.createIndex(key)
      await c.insertMany(n(12, (_id) => ({ _id, g: _id % 2, t: _id % 3 })))
      return (await pages(c, filter, sort)).sort((a, b) => a - b)
    },
  ),
  'a descending index read backwards': async ({ c }) => {
    await c.createIndex({ t: -1 })
    await c.insertMany(n(6, (_id) => ({ _id, t: _id % 2 })))
    return [
      await ids(c, { t: { $gte: 0 } }),
      await ids(c, {}, { sort: { t: 1 } }),
      await ids(c, { t: { $ne: 5 } }),
    ]
  },
  'the hint of a sparse index leaves out documents': async ({ c }) => {
    await c.createIndex({ t: 1 }, { sparse: true })
    await c.insertMany([{ _id: 1 }, { _id: 2, t: 1 }])
    return [await ids(c, {}, { hint: 't_1' }), await ids(c, {}, { sort: { t: 1 } })]
  },
  'a queue takes the job that the index has first': async ({ c }) => {
    await c.createIndex({ due: 1 })
    await c.insertMany([
      { _id: 1, due: 5 },
      { _id: 2, due: 3 },
    ])
    return c
      .findOneAndUpdate({ due: { $lte: 9 } }, { $set: { due: 99 } }, { includeResultMetadata: true })
      .then(({ value, lastErrorObject }) => [value, lastErrorObject])
  },
  'a sorted cursor does not see later writes': async ({ c }) => {
    await c.insertMany(n(5, (_id) => ({ _id, t: _id })))
    const cursor = c.find().sort({ t: 1 }).batchSize(2)
    await cursor.next()
    await c.deleteOne({ _id: 4 })
    return (await cursor.toArray()).length
  },
  'details of a duplicate key': async ({ c }) => {
    await c.createIndex({ mail: 1, 'org.id': -1 }, { unique: true })
    await c.insertOne({ mail: 'a', org: { id: 1 } })
    return c
      .insertOne({ mail: 'a', org: { id: 1 } })
      .catch(({ message, keyPattern, keyValue }) => [message, keyPattern, keyValue])
  },
  'an unordered bulk write with errors': async ({ c }) => {
    await c.insertOne({ _id: 1, s: 'a' })
    const operations = [
      { insertOne: { document: { _id: 1 } } },
      { updateOne: { filter: { _id: 1 }, update: { $inc: { s: 1 } } } },
      { replaceOne: { filter: { _id: 2 }, replacement: { s: 'b' }, upsert: true } },
    ]
    return c
      .bulkWrite(operations, { ordered: false })
      .catch(({ writeErrors, result }) => [
        writeErrors.map(({ index, code }) => [index, code]),
        result.upsertedIds,
      ])
  },
  'concurrent upserts with a unique index': {
    allowed: [[['ok'], 8]],
    async run({ c }) {
      await c.createIndex({ k: 1 }, { unique: true })
      const results = await Promise.all(
        n(8).map(() => err(c.updateOne({ k: 1 }, { $inc: { n: 1 } }, { upsert: true }))),
      )
      return [[...new Set(results)], (await c.findOne()).n]
    },
  },
  'concurrent claims of many documents give each to one worker': {
    allowed: [[40, 40]],
    async run({ c }) {
      await c.insertMany(n(40))
      const results = await Promise.all(
        n(4).map(({ _id }) => c.updateMany({ by: null }, { $set: { by: _id }, $inc: { claims: 1 } })),
      )
      return [
        results.reduce((sum, { modifiedCount }) => sum + modifiedCount, 0),
        await c.countDocuments({ claims: 1 }),
      ]
    },
  },
  'a replacement with another _id': async ({ c }) => {
    await c.insertOne({ _id: 1 })
    return [await err(c.replaceOne({}, { _id: 2 })), (await c.replaceOne({}, {})).modifiedCount]
  },
  'the _id null': async ({ db, c }) => {
    await db.command({ insert: 'c', documents: [{ a: 1, _id: null }] })
    return all(c, { _id: null })
  },
  'counts with skip and limit': async ({ c }) => {
    await c.insertMany(n(5))
    return [
      await c.countDocuments({}, { skip: 1, limit: 3 }),
      await c.estimatedDocumentCount(),
      await err(c.countDocuments({}, { limit: 0 })),
    ]
  },
  'a capped collection drops the oldest': async ({ db }) => {
    const c = await db.createCollection('log', { capped: true, size: 4096, max: 3 })
    for (const document of n(5)) await c.insertOne(document)
    return [await ids(c), await c.isCapped(), await c.options()]
  },
  'collections of a database': async ({ db, c }) => {
    await c.insertOne({})
    await db.createCollection('d')
    const names = await db.listCollections({ name: 'd' }, { nameOnly: true }).toArray()
    return [
      names,
      await err(db.createCollection('c')),
      await err(db.collection('e').indexes()),
      await db.collection('e').drop(),
      await err(c.dropIndex('_id_')),
    ]
  },
  'a renamed collection keeps its indexes': async ({ db, c }) => {
    await c.createIndex({ a: 1 }, { unique: true })
    await c.insertOne({ _id: 1, a: 1 })
    await db.createCollection('taken')
    const refused = await err(c.rename('taken'))
    const renamed = await c.rename('taken', { dropTarget: true })
    return [refused, await all(c), await all(renamed), await err(renamed.insertOne({ a: 1 }))]
  },
  'collMod changes a TTL': async ({ db, c }) => {
    await c.createIndex({ t: 1 }, { expireAfterSeconds: 60 })
    await db.command({ collMod: 'c', index: { keyPattern: { t: 1 }, expireAfterSeconds: 5 } })
    return (await c.indexes())[1]
  },
  'one invalid index of two creates none': async ({ c }) => {
    await c.insertMany([{ b: 1 }, { b: 1 }])
    return [
      await err(c.createIndexes([{ key: { a: 1 } }, { key: { b: 1 }, unique: true }])),
      (await c.indexes()).length,
    ]
  },
  ...table(
    'validator',
    [
      { $jsonSchema: { properties: { a: { type: 'integer' } } } },
      { $jsonSchema: { format: 'email' } },
      { $jsonSchema: { required: [] } },
      { a: { $unknown: 1 } },
    ],
    (validator, { db }) => err(db.createCollection('v', { validator })),
  ),
  'a write with w 0 is applied': async ({ c }) => {
    await c.insertOne({ _id: 1 }, { writeConcern: { w: 0 } })
    await sleep(500)
    return ids(c)
  },
  'a majority read in a session sees its write with w 1': async ({ c }) =>
    client.withSession(async (session) => {
      await c.insertOne({ _id: 1 }, { session, writeConcern: { w: 1 } })
      return ids(c, {}, { session, readConcern: { level: 'majority' } })
    }),
  'client.bulkWrite with results': async ({ db, c }) => {
    const namespace = `${db.databaseName}.c`
    const models = [
      { namespace, name: 'insertOne', document: { _id: 1 } },
      { namespace, name: 'insertOne', document: { _id: 1 } },
      { namespace, name: 'updateOne', filter: { _id: 2 }, update: { $set: { a: 1 } }, upsert: true },
      { namespace, name: 'updateMany', filter: {}, update: { $set: { a: 1 } } },
      { namespace, name: 'deleteOne', filter: { _id: 1 } },
    ]
    const { writeErrors, partialResult } = await client
      .bulkWrite(models, { ordered: false, verboseResults: true })
      .catch((error) => error)
    return [
      [...writeErrors].map(([index, { code }]) => [index, code]),
      partialResult,
      [...partialResult.updateResults],
      await all(c),
    ]
  },
  'txn: an insert of the same unique key waits': async ({ c }) => {
    await c.createIndex({ k: 1 }, { unique: true })
    const t = txn()
    await c.insertOne({ k: 1 }, t)
    return [await err(c.insertOne({ k: 1 }, txn())), await beside(t, c.insertOne({ k: 1 }))]
  },
  'txn: an insert of a key that it has deleted waits': async ({ c }) => {
    await c.createIndex({ k: 1 }, { unique: true })
    await c.insertOne({ k: 1 })
    const t = txn()
    await c.deleteOne({ k: 1 }, t)
    return beside(t, c.insertOne({ k: 1 }))
  },
  'txn: createIndex waits': async ({ c }) => {
    await c.insertOne({})
    const t = txn()
    await c.insertOne({}, t)
    return beside(t, c.createIndex({ a: 1 }))
  },
  'txn: a waiting write checks its filter again': async ({ c }) => {
    await c.insertOne({ _id: 1, stock: 1 })
    const [t, filter, update] = [txn(), { stock: { $gt: 0 } }, { $inc: { stock: -1 } }]
    await c.updateOne(filter, update, t)
    return [await beside(t, c.updateMany(filter, update)), await all(c)]
  },
  'txn: two upserts without a unique index': async ({ c }) => {
    await c.insertOne({})
    const both = [txn(), txn()]
    for (const t of both) await c.updateOne({ k: 1 }, { $set: { a: 1 } }, { upsert: true, ...t })
    for (const { session } of both) await session.commitTransaction()
    return c.countDocuments({ k: 1 })
  },
  'txn: an abort leaves no new collection': async ({ db, c }) => {
    const t = txn()
    await c.insertOne({}, t)
    await t.session.abortTransaction()
    return db.listCollections().toArray()
  },
  'txn: a commit without writes, twice': async ({ c }) => {
    await c.insertOne({})
    const t = txn()
    await c.findOne({}, t)
    return [await err(t.session.commitTransaction()), await err(t.session.commitTransaction())]
  },
  'txn: a commit after a caught error': async ({ c }) => {
    await c.insertOne({ _id: 1, s: 'a' })
    const t = txn()
    await c.insertOne({ _id: 2 }, t)
    return [
      await err(c.findOneAndUpdate({ _id: 1 }, { $inc: { s: 1 } }, t)),
      await err(t.session.commitTransaction()),
      await ids(c),
    ]
  },
  'txn: $lookup and cursors see its writes': async ({ c }) => {
    await c.insertMany(n(3))
    const t = txn()
    await c.insertOne({ _id: 3, to: 3 }, t)
    await c.insertOne({ _id: 4 })
    const $lookup = { from: 'c', localField: 'to', foreignField: '_id', as: 'x' }
    return [
      await ids(c, {}, { batchSize: 1, ...t }),
      await c.aggregate([{ $match: { _id: 3 } }, { $lookup }], t).toArray(),
    ]
  },
  'txn: createCollection': async ({ db }) => err(db.createCollection('new', txn())),
  'stream: a filter, and the fields of an event': async ({ c }) => {
    await c.insertOne({ _id: 0 })
    const stream = await watch(c, [{ $match: { 'fullDocument.paid': true } }], {
      fullDocument: 'updateLookup',
    })
    await c.insertOne({ _id: 1 })
    await c.updateMany({ _id: 0 }, { $set: { paid: true } })
    const seen = await events(stream, 1)
    await stream.close()
    return seen.map((event) => [Object.keys(event), event.documentKey])
  },
  'stream: a dropped database': async ({ db, c }) => {
    await c.insertOne({})
    const stream = await watch(db)
    await db.dropDatabase()
    return (await events(stream, 3)).map(({ operationType }) => operationType)
  },
  'stream: continues after its invalidation': async ({ c }) => {
    await c.insertOne({})
    const stream = await watch(c)
    await c.drop()
    await c.insertOne({ _id: 1 })
    const { _id } = (await events(stream, 2))[1]
    const next = c.watch([], { startAfter: _id, maxAwaitTimeMS: 300 })
    const seen = await events(next, 1)
    await next.close()
    return [seen.map(({ documentKey }) => documentKey), await err(watch(c, [], { resumeAfter: _id }))]
  },
  'stream: a pipeline with $group': ({ c }) => err(watch(c, [{ $group: { _id: 1 } }])),
  'a view': ({ db }) => err(db.createCollection('v', { viewOn: 'c', pipeline: [] })),
  explain: async ({ c }) => err(c.find().explain()),
  'the version of features': async () =>
    (await client.db('admin').command({ getParameter: 1, featureCompatibilityVersion: 1 }))
      .featureCompatibilityVersion,
})
