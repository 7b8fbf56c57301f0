// Less common requests, and limits.
const { Decimal128, Long, MongoClient, MaxKey, MinKey } = require('mongodb')
const {
  all,
  client,
  err,
  events,
  EXACT,
  exact,
  ids,
  mongoProbes,
  n,
  sleep,
  table,
  txn,
  watch,
} = require('./driver.cjs')

const rows = [
  { _id: 1, a: 3, b: 'x', l: [9, 2] },
  { _id: 2, a: 1, b: 'y', l: [5] },
  { _id: 3, a: 2, b: 'x', l: [1, 7] },
  { _id: 4, b: 'y' },
]

/** An index, a filter, and options. */
const plans = [
  [{ a: 1 }, { a: { $in: [3, 1] } }],
  [{ a: 1 }, { $or: [{ a: 3 }, { a: 1 }] }],
  [{ a: 1 }, { a: { $exists: true } }],
  [{ a: 1 }, { a: { $ne: null } }],
  [{ a: 1 }, { a: { $not: { $gt: 2 } } }],
  [{ a: 1 }, { $expr: { $gt: ['$a', 0] } }],
  [{ a: 1 }, { a: { $gt: 0 } }, { sort: { b: 1 } }],
  [{ b: 1, a: 1 }, { b: 'x' }],
  [{ b: 1, a: 1 }, { a: { $gt: 0 } }],
  [{ b: 1, a: -1 }, { b: /^[xy]/ }],
  [{ b: 1, a: 1 }, {}, { sort: { b: -1 } }],
  [{ b: 1 }, {}, { sort: { b: -1 }, limit: 1 }],
  [{ l: 1 }, { l: { $gt: 1 } }],
  [{ l: 1 }, { l: { $elemMatch: { $gt: 4 } } }],
  [{ l: 1 }, { l: { $gt: 4 } }, { sort: { l: 1 } }],
  [{ a: 1 }, { a: { $gt: new MinKey(), $lt: new MaxKey() } }],
]

mongoProbes({
  ...table('order with the index', plans, async ([key, filter, options], { c }) => {
    await c.createIndex(key)
    await c.insertMany(rows)
    return ids(c, filter, options)
  }),
  'a cursor of a pipeline after a delete': async ({ c }) => {
    await c.insertMany(n(6))
    const read = async (pipeline, _id) => {
      const cursor = c.aggregate(pipeline, { batchSize: 2 })
      await cursor.next()
      await c.deleteOne({ _id })
      return (await cursor.toArray()).length
    }
    return [
      await read([{ $match: {} }], 5),
      await read([{ $project: { _id: 1 } }], 4),
      await read([{ $set: { a: 1 } }, { $unwind: '$a' }], 3),
    ]
  },
  'paging while the pages are deleted': async ({ c }) => {
    await c.insertMany(n(7))
    const seen = []
    for await (const { _id } of c.find().batchSize(2)) seen.push((await c.findOneAndDelete({ _id }))._id)
    return seen
  },
  'a cursor after its index is dropped': async ({ c }) => {
    await c.createIndex({ a: 1 })
    await c.insertMany(rows)
    const cursor = c.find({ a: { $gt: 0 } }).batchSize(1)
    await cursor.next()
    await c.dropIndexes()
    return err(cursor.toArray())
  },
  'a cursor of a session that has ended': async ({ c }) => {
    await c.insertMany(n(6))
    const session = client.startSession()
    const cursor = c.find({}, { session }).batchSize(2)
    await cursor.next()
    await client.db('admin').command({ killSessions: [session.id] })
    return err(cursor.toArray())
  },
  'updateMany raises an indexed field once': async ({ c }) => {
    await c.createIndex({ a: 1 })
    await c.insertMany(rows)
    await c.updateMany({ a: { $gt: 0 } }, { $inc: { a: 5 } })
    return c.distinct('a')
  },
  'updateMany shifts a unique key up': async ({ c }) => {
    await c.createIndex({ p: 1 }, { unique: true })
    await c.insertMany([
      { _id: 1, p: 2 },
      { _id: 2, p: 1 },
    ])
    return [
      await err(c.updateMany({ p: { $gt: 0 } }, { $inc: { p: 1 } })),
      await err(c.updateMany({}, { $inc: { p: 1 } })),
    ]
  },
  'a balance of decimals': async ({ c }) => {
    const m = (text) => Decimal128.fromString(text)
    await c.insertOne({ _id: 1, balance: m('100.00') })
    const take = async (sum) =>
      (await c.updateOne({ balance: { $gte: sum } }, { $inc: { balance: -sum } })).modifiedCount
    return [await take(33.33), await take(70), await take(66.67), exact(await c.findOne({}, EXACT))]
  },
  'a counter of type long': async ({ c }) => {
    await c.insertOne({ _id: Long.fromNumber(1), n: Long.fromString('9007199254740992') })
    return [
      exact(await c.findOneAndUpdate({ _id: 1 }, { $inc: { n: 1 } }, { returnDocument: 'after', ...EXACT })),
      await err(c.insertOne({ _id: 1 })),
    ]
  },
  'a result above 16 MB': {
    seconds: 60,
    async run({ c }) {
      await c.insertOne({ text: 'x'.repeat(1e6) })
      return err(
        c.aggregate([{ $project: { all: { $map: { input: { $range: [0, 18] }, in: '$text' } } } }]).toArray(),
      )
    },
  },
  'a TTL index on _id, and on a missing collection': async ({ c }) => [
    await err(c.createIndex({ _id: 1 }, { expireAfterSeconds: 1 })),
    await err(c.createIndex({ t: 1 }, { expireAfterSeconds: '60' })),
  ],
  'two indexes of one key with other filters or collations': async ({ c }) => [
    await err(c.createIndex({ a: 1 })),
    await err(c.createIndex({ a: 1 }, { name: 'b', partialFilterExpression: { b: 1 } })),
    await err(c.createIndex({ a: 1 }, { name: 'c', collation: { locale: 'en' } })),
    await err(c.createIndex({ a: 1 }, { name: 'd', unique: true })),
    await err(c.createIndex({ a: 1 }, { background: true })),
    await err(c.createIndex({ a: 1 }, { sparse: true })),
  ],
  'a point that a geo index rejects': async ({ c }) => {
    await c.createIndex({ at: '2dsphere' })
    const point = (coordinates) => err(c.insertOne({ at: { type: 'Point', coordinates } }))
    return [await point([7, 50]), await point([50, 120]), await point([]), await err(c.insertOne({}))]
  },
  'a language that a text index rejects': async ({ c }) => {
    await c.createIndex({ title: 'text' })
    return Promise.all(
      ['en', 'german', 'ja', 'en-US', 'TypeScript', null].map((language) =>
        err(c.insertOne({ title: 'a', language })),
      ),
    )
  },
  'an array in a hashed index': async ({ c }) => {
    await c.createIndex({ a: 'hashed' })
    return err(c.insertOne({ a: [1] }))
  },
  'a read preference secondary in a transaction': async ({ c }) =>
    err(c.findOne({}, txn({ readPreference: 'secondary' }))),
  'a write concern with an unknown name': async ({ c }) => [
    await err(c.insertOne({}, { writeConcern: { w: 'all' } })),
    await c.countDocuments(),
  ],
  'compression is declined or works': async ({ db }) => {
    const other = new MongoClient(process.env.URL, {
      compressors: ['zlib'],
      serverApi: { version: '1', strict: true },
    })
    const c = other.db(db.databaseName).collection('c')
    const results = [await err(c.insertOne({})), await err(c.distinct('a')), await c.estimatedDocumentCount()]
    await other.close()
    return results
  },
  'txn: maxTimeMS of findOneAndUpdate that waits': async ({ c }) => {
    await c.insertOne({ _id: 1 })
    const t = txn()
    await c.deleteOne({}, t)
    const result = await err(c.findOneAndUpdate({}, { $set: { a: 1 } }, { maxTimeMS: 200 }))
    await t.session.abortTransaction()
    await sleep(300)
    return [result, await all(c)]
  },
  'txn: an update of a document that was deleted after its start': async ({ c }) => {
    await c.insertMany(n(2))
    const t = txn()
    await c.findOne({}, t)
    await c.deleteOne({ _id: 1 })
    return [await c.countDocuments({}, t), await err(c.updateOne({ _id: 1 }, { $set: { a: 1 } }, t))]
  },
  'txn: a write to a collection that was created after its start': async ({ db, c }) => {
    await c.insertOne({})
    const t = txn()
    await c.findOne({}, t)
    await db.collection('later').insertOne({})
    return [await all(db.collection('later'), {}, t), await err(db.collection('later').insertOne({}, t))]
  },
  'txn: two create the same collection': async ({ c }) => {
    const [a, b] = [txn(), txn()]
    return [
      await err(c.insertOne({}, a)),
      await err(c.insertOne({}, b)),
      await err(a.session.commitTransaction()),
      await err(b.session.commitTransaction()),
    ]
  },
  'txn: a write while createIndex waits': async ({ c }) => {
    await c.insertOne({})
    const t = txn()
    await c.insertOne({}, t)
    const index = err(c.createIndex({ a: 1 }))
    await sleep(300)
    const result = await err(c.insertOne({}, txn()))
    await t.session.commitTransaction()
    return [result, await Promise.race([index, sleep(1000).then(() => 'waits')])]
  },
  'stream: nothing of an open or aborted transaction': async ({ c }) => {
    await c.insertOne({ _id: 0 })
    const [stream, t] = [await watch(c), txn()]
    await c.insertOne({ _id: 1 }, t)
    await c.insertOne({ _id: 2 })
    await t.session.abortTransaction()
    const seen = await events(stream, 2, 600)
    await stream.close()
    return seen.map(({ documentKey }) => documentKey._id)
  },
  'stream: a pipeline that removes the token': async ({ c }) => {
    await c.insertOne({})
    const stream = await watch(c, [{ $project: { _id: 0 } }])
    await c.insertOne({})
    return err(events(stream, 1))
  },
  'groups sorted by an _id that is an array': async ({ c }) => {
    await c.insertMany([{ l: [3, 1] }, { l: [] }, { l: 2 }, {}])
    return c.aggregate([{ $group: { _id: '$l' } }, { $sort: { _id: 1 } }]).toArray()
  },
  'the place of a field with a computed part': async ({ c }) => {
    await c.insertOne({ _id: 1, o: null, l: [1, {}] })
    return c.aggregate([{ $project: { z: '$_id', 'o.x': '$_id', 'l.x': '$_id' } }]).toArray()
  },
  ...table(
    'a position from',
    [
      [{ 'l.k': 2 }, { a: 1 }],
      [{ 'l.k': 2 }, { 'l.k': 3 }],
      [{ 'l.k': 2 }, { 'l.k': { $gt: 5 } }],
      [{ 'l.k': 2 }],
    ],
    async ($or, { c }) => {
      await c.insertOne({ _id: 1, l: [{ k: 1 }, { k: 2 }] })
      return [await err(c.updateOne({ $or }, { $set: { 'l.$.k': 0 } })), await all(c)]
    },
  ),
  'a positional projection of the new document': async ({ c }) => {
    const options = { returnDocument: 'after', projection: { 'l.$': 1 } }
    await c.insertOne({ _id: 1, l: [1] })
    return [await err(c.findOneAndUpdate({ l: 1 }, { $set: { a: 1 } }, options)), await all(c)]
  },
  'messages of duplicate keys': async ({ c }) => {
    const text = (write) => write.catch(({ message }) => message.replace(/collection: \S+/, ''))
    const $set = { e: 'a"b' }
    await c.createIndex({ e: 1 }, { unique: true })
    await c.insertMany([{ _id: 1, ...$set }, { _id: 2 }])
    return [
      await text(c.updateOne({ _id: 2 }, { $set })),
      await text(c.findOneAndUpdate({ _id: 2 }, { $set })),
    ]
  },
  'a replacement by the same fields': async ({ c }) => {
    await c.insertOne({ _id: 1, a: 1 })
    const counts = []
    for (const same of [{ a: 1 }, { _id: 1, a: 1 }, { a: 1, _id: 1 }])
      counts.push((await c.replaceOne({}, same)).modifiedCount)
    return counts
  },
  'txn: a cursor is read outside of its transaction': async ({ c }) => {
    await c.insertMany(n(5))
    const results = []
    for (const [before, after] of [
      [true, false],
      [false, true],
      [true, true],
    ]) {
      const { session } = txn()
      if (!before) await session.abortTransaction()
      const cursor = c.find({}, { session, batchSize: 2 })
      await cursor.next()
      if (before) await session.commitTransaction()
      if (after) session.startTransaction()
      if (after) await c.findOne({}, { session })
      results.push(await err(cursor.toArray()))
    }
    return results
  },
  ...table(
    'txn: a write after another client has run',
    ['insertOne', 'createIndex'],
    async (method, { db, c }) => {
      const [other, t] = [db.collection('other'), txn()]
      await (method === 'insertOne' ? c : other).insertOne({})
      await c.findOne({}, t)
      await other[method]({ a: 1 })
      return [await err(other.insertOne({}, t)), await err(t.session.commitTransaction())]
    },
  ),
})
