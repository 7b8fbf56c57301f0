const { Decimal128, Double, Long } = require('mongodb')
const { client, EXACT, exact, mongoProbes, table } = require('./driver.cjs')

const cart = {
  _id: 1,
  n: 2147483647,
  s: 'a',
  o: { p: 1 },
  none: null,
  list: [3, 1, 3],
  items: [
    { k: 1, q: 1, tags: ['x'] },
    { k: 2, q: 5, tags: [] },
  ],
}
const upsert = { upsert: true }

/** An update, its filter and its options. */
const updates = [
  [{ $inc: { n: 1 } }],
  [{ $inc: { 'o.p': new Double(1), z: Long.fromNumber(2) } }],
  [{ $inc: { n: Long.MAX_VALUE } }],
  [{ $inc: { none: 1 } }],
  [{ $inc: { n: 0 } }],
  [{ $inc: { n: null } }, { _id: 2 }],
  [{ $mul: { 'o.p': Decimal128.fromString('1.10'), z: 2.5 } }],
  [{ $set: { 'o.p': new Double(1) } }],
  [{ $set: { z: 1, b: 1, 'a.y': 1, 'a.x': 1 } }],
  [{ $set: { 'none.a': 1 } }],
  [{ $set: { 'list.a': 1 } }],
  [{ $set: { 'items.q': 1 } }],
  [{ $set: { 'list.5': 1 } }],
  [{ $set: { 'z.0': 1 } }],
  [{ $set: { $a: 1 } }],
  [{ $set: { o: { 'a.b': 1, $c: 2 } } }],
  [{ $set: { _id: new Double(1) } }],
  [{ $set: 1 }],
  [{ $set: { s: 'b' }, n: 1 }],
  [{ $set: { s: 'b' }, $setOnInsert: { s: 'c' } }],
  [{ $set: { o: {}, 'o.p': 2 } }, { _id: 2 }],
  [{ $unset: { 'list.1': 1, 's.x': 1, 'z.z': 1 } }],
  [{ $unset: { _id: 1 } }],
  [{ $unset: { 'items.$[].tags': '' } }],
  [{ $rename: { s: 'o.s', z: 'y' } }],
  [{ $rename: { s: 'n' } }],
  [{ $rename: { 'items.0.k': 'k' } }],
  [{ $min: { s: 5, none: 5 }, $max: { 'o.p': 'x' } }],
  [{ $bit: { 'o.p': { or: 6 } } }],
  [{ $push: { list: { $each: [7, 8], $position: -1 } } }],
  [{ $push: { items: { $each: [{ k: 3, q: 2 }], $sort: { q: -1 }, $slice: 2 } } }],
  [{ $push: { list: [1] } }],
  [{ $push: { none: 1 } }],
  [{ $push: { list: { $each: 1 } } }],
  [{ $push: { list: { $each: [], $slice: 0 } } }],
  [{ $push: { list: { $slice: 1 } } }],
  [{ $addToSet: { list: { $each: [new Double(1), 4, 4] } } }],
  [{ $addToSet: { items: { q: 5, k: 2, tags: [] } } }],
  [{ $addToSet: { z: { $each: [] } } }],
  [{ $addToSet: { s: 1 } }],
  [{ $pull: { list: { $in: [3] } } }],
  [{ $pull: { items: { k: 2 } } }],
  [{ $pull: { items: { tags: 'x' } } }],
  [{ $pull: { items: {} } }],
  [{ $pull: { z: 1 } }],
  [{ $pull: { s: 1 } }],
  [{ $pull: { 'items.$[].tags': 'x' } }],
  [{ $pullAll: { list: [3, 9] } }],
  [{ $pop: { list: 1, z: 1 } }],
  [{ $pop: { list: 2 } }],
  [{ $inc: { 'items.$.q': -1 } }, { items: { $elemMatch: { k: 2, q: { $gte: 1 } } } }],
  [{ $inc: { 'items.$.q': -1 } }, { 'items.k': 1, 'items.q': { $gte: 5 } }],
  [{ $inc: { 'items.$.q': -1 } }, { 'items.q': { $gte: 5 }, 'items.k': 1 }],
  [{ $set: { 'items.$.q': 0 } }, { 'items.k': { $ne: 9 } }],
  [{ $set: { 'items.$.q': 0 } }, { list: 1 }],
  [{ $set: { 'items.$.tags.$[]': 'y' } }, { 'items.tags': 'x' }],
  [{ $push: { 'items.$.tags': 'y' } }, { 'items.k': 2 }],
  [{ $set: { 'list.$[e]': 0 } }, {}, { arrayFilters: [{ e: { $gt: 2 } }] }],
  [{ $set: { 'items.$[a].q': 0, 'items.$[b].q': 1 } }, {}, { arrayFilters: [{ 'a.k': 1 }, { 'b.q': 1 }] }],
  [{ $set: { 'list.$[e]': 0 } }],
  [{ $set: { s: 0 } }, {}, { arrayFilters: [{ e: 1 }] }],
  [{ $set: { 'z.$[]': 0 } }],
  [[{ $set: { n: { $subtract: ['$n', 1] }, 'items.z': '$s', o: { q: 2 } } }]],
  [[{ $replaceWith: { a: '$s' } }]],
  [[{ $match: {} }]],
  [[{ $set: { s: '$$v' } }], {}, { let: { v: 5 } }],
  [{ $set: { s: 'b' } }, { s: 'A' }, { collation: { locale: 'en', strength: 2 } }],
  [{ $set: { c: 1 } }, { _id: 2, z: 1, 'y.x': 2, r: /a/, g: { $gt: 1 } }, upsert],
  [{ $push: { t: 2 } }, { _id: 2, t: 1 }, upsert],
  [{ $set: { c: 1 } }, { _id: 2, $or: [{ a: 1 }, { b: 1 }], $and: [{ d: null }] }, upsert],
  [{ $set: { _id: 3 } }, { _id: 2 }, upsert],
  [{ $set: { 'items.$.q': 1 } }, { _id: 2, 'items.k': 1 }, upsert],
  [{ $set: { c: 1 } }, { _id: 2, a: 1, 'a.b': 1 }, upsert],
  [[{ $set: { c: { $ifNull: ['$c', '$a'] } } }], { _id: 2, a: 1 }, upsert],
  [{ $inc: { v: 1 } }, { _id: 2, v: 4 }, upsert],
]

mongoProbes(
  table('update', updates, async ([update, filter = {}, options]) => {
    const c = client.db('updates').collection('cart')
    await c.deleteMany({})
    await c.insertOne(cart)
    const { matchedCount, modifiedCount } = await c.updateOne(filter, update, options)
    const after = await c.findOne({}, { sort: { _id: -1 }, ...EXACT })
    const changed = Object.entries(after).filter(([name, value]) => exact(value) !== exact(cart[name]))
    return [matchedCount, modifiedCount, Object.keys(after).join(), exact(Object.fromEntries(changed))]
  }),
)
