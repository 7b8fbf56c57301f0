const { GridFSBucket } = require('mongodb')
const { all, client, err, ids, n, mongoProbes } = require('./driver.cjs')

mongoProbes({
  'insertMany unordered with duplicate': async ({ c }) => {
    await c.insertOne({ _id: 1 })
    return [await err(c.insertMany(n(3), { ordered: false })), await ids(c, {}, { sort: { _id: 1 } })]
  },
  'upsert with failing condition on _id': async ({ c }) => {
    await c.insertOne({ _id: 1, v: 2 })
    return err(c.updateOne({ _id: 1, v: 1 }, { $set: { x: 1 } }, { upsert: true }))
  },
  'concurrent upserts without unique index make duplicates': {
    sometimes: true,
    allowed: [true, false],
    seconds: 60,
    run: async ({ c }) => {
      await c.insertMany(n(1000, (i) => ({ _id: i })))
      let dup = 0
      for (let k = 0; k < 15; k++) {
        await Promise.all(n(10).map(() => c.updateOne({ k }, { $inc: { n: 1 } }, { upsert: true })))
        if ((await c.countDocuments({ k })) > 1) dup++
      }
      return dup > 0
    },
  },
  'upsert with one-element $in': async ({ c }) => {
    await c.updateOne({ a: { $in: [1] } }, { $set: { b: 1 } }, { upsert: true })
    return all(c, {}, { projection: { _id: 0 } })
  },
  'replace upsert keeps _id of the filter': async ({ c }) => {
    await c.replaceOne({ _id: 7 }, { b: 1 }, { upsert: true })
    return all(c)
  },
  '$max with dates': async ({ c }) => {
    await c.insertOne({ _id: 1, t: new Date(5) })
    await c.updateOne({}, { $max: { t: new Date(9), u: new Date(1) } })
    return all(c)
  },
  '$min on missing field': async ({ c }) => {
    await c.insertOne({ _id: 1 })
    await c.updateOne({}, { $min: { t: 5 } })
    return all(c)
  },
  '$push $slice $sort': async ({ c }) => {
    await c.insertOne({ _id: 1, a: [3, 1] })
    await c.updateOne({}, { $push: { a: { $each: [2], $sort: 1, $slice: -2 } } })
    return all(c)
  },
  '$inc by NaN': async ({ c }) => {
    await c.insertOne({ _id: 1, a: 1 })
    await c.updateOne({}, { $inc: { a: NaN } })
    return String((await all(c))[0].a)
  },
  '$inc by string': async ({ c }) => {
    await c.insertOne({ _id: 1, a: 1 })
    return err(c.updateOne({}, { $inc: { a: '1' } }))
  },
  '$set of key with a dash or capital': async ({ c }) => {
    await c.insertOne({ _id: 1 })
    await c.updateOne({}, { $set: { 'm.A-b': 1, 'm._x': 2, 'm.ü': 3, 'm.5': 4 } })
    return all(c)
  },
  '$set with empty field name': async ({ c }) => {
    await c.insertOne({ _id: 1 })
    return err(c.updateOne({}, { $set: { 'm.': 1 } }))
  },
  'client.bulkWrite': async ({ db }) =>
    err(client.bulkWrite([{ namespace: db.databaseName + '.x', name: 'insertOne', document: {} }])),
  'w 2 on one member': async ({ c }) => [
    await err(c.insertOne({}, { writeConcern: { w: 2 } })),
    await c.countDocuments(),
  ],
  GridFS: async ({ db }) => {
    const b = new GridFSBucket(db)
    await new Promise((r, j) =>
      b.openUploadStream('f').on('finish', r).on('error', j).end(Buffer.alloc(300000, 1)),
    )
    return Buffer.concat(await b.openDownloadStreamByName('f').toArray()).length
  },
  renameCollection: async ({ c }) => {
    await c.insertOne({})
    return err(c.rename('d'))
  },
  $merge: async ({ c }) => {
    await c.insertOne({})
    return err(c.aggregate([{ $merge: 'o' }]).toArray())
  },
})
