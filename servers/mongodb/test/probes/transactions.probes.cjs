const { Long, MongoClient } = require('mongodb')
const { all, client, err, ids, n, sleep, txn, mongoProbes } = require('./driver.cjs')

mongoProbes({
  'txn: write conflict': async ({ c }) => {
    await c.insertMany(n(1))
    await c.updateOne({}, { $set: { a: 1 } }, txn())
    return err(c.updateOne({}, { $set: { a: 2 } }, txn()))
  },
  'txn: conflict with later outside write': async ({ c }) => {
    await c.insertMany(n(1))
    const t = txn()
    await c.findOne({}, t)
    await c.updateOne({}, { $set: { a: 1 } })
    return err(c.updateOne({}, { $set: { a: 2 } }, t))
  },
  'txn: write skew passes': async ({ c }) => {
    await c.insertMany(n(2))
    const [a, b] = [txn(), txn()]
    await all(c, {}, a)
    await all(c, {}, b)
    await c.updateOne({ _id: 0 }, { $set: { a: 1 } }, a)
    await c.updateOne({ _id: 1 }, { $set: { a: 1 } }, b)
    return [await err(a.session.commitTransaction()), await err(b.session.commitTransaction())]
  },
  'txn: no-op update takes no lock': async ({ c }) => {
    await c.insertOne({ _id: 1, a: 1 })
    await c.updateOne({}, { $set: { a: 1 } }, txn())
    return err(c.updateOne({}, { $set: { a: 2 } }, txn()))
  },
  'txn: duplicate key aborts': async ({ c }) => {
    await c.insertMany(n(1))
    const t = txn()
    return [await err(c.insertOne({ _id: 0 }, t)), await err(c.insertOne({ _id: 5 }, t))]
  },
  'txn: class of duplicate key error of insertMany': async ({ c }) => {
    await c.insertMany(n(1))
    return c.insertMany([{ _id: 3 }, { _id: 0 }], txn()).catch((e) => [e.name, e.code, e.writeErrors?.length])
  },
  'txn: outside write waits': async ({ c }) => {
    await c.insertMany(n(1))
    const t = txn()
    await c.updateOne({}, { $set: { a: 1 } }, t)
    const p = err(c.updateOne({}, { $inc: { a: 1 } }))
    const r = await Promise.race([p, sleep(500).then(() => 'waits')])
    await t.session.commitTransaction()
    await p
    return [r, await all(c)]
  },
  'txn: maxTimeMS of a waiting write': async ({ c }) => {
    await c.insertMany(n(1))
    await c.updateOne({}, { $set: { a: 1 } }, txn())
    return Promise.race([
      err(c.updateOne({}, { $set: { a: 2 } }, { maxTimeMS: 300 })),
      sleep(4000).then(() => 'still waits after 4 s'),
    ])
  },
  'txn: write applied after client timeoutMS': async ({ c }) => {
    await c.insertMany(n(1))
    const t = txn()
    await c.updateOne({}, { $set: { a: 1 } }, t)
    const r = await err(c.updateOne({}, { $set: { b: 2 } }, { timeoutMS: 400 }))
    await sleep(300)
    await t.session.commitTransaction()
    await sleep(500)
    return [r, await all(c)]
  },
  'txn: write applied after socket timeout': async ({ db, c }) => {
    await c.insertMany(n(1))
    const t = txn()
    await c.updateOne({}, { $set: { a: 1 } }, t)
    const o = new MongoClient(process.env.URL, { socketTimeoutMS: 400, retryWrites: false })
    const r = await err(
      o
        .db(db.databaseName)
        .collection('c')
        .updateOne({}, { $set: { b: 2 } }),
    )
    await sleep(500)
    await t.session.commitTransaction()
    await sleep(1500)
    await o.close()
    return [r, await all(c)]
  },
  'txn: count command': async ({ c }) => {
    await c.insertMany(n(1))
    return err(c.estimatedDocumentCount(txn()))
  },
  'txn: createIndex on existing collection': async ({ c }) => {
    await c.insertMany(n(1))
    return err(c.createIndex({ a: 1 }, txn()))
  },
  'txn: drop, then abort': async ({ c }) => {
    await c.insertMany(n(1))
    const t = txn()
    const r = await err(c.drop(t))
    await t.session.abortTransaction()
    return [r, await c.countDocuments()]
  },
  'txn: listCollections': async ({ db, c }) => {
    await c.insertMany(n(1))
    return err(db.listCollections({}, txn()).toArray())
  },
  'txn: order of find after own update': async ({ c }) => {
    await c.insertMany(n(3))
    const t = txn()
    await c.updateOne({ _id: 0 }, { $set: { a: 1 } }, t)
    return ids(c, {}, t)
  },
  'txn: Promise.all as first operations': {
    allowed: ([results, commit, documents]) =>
      results.toSorted().join() === '117,117,ok' &&
      commit === 'ok' &&
      documents.every(({ n }, index) => n === Number(results[index] === 'ok')),
    seconds: 40,
    run: async ({ c }) => {
      await c.insertMany(n(3, (i) => ({ _id: i, n: 0 })))
      await Promise.all(n(4).map(() => c.findOne()))
      const t = txn()
      const r = await Promise.all([0, 1, 2].map((_id) => err(c.updateOne({ _id }, { $inc: { n: 1 } }, t))))
      return [r, await err(t.session.commitTransaction()), await all(c)]
    },
  },
  'txn: Promise.all after a first operation': async ({ c }) => {
    await c.insertMany(n(3, (i) => ({ _id: i, n: 0 })))
    const t = txn()
    await c.findOne({}, t)
    const r = await Promise.all([0, 1, 2].map((_id) => err(c.updateOne({ _id }, { $inc: { n: 1 } }, t))))
    return [r, await err(t.session.commitTransaction()), await all(c)]
  },
  'txn: killSessions aborts': async ({ c }) => {
    await c.insertMany(n(1))
    const t = txn()
    await c.updateOne({}, { $set: { a: 1 } }, t)
    await client.db('admin').command({ killSessions: [t.session.id] })
    return err(t.session.commitTransaction())
  },
  'snapshot session': async ({ c }) => {
    await c.insertOne({ _id: 1, a: 1 })
    await sleep(1200)
    const session = client.startSession({ snapshot: true })
    await c.findOne({}, { session })
    await c.updateOne({}, { $set: { a: 2 } })
    return (await c.findOne({}, { session })).a
  },
  'retry with an old txnNumber': async ({ db, c }) => {
    await c.insertMany(n(1))
    const session = client.startSession()
    const u = (k) =>
      db.command(
        { update: 'c', updates: [{ q: {}, u: { $inc: { n: 1 } } }], txnNumber: Long.fromNumber(k) },
        { session },
      )
    await u(1001)
    await u(1002)
    const r = await err(u(1001))
    return [r, await all(c)]
  },
  'retry with the same txnNumber': async ({ db, c }) => {
    await c.insertMany(n(1))
    const session = client.startSession()
    const u = (k) =>
      db.command(
        { update: 'c', updates: [{ q: {}, u: { $inc: { n: 1 } } }], txnNumber: Long.fromNumber(k) },
        { session },
      )
    await u(2001)
    await u(2001)
    return all(c)
  },
})
