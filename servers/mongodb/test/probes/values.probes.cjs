const { Decimal128, Double } = require('mongodb')
const { all, err, mongoProbes } = require('./driver.cjs')

mongoProbes({
  '$inc Decimal128': async ({ c }) => {
    await c.insertOne({ _id: 1, m: Decimal128.fromString('10.10') })
    const r = await c.updateOne({ _id: 1 }, { $inc: { m: Decimal128.fromString('0.20') } })
    return [r.modifiedCount, await all(c)]
  },
  '$inc Decimal128 by number': async ({ c }) => {
    await c.insertOne({ _id: 1, m: Decimal128.fromString('10.10') })
    const r = await c.updateOne({ _id: 1 }, { $inc: { m: -5 } })
    return [r.modifiedCount, await all(c)]
  },
  '$sum Decimal128': async ({ c }) => {
    await c.insertMany([{ m: Decimal128.fromString('1.5') }, { m: Decimal128.fromString('2.5') }])
    return c.aggregate([{ $group: { _id: null, s: { $sum: '$m' } } }]).toArray()
  },
  'Long keeps its type': async ({ c }) => {
    await c.insertOne({ _id: 1, n: 5n })
    return typeof (await c.findOne({}, { useBigInt64: true })).n
  },
  'validator bsonType long': async ({ db }) => {
    const c = await db.createCollection('v', {
      validator: { $jsonSchema: { properties: { n: { bsonType: 'long' } } } },
    })
    return [await err(c.insertOne({ n: 5n })), await err(c.insertOne({ n: 5 }))]
  },
  'validator bsonType double': async ({ db }) => {
    const c = await db.createCollection('v', {
      validator: { $jsonSchema: { properties: { n: { bsonType: 'double' } } } },
    })
    return [
      await err(c.insertOne({ n: new Double(5) })),
      await err(c.insertOne({ n: 5 })),
      await err(c.insertOne({ n: 5.5 })),
    ]
  },
  'document grows beyond 16 MB': {
    seconds: 60,
    run: async ({ c }) => {
      await c.insertOne({ _id: 1, a: [] })
      const r = []
      for (let i = 0; i < 3; i++)
        r.push(await err(c.updateOne({ _id: 1 }, { $push: { a: 'x'.repeat(5.6e6) } })))
      return r.map((x) => x === 'ok')
    },
  },
  'array as _id': async ({ c }) => err(c.insertOne({ _id: [1] })),
  'parallel arrays in an index': async ({ c }) => {
    await c.createIndex({ a: 1, b: 1 })
    return err(c.insertOne({ a: [1], b: [2] }))
  },
})
