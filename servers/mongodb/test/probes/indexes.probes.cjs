const { all, err, ids, sleep, mongoProbes } = require('./driver.cjs')

mongoProbes({
  'unique index': async ({ c }) => {
    await c.createIndex({ e: 1 }, { unique: true })
    await c.insertOne({ e: 1 })
    return err(c.insertOne({ e: 1 }))
  },
  'unique index, two missing values': async ({ c }) => {
    await c.createIndex({ e: 1 }, { unique: true })
    await c.insertOne({})
    return err(c.insertOne({}))
  },
  'updateMany makes duplicates in a unique index': async ({ c }) => {
    await c.createIndex({ e: 1 }, { unique: true })
    await c.insertMany([
      { _id: 1, e: 'a' },
      { _id: 2, e: 'b' },
    ])
    return [await err(c.updateMany({}, { $set: { e: 'x' } })), await all(c)]
  },
  'updateMany that fails half way': async ({ c }) => {
    await c.insertMany([
      { _id: 1, n: 1 },
      { _id: 2, n: 'x' },
      { _id: 3, n: 1 },
    ])
    return [await err(c.updateMany({}, { $inc: { n: 1 } })), await all(c)]
  },
  'updateMany shifts a unique key down': async ({ c }) => {
    await c.createIndex({ p: 1 }, { unique: true })
    await c.insertMany([
      { _id: 1, p: 2 },
      { _id: 2, p: 3 },
    ])
    return [await err(c.updateMany({}, { $inc: { p: -1 } })), await all(c)]
  },
  'createIndex with another TTL': async ({ c }) => {
    await c.createIndex({ t: 1 }, { expireAfterSeconds: 60 })
    return err(c.createIndex({ t: 1 }, { expireAfterSeconds: 5 }))
  },
  'createIndex adds TTL to existing index': async ({ c }) => {
    await c.createIndex({ t: 1 })
    return err(c.createIndex({ t: 1 }, { expireAfterSeconds: 5 }))
  },
  'createIndex same key other name': async ({ c }) => {
    await c.createIndex({ t: 1 })
    return err(c.createIndex({ t: 1 }, { name: 'other' }))
  },
  'createIndex same name other key': async ({ c }) => {
    await c.createIndex({ t: 1 }, { name: 'i' })
    return err(c.createIndex({ u: 1 }, { name: 'i' }))
  },
  'createIndex unique over plain': async ({ c }) => {
    await c.createIndex({ t: 1 })
    return err(c.createIndex({ t: 1 }, { unique: true }))
  },
  'createIndex unique over duplicates': async ({ c }) => {
    await c.insertMany([{ t: 1 }, { t: 1 }])
    return err(c.createIndex({ t: 1 }, { unique: true }))
  },
  'createIndex compound TTL': async ({ c }) => err(c.createIndex({ t: 1, u: 1 }, { expireAfterSeconds: 5 })),
  'createIndex partial with $ne': async ({ c }) =>
    err(c.createIndex({ t: 1 }, { unique: true, partialFilterExpression: { t: { $ne: null } } })),
  'dropIndex that does not exist': async ({ c }) => {
    await c.insertOne({})
    return err(c.dropIndex('nope_1'))
  },
  'collection with default collation, unique': async ({ db }) => {
    const c = await db.createCollection('k', { collation: { locale: 'en', strength: 2 } })
    await c.createIndex({ e: 1 }, { unique: true })
    await c.insertOne({ e: 'Ann' })
    return [(await all(c, { e: 'ann' })).length, await err(c.insertOne({ e: 'ANN' }))]
  },
  'TTL: plain, partial filter, array of dates': {
    seconds: 90,
    run: async ({ db }) => {
      const old = new Date(Date.now() - 1e6)
      const [a, b, d] = ['a', 'b', 'd'].map((x) => db.collection(x))
      await a.createIndex({ t: 1 }, { expireAfterSeconds: 1 })
      await b.createIndex({ t: 1 }, { expireAfterSeconds: 1, partialFilterExpression: { paid: false } })
      await d.createIndex({ t: 1 }, { expireAfterSeconds: 1 })
      await a.insertMany([
        { _id: 'date', t: old },
        { _id: 'number', t: +old },
      ])
      await b.insertMany([
        { _id: 'paid', paid: true, t: old },
        { _id: 'unpaid', paid: false, t: old },
      ])
      await d.insertOne({ _id: 'array', t: [old] })
      await sleep(63000)
      return [await ids(a), await ids(b), await ids(d)]
    },
  },
})
