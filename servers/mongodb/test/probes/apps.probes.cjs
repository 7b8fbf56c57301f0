// Requests as frameworks and job queues send them.
const { Binary, Long, MongoClient, ObjectId, Timestamp, UUID } = require('mongodb')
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

const commands = [
  { find: 'c', filter: {}, limit: 2, batchSize: 2 },
  { find: 'c', batchSize: 3 },
  { find: 'c', batchSize: 0 },
  { find: 'c', sort: { a: 1 }, batchSize: 3 },
  { find: 'c', filter: 'a' },
  { find: 'c', limit: 1.5 },
  { find: 'c', limit: NaN },
  { find: 'c', skip: NaN },
  { find: 'c', limit: '1' },
  { find: 'c', filter: null },
  { find: 'c', sort: { a: 0 } },
  { find: 'c', sort: { '': 1 } },
  { find: 'c', tailable: true },
  { find: 'c', min: { _id: 1 }, hint: '_id_' },
  { find: '' },
  {
    find: 'c',
    filter: { _id: { $in: [2, 0] }, a: { $exists: false } },
    returnKey: false,
    showRecordId: false,
  },
  { find: 'absent', hint: 'x' },
  { aggregate: 'c', pipeline: [] },
  { aggregate: 'c', pipeline: [{ $match: {} }, { $group: { _id: 1, n: { $sum: 1 } } }], cursor: {} },
  { aggregate: 1, pipeline: [{ $documents: [{ a: 1 }] }], cursor: {} },
  { count: 'c', query: { _id: { $gt: 0 } }, skip: 1 },
  { count: 'absent' },
  { distinct: 'c', key: 'a' },
  { insert: 'c', documents: [] },
  { insert: 'c', documents: [{ _id: 7, 'a.b': 1, $c: 1 }] },
  { insert: 'c', documents: [{ _id: { $a: 1 } }] },
  { insert: 'a$b', documents: [{}] },
  { update: 'c', updates: [{ q: {}, u: {}, multi: true }] },
  { update: 'c', updates: [{ q: { _id: 9 }, u: { $set: { a: 1 } }, multi: true, upsert: true }] },
  { update: 'c', updates: [{ q: { $expr: { $eq: ['$_id', 9] } }, u: { $set: { a: 1 } }, upsert: true }] },
  {
    update: 'c',
    updates: [
      { q: { _id: 9, a: 1 }, u: { b: 1 }, upsert: true },
      { q: { a: 1 }, u: { $set: { c: 1 } } },
    ],
  },
  { update: 'c', updates: [{ q: {}, u: { $set: { a: 1 } }, hint: 'x' }] },
  { update: 'c', updates: [{ q: {}, u: [] }] },
  { delete: 'c', deletes: [{ q: { _id: { $gt: 0 } }, limit: 0 }] },
  { delete: 'absent', deletes: [{ q: { $a: 1 }, limit: 1 }] },
  { findAndModify: 'c', query: { _id: 9 }, update: { $set: { a: 1 } }, upsert: true },
  { findAndModify: 'c', query: { _id: 9 }, remove: true },
  {
    findAndModify: 'c',
    sort: { _id: -1 },
    update: { $set: { a: [1, 2] } },
    new: true,
    fields: { a: { $slice: 1 } },
  },
  { findAndModify: 'c', query: {} },
  { createIndexes: 'c', indexes: [{ key: { a: 1 }, name: 'a', background: true }] },
  { createIndexes: 'c', indexes: [{ key: { a: 1 }, name: 'a', unique: true }] },
  { createIndexes: 'c', indexes: [{ key: { a: 1 }, name: 'a', unique: null }] },
  { dropIndexes: 'c', index: '*' },
  { dropIndexes: 'absent', index: 'a' },
  { create: 'c', capped: false },
  { collMod: 'absent' },
  { drop: 'c' },
  { dropDatabase: 1 },
  { ping: 1 },
]

/** Removes what differs between servers and runs. */
function essence({
  $clusterTime,
  operationTime,
  opTime,
  electionId,
  commitQuorum,
  msg,
  cursor,
  writeErrors,
  ...reply
}) {
  const fields = {
    ...reply,
    batch: cursor?.firstBatch,
    isOpen: cursor && Number(cursor.id) !== 0,
    errors: writeErrors?.map(({ code }) => code),
  }
  return Object.fromEntries(Object.entries(fields).sort(([a], [b]) => (a < b ? -1 : 1)))
}

mongoProbes({
  ...table('command', commands, async (command, { db, c }) => {
    await c.insertMany(n(3))
    return essence(await db.command(command))
  }),
  'a lock with a lease': async ({ c }) => {
    const take = (by, now) =>
      err(
        c.updateOne({ _id: 'job', until: { $lt: now } }, { $set: { by, until: now + 10 } }, { upsert: true }),
      )
    return [await take('a', 0), await take('b', 5), await take('b', 11), await all(c)]
  },
  'the next job, as Agenda takes it': async ({ c }) => {
    await c.createIndex({ name: 1, nextRunAt: 1, priority: -1, lockedAt: 1, disabled: 1 })
    await c.insertMany(
      n(4, (_id) => ({
        _id,
        name: 'mail',
        nextRunAt: new Date(9 - (_id % 2)),
        priority: _id,
        lockedAt: _id === 3 ? new Date(8) : null,
      })),
    )
    const free = {
      $or: [
        { lockedAt: { $eq: null }, nextRunAt: { $lte: new Date(20) } },
        { lockedAt: { $lte: new Date(1) } },
      ],
    }
    const take = async () =>
      (
        await c.findOneAndUpdate(
          { $and: [{ name: 'mail' }, { disabled: { $ne: true } }, free] },
          { $set: { lockedAt: new Date(20) } },
          { sort: { nextRunAt: 1, priority: -1 } },
        )
      )?._id
    return [await take(), await take(), await take(), await take()]
  },
  'paging by the last key': async ({ c }) => {
    await c.insertMany(n(30, (_id) => ({ _id, t: _id % 4 })))
    return ids(
      c,
      { $or: [{ t: { $gt: 1 } }, { t: 1, _id: { $gt: 20 } }] },
      { sort: { t: 1, _id: 1 }, limit: 5 },
    )
  },
  'values come back unchanged': async ({ c }) => {
    const uuid = new UUID('00000000-0000-4000-8000-000000000001')
    await c.insertOne({
      _id: uuid,
      zero: -0,
      ms: 1_700_000_000_000,
      long: Long.fromNumber(1),
      bytes: new Binary(Buffer.from('ab')),
      pattern: /a/i,
      time: new Timestamp({ t: 1, i: 2 }),
      ref: { $ref: 'u', $id: 1 },
    })
    await c.updateOne({ _id: uuid, 'ref.$id': 1 }, { $set: { more: 1 } })
    const { ref, ...found } = await c.findOne({}, EXACT)
    return [exact(found), ref]
  },
  'a text is not an ObjectId or a date': async ({ c }) => {
    const _id = new ObjectId()
    await c.insertOne({ _id, at: new Date(5) })
    return [
      await ids(c, { _id: String(_id) }),
      await ids(c, { at: { $gt: '1960' } }),
      await ids(c, { at: { $gt: 0 } }),
    ]
  },
  'timestamps of the server': async ({ c }) => {
    await c.insertOne({ _id: 1, at: new Timestamp({ t: 0, i: 0 }) })
    const stamp = async () =>
      (
        await c.findOneAndUpdate(
          {},
          { $currentDate: { at: { $type: 'timestamp' } } },
          { returnDocument: 'after' },
        )
      ).at
    return [(await c.findOne()).at.t > 0, (await stamp()).lessThan(await stamp())]
  },
  'a nested document of 200 levels': ({ c }) => err(c.insertOne(n(200).reduce((a) => ({ a }), {}))),
  'a field name of a user': async ({ c }) => {
    await c.insertOne({ _id: 1 })
    await c.updateOne({}, { $inc: { 'words.constructor': 1, 'words.toString': 1, 'words.__proto__': 1 } })
    return Object.entries((await c.findOne()).words)
  },
  'a validator that only warns, and one that is bypassed': async ({ db }) => {
    const validator = { $jsonSchema: { required: ['a'], properties: { a: { bsonType: 'int', minimum: 1 } } } }
    const [soft, hard] = [
      await db.createCollection('soft', { validator, validationAction: 'warn' }),
      await db.createCollection('hard', { validator }),
    ]
    return [
      await err(soft.insertOne({})),
      await err(hard.insertOne({}, { bypassDocumentValidation: true })),
      await err(hard.updateOne({ a: 0 }, { $set: { b: 1 } }, { upsert: true })),
    ]
  },
  'names of databases that differ in case': async ({ db, c }) => {
    await c.insertOne({})
    return err(client.db(db.databaseName.toUpperCase()).collection('c').insertOne({}))
  },
  'a repeated write waits for its first attempt': async ({ db, c }) => {
    await c.insertOne({ _id: 1, n: 0 })
    const t = txn()
    await c.updateOne({}, { $set: { held: true } }, t)
    const impatient = new MongoClient(process.env.URL, { socketTimeoutMS: 700 })
    const write = err(
      impatient
        .db(db.databaseName)
        .collection('c')
        .updateOne({}, { $inc: { n: 1 } }),
    )
    await sleep(1000)
    await t.session.commitTransaction()
    await write
    await sleep(500)
    await impatient.close()
    return all(c)
  },
  'withTransaction repeats conflicts': {
    allowed: [6],
    async run({ c }) {
      await c.insertOne({ _id: 1, n: 0 })
      const count = async (session) =>
        c.updateOne({}, { $set: { n: (await c.findOne({}, { session })).n + 1 } }, { session })
      await Promise.all(n(6).map(() => client.withSession((session) => session.withTransaction(count))))
      return (await c.findOne()).n
    },
  },
  'txn: an insert of a key that was inserted after its start': async ({ c }) => {
    await c.createIndex({ k: 1 }, { unique: true })
    const [a, b] = [txn(), txn()]
    for (const t of [a, b]) await c.findOne({}, t)
    await c.insertOne({ _id: 1, k: 1 })
    return [await err(c.insertOne({ k: 1 }, a)), await err(c.insertOne({ _id: 1 }, b))]
  },
  'txn: an insert of a key whose document has changed since its start': async ({ c }) => {
    await c.createIndex({ k: 1 }, { unique: true })
    await c.insertMany(n(2, (_id) => ({ _id, k: _id })))
    const [a, b] = [txn(), txn()]
    for (const t of [a, b]) await c.findOne({}, t)
    await c.updateOne({ k: 0 }, { $set: { other: 1 } })
    await c.deleteOne({ k: 1 })
    return [await err(c.insertOne({ k: 0 }, a)), await err(c.insertOne({ k: 1 }, b))]
  },
  'txn: an insert of an _id that it has changed': async ({ c }) => {
    await c.insertOne({ _id: 1 })
    await c.updateOne({}, { $set: { a: 1 } }, txn())
    return Promise.race([err(c.insertOne({ _id: 1 })), sleep(500).then(() => 'waits')])
  },
  'txn: swaps two unique values': async ({ c }) => {
    await c.createIndex({ k: 1 }, { unique: true })
    await c.insertMany(n(2, (_id) => ({ _id, k: _id })))
    const t = txn()
    for (const [_id, k] of [
      [0, 9],
      [1, 0],
      [0, 1],
    ])
      await c.updateOne({ _id }, { $set: { k } }, t)
    await t.session.commitTransaction()
    return [await all(c), await err(c.insertOne({ k: 0 })), await err(c.insertOne({ k: 9 }))]
  },
  'txn: a session is used again after an abort': async ({ c }) => {
    await c.insertOne({ _id: 1 })
    const t = txn()
    await c.deleteMany({}, t)
    await t.session.abortTransaction()
    await c.insertOne({ _id: 2 }, t)
    t.session.startTransaction({ readConcern: { level: 'snapshot' }, writeConcern: { w: 'majority' } })
    return [await c.countDocuments({}, t), await c.distinct('_id', {}, t)]
  },
  'txn: Promise.all of reads as first operations': {
    allowed: (results) => results.toSorted().join() === '117,ok',
    async run({ c }) {
      await c.insertOne({})
      await Promise.all(n(3).map(() => c.findOne()))
      const t = txn()
      return Promise.all([err(c.findOne({}, t)), err(c.countDocuments({}, t))])
    },
  },
  'stream: events of many documents, in batches': async ({ c }) => {
    await c.insertMany(n(3))
    const stream = await watch(c, [{ $project: { operationType: 1, 'documentKey._id': 1 } }], {
      batchSize: 2,
    })
    await c.updateMany({}, { $set: { a: 1 } })
    await c.updateMany({}, { $set: { a: 1 } })
    await c.deleteMany({})
    const seen = await events(stream, 6)
    await stream.close()
    return seen.map(({ _id, ...event }) => event)
  },
  'stream: a lookup of a deleted document': async ({ c }) => {
    await c.insertOne({ _id: 1 })
    const stream = await watch(c, [], {
      fullDocument: 'updateLookup',
      fullDocumentBeforeChange: 'whenAvailable',
    })
    await c.updateOne({}, { $set: { a: 1 } })
    await c.deleteOne({})
    const seen = await events(stream, 2)
    await stream.close()
    return seen.map(({ fullDocument = 'missing', fullDocumentBeforeChange = 'missing' }) => [
      fullDocument,
      fullDocumentBeforeChange,
    ])
  },
  'stream: starts at the time of an earlier write': async ({ c }) => {
    await c.insertOne({ _id: 1 })
    const startAtOperationTime = await client.withSession((session) =>
      c.insertOne({ _id: 2 }, { session }).then(() => session.operationTime),
    )
    await c.insertOne({ _id: 3 })
    const stream = c.watch([], { startAtOperationTime, maxAwaitTimeMS: 300 })
    const seen = await events(stream, 2)
    await stream.close()
    return seen.map(({ documentKey }) => documentKey._id)
  },
})
