const { ObjectId, UUID } = require('mongodb')
const { all, err, ids, n, mongoProbes } = require('./driver.cjs')

mongoProbes({
  'cursor sees a delete made after it opened': async ({ c }) => {
    await c.insertMany(n(6))
    const k = c.find().batchSize(2)
    await k.next()
    await c.deleteOne({ _id: 4 })
    return (await k.toArray()).map((d) => d._id)
  },
  'cursor sees an update made after it opened': async ({ c }) => {
    await c.insertMany(n(6, (i) => ({ _id: i, s: 'new' })))
    const k = c.find({ s: 'new' }).batchSize(2)
    await k.next()
    await c.updateOne({ _id: 4 }, { $set: { s: 'done' } })
    return (await k.toArray()).map((d) => d._id)
  },
  'cursor sees an insert made after it opened': async ({ c }) => {
    await c.insertMany(n(6))
    const k = c.find().batchSize(2)
    await k.next()
    await c.insertOne({ _id: 9 })
    return (await k.toArray()).map((d) => d._id)
  },
  'index cursor returns a moved document again': async ({ c }) => {
    await c.createIndex({ p: 1 })
    await c.insertMany(n(6, (i) => ({ _id: i, p: 10 + i })))
    let seen = 0
    for await (const d of c.find({ p: { $lt: 25 } }).batchSize(2)) {
      seen++
      await c.updateOne({ _id: d._id }, { $inc: { p: 10 } })
    }
    return seen
  },
  'order of a query that uses an index': async ({ c }) => {
    await c.createIndex({ p: 1 })
    await c.insertMany([
      { _id: 1, p: 3 },
      { _id: 2, p: 1 },
      { _id: 3, p: 2 },
    ])
    return ids(c, { p: { $gt: 0 } })
  },
  'order of _id $in': async ({ c }) => {
    await c.insertMany([{ _id: 3 }, { _id: 1 }, { _id: 2 }])
    return ids(c, { _id: { $in: [3, 1, 2] } })
  },
  'paging with ties in the sort key: distinct of 40': {
    sometimes: true,
    allowed: (count) => count >= 5 && count <= 40,
    run: async ({ c }) => {
      await c.insertMany(n(40, (i) => ({ _id: i, t: 1 })))
      const s = new Set()
      for (let p = 0; p < 8; p++)
        for (const d of await c
          .find()
          .sort({ t: 1 })
          .skip(p * 5)
          .limit(5)
          .toArray())
          s.add(d._id)
      return s.size
    },
  },
  'order of $group is insertion order': {
    sometimes: true,
    run: async ({ c }) => {
      await c.insertMany(n(12, (i) => ({ _id: i, g: 'g' + i })))
      const r = await c.aggregate([{ $group: { _id: '$g' } }]).toArray()
      return r.every((d, i) => d._id === 'g' + i)
    },
  },
  'cursor after drop': async ({ c }) => {
    await c.insertMany(n(6))
    const k = c.find().batchSize(2)
    await k.next()
    await c.drop()
    return err(k.toArray())
  },
  'first batch is 101': async ({ db, c }) => {
    await c.insertMany(n(150))
    return (await db.command({ find: c.collectionName })).cursor.firstBatch.length
  },
  'tailable cursor on capped collection': async ({ db }) => {
    const c = await db.createCollection('cap', { capped: true, size: 10000 })
    await c.insertOne({ _id: 1 })
    const k = c.find({}, { tailable: true, awaitData: true, maxAwaitTimeMS: 200 })
    await k.next()
    await c.insertOne({ _id: 2 })
    const r = await k.next()
    await k.close()
    return r
  },
  'hint of missing index': async ({ c }) => {
    await c.insertOne({})
    return err(all(c, {}, { hint: 'nope_1' }))
  },
  'negative skip': async ({ c }) => {
    await c.insertMany(n(5))
    return ids(c, {}, { skip: -2 })
  },
  'aggregate $limit 0': async ({ c }) => {
    await c.insertMany(n(2))
    return c.aggregate([{ $limit: 0 }]).toArray()
  },
  'aggregate negative $skip': async ({ c }) => {
    await c.insertMany(n(2))
    return c.aggregate([{ $skip: -1 }]).toArray()
  },
  'empty $or': async ({ c }) => {
    await c.insertMany(n(2))
    return ids(c, { $or: [] })
  },
  'empty $and': async ({ c }) => {
    await c.insertMany(n(2))
    return ids(c, { $and: [] })
  },
  '$in with a string': async ({ c }) => {
    await c.insertMany(n(2))
    return ids(c, { _id: { $in: 'a' } })
  },
  '$in with null': async ({ c }) => {
    await c.insertMany(n(2))
    return ids(c, { _id: { $in: null } })
  },
  '$or with an object': async ({ c }) => {
    await c.insertMany(n(2))
    return ids(c, { $or: { _id: 1 } })
  },
  'empty $in': async ({ c }) => {
    await c.insertMany(n(2))
    return ids(c, { _id: { $in: [] } })
  },
  'empty $set': async ({ c }) => {
    await c.insertMany(n(1))
    return (await c.updateOne({}, { $set: {} })).modifiedCount
  },
  'mixed projection': async ({ c }) => {
    await c.insertOne({ _id: 1, a: 1, b: 1 })
    return all(c, {}, { projection: { a: 1, b: 0 } })
  },
  '$size of missing field': async ({ c }) => {
    await c.insertOne({ _id: 1 })
    return c.aggregate([{ $project: { n: { $size: '$a' } } }]).toArray()
  },
  '$divide by zero': async ({ c }) => {
    await c.insertOne({ _id: 1, a: 1, b: 0 })
    return c.aggregate([{ $project: { n: { $divide: ['$a', '$b'] } } }]).toArray()
  },
  $text: async ({ c }) => {
    await c.createIndex({ t: 'text' })
    await c.insertOne({ _id: 1, t: 'red shoes' })
    return ids(c, { $text: { $search: 'red' } })
  },
  'invalid regex': async ({ c }) => {
    await c.insertOne({ _id: 1, t: '(' })
    return ids(c, { t: { $regex: '(' } })
  },
  'regex inline flag': async ({ c }) => {
    await c.insertOne({ _id: 1, t: 'Ann' })
    return ids(c, { t: { $regex: '(?i)ann' } })
  },
  'ObjectId paging $gt': async ({ c }) => {
    const o = n(4, (i) => new ObjectId('00000000000000000000000' + i))
    await c.insertMany(o.map((_id) => ({ _id })))
    return (await ids(c, { _id: { $gt: o[1] } }, { sort: { _id: -1 } })).map(String)
  },
  'UUID _id': async ({ c }) => {
    const u = new UUID('00000000-0000-4000-8000-000000000001')
    await c.insertMany([{ _id: u }, { _id: new UUID() }])
    return (await all(c, { _id: u })).length
  },
  'aggregate $sort of strings': async ({ c }) => {
    await c.insertMany(['b', 'B', 'a', 'A', '10', '9'].map((s) => ({ _id: s })))
    return (await c.aggregate([{ $sort: { _id: 1 } }]).toArray()).map((d) => d._id)
  },
  '$lookup by ObjectId': async ({ db, c }) => {
    const o = n(2, (i) => new ObjectId('00000000000000000000000' + i))
    await db.collection('u').insertMany(o.map((_id, i) => ({ _id, i })))
    await c.insertOne({ _id: 1, u: o[1] })
    return (
      await c.aggregate([{ $lookup: { from: 'u', localField: 'u', foreignField: '_id', as: 'x' } }]).toArray()
    )[0].x.map((d) => d.i)
  },
  '$group by ObjectId': async ({ c }) => {
    const o = n(2, (i) => new ObjectId('00000000000000000000000' + i))
    await c.insertMany([{ u: o[0] }, { u: o[1] }, { u: o[1] }])
    return (
      await c.aggregate([{ $group: { _id: '$u', n: { $sum: 1 } } }, { $sort: { n: 1 } }]).toArray()
    ).map((d) => d.n)
  },
})
