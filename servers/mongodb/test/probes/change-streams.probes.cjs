const { Timestamp } = require('mongodb')
const { events, sleep, txn, watch, mongoProbes } = require('./driver.cjs')

mongoProbes({
  'stream: basic events': async ({ c }) => {
    await c.insertOne({ _id: 0 })
    const s = await watch(c)
    await c.insertOne({ _id: 1 })
    await c.updateOne({ _id: 1 }, { $set: { a: 1 } })
    await c.replaceOne({ _id: 1 }, { b: 1 })
    await c.deleteOne({ _id: 1 })
    const r = await events(s, 4)
    await s.close()
    return r.map((e) => e.operationType)
  },
  'stream: updatedFields of nested $set': async ({ c }) => {
    await c.insertOne({ _id: 1, pay: { status: 'open', sum: 5 }, items: ['a'], pad: 'x'.repeat(200) })
    const s = await watch(c)
    await c.updateOne({}, { $set: { 'pay.status': 'paid' }, $push: { items: 'b' } })
    const r = await events(s, 1)
    await s.close()
    return r[0].updateDescription.updatedFields
  },
  'stream: resumeAfter': async ({ c }) => {
    await c.insertOne({ _id: 0 })
    const s = await watch(c)
    await c.insertMany([{ _id: 1 }, { _id: 2 }])
    const [e] = await events(s, 1)
    await s.close()
    const t = c.watch([], { resumeAfter: e._id, maxAwaitTimeMS: 300 })
    const r = await events(t, 1)
    await t.close()
    return r.map((e) => e.documentKey._id)
  },
  'stream: startAtOperationTime from the wall clock': async ({ c }) => {
    await c.insertOne({ _id: 'old' })
    await sleep(2500)
    const from = new Timestamp({ t: Math.floor(Date.now() / 1000), i: 0 })
    await c.insertOne({ _id: 'new' })
    const s = c.watch([], { startAtOperationTime: from, maxAwaitTimeMS: 300 })
    const r = await events(s, 2, 1500)
    await s.close()
    return r.map((e) => e.documentKey._id)
  },
  'stream: drop invalidates': async ({ c }) => {
    await c.insertOne({ _id: 0 })
    const s = await watch(c)
    await c.drop()
    await c.insertOne({ _id: 1 })
    const r = await events(s, 3, 1500).catch((e) => e.name)
    await s.close()
    return r.map((e) => e.operationType)
  },
  'stream: pre-images': async ({ db }) => {
    const c = await db.createCollection('p', { changeStreamPreAndPostImages: { enabled: true } })
    await c.insertOne({ _id: 1, a: 1 })
    const s = await watch(c, [], { fullDocumentBeforeChange: 'required' })
    await c.deleteOne({})
    const r = await events(s, 1)
    await s.close()
    return r[0].fullDocumentBeforeChange ?? 'missing'
  },
  'stream: post-image is that of the change': async ({ db }) => {
    const c = await db.createCollection('p', { changeStreamPreAndPostImages: { enabled: true } })
    await c.insertOne({ _id: 1, a: 0 })
    const s = await watch(c, [], { fullDocument: 'required' })
    await c.updateOne({}, { $inc: { a: 1 } })
    await c.updateOne({}, { $inc: { a: 1 } })
    const r = await events(s, 2)
    await s.close()
    return r.map((e) => e.fullDocument.a)
  },
  'stream: updateLookup is current': async ({ c }) => {
    await c.insertOne({ _id: 1, a: 0 })
    const s = await watch(c, [], { fullDocument: 'updateLookup' })
    await c.updateOne({}, { $inc: { a: 1 } })
    await c.updateOne({}, { $inc: { a: 1 } })
    const r = await events(s, 2)
    await s.close()
    return r.map((e) => e.fullDocument.a)
  },
  'stream: txnNumber in events of a transaction': async ({ c }) => {
    await c.insertOne({ _id: 0 })
    const s = await watch(c)
    const t = txn()
    await c.insertOne({ _id: 1 }, t)
    await c.updateOne({ _id: 1 }, { $set: { a: 1 } }, t)
    await t.session.commitTransaction()
    const r = await events(s, 2)
    await s.close()
    return r.map((e) => e.operationType)
  },
})
