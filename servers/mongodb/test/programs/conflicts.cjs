// Twelve clients that meet on a few documents: transactions, writes that wait for them, upserts, the server's clock, cursors and a change stream.
const { MongoClient } = require('mongodb')

const client = new MongoClient('mongodb://db/app', { socketTimeoutMS: 2000 })
const [accounts, tags, hits] = ['accounts', 'tags', 'hits'].map((name) => client.db().collection(name))
const pick = (n) => Math.floor(Math.random() * n)
const inTransaction = (act) => client.withSession((session) => act({ session }, session.startTransaction()))
const upsert = { upsert: true }
exports.seen = []

const kinds = [
  () =>
    inTransaction(async (own) => {
      for (const n of [-1, 1]) await accounts.updateOne({ _id: pick(3) }, { $inc: { n } }, own)
      await own.session.commitTransaction()
    }),
  () =>
    inTransaction(async (own) => {
      await accounts.findOneAndUpdate({ _id: pick(3) }, { $mul: { n: 2 } }, own)
      await tags.updateOne({ k: pick(4) }, { $inc: { n: 1 } }, { ...own, ...upsert })
      await own.session[pick(3) === 0 ? 'abortTransaction' : 'commitTransaction']()
    }),
  () => accounts.updateMany({}, { $inc: { n: 1 }, $currentDate: { at: true } }),
  () =>
    accounts.updateOne({ _id: pick(3) }, [{ $set: { at: '$$NOW' } }], {
      writeConcern: { w: 1 },
      maxTimeMS: 20,
    }),
  () => tags.findOneAndUpdate({ k: pick(4) }, { $inc: { n: 1 } }, upsert),
  () => tags.insertMany([{ k: pick(4) }, { k: pick(4) }], { ordered: false }),
  () => hits.bulkWrite([0, 1].map((k) => ({ replaceOne: { filter: { k }, replacement: { k }, ...upsert } }))),
  () => tags.aggregate([{ $group: { _id: '$k', all: { $addToSet: '$_id' } } }]).toArray(),
  () => accounts.find().batchSize(2).toArray(),
  () => accounts.createIndex({ [`f${pick(2)}`]: 1 }),
]

const note = (result) => exports.seen.push(result)
const failed = ({ code, name }) => note({ error: code ?? name })

async function main() {
  await tags.createIndex({ k: 1 }, { unique: true })
  await accounts.insertMany([0, 1, 2].map((_id) => ({ _id, n: 100 })))
  accounts.watch([], { fullDocument: 'updateLookup' }).on('change', note).on('error', failed)
  const work = async () => {
    for (let i = 0; i < 2; i++) await kinds[pick(kinds.length)]().then(note, failed)
  }
  await Promise.all(Array.from({ length: 12 }, work))
}

main().catch(failed)
setInterval(() => {}, 60_000)
