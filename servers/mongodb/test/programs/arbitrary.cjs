// Commands whose answers would differ between two processes of MongoDB.
const { MongoClient, Timestamp } = require('mongodb')

const client = new MongoClient('mongodb://db/app')
const db = client.db()
const c = db.collection('c')
const of =
  (...stages) =>
  () =>
    c.aggregate(stages).toArray()
const group = { $group: { _id: '$g' } }
const all = { $addToSet: '$g' }
const ofList = (result) => of({ $group: { _id: null, l: { $push: '$g' } } }, { $project: { result } })
const written = async (name, ...stages) => {
  await of(...stages)()
  return db.collection(name).find().toArray()
}
const graph = { from: 'c', startWith: 0, connectFromField: '_id', connectToField: 'parent', as: 'all' }
const names = [...'abdefh']

const cases = {
  group: of(group),
  groupWithTies: of({ $group: { _id: ['$g', 0.5], n: { $sum: 1 } } }, { $sort: { n: 1 } }, { $limit: 5 }),
  nested: of({ $unionWith: { coll: 'c', pipeline: [group] } }, { $facet: { one: [group] } }),
  lookup: of({ $limit: 1 }, { $lookup: { from: 'c', pipeline: [group], as: 'all' } }),
  join: of(
    { $limit: 1 },
    { $set: { l: [1, 2, 3, 4, 5, 6] } },
    { $lookup: { from: 'c', localField: 'l', foreignField: '_id', as: 'l' } },
  ),
  addToSet: of({ $group: { _id: null, all } }),
  bucket: of({ $bucket: { groupBy: '$_id', boundaries: [0, 99], output: { all } } }),
  bucketAuto: of({ $bucketAuto: { groupBy: '$_id', buckets: 1, output: { all } } }),
  window: of({ $setWindowFields: { output: { all } } }, { $limit: 1 }),
  setUnion: ofList({ $setUnion: ['$l', ['x']] }),
  setIntersection: ofList({ $setIntersection: ['$l', '$l'] }),
  sortByCount: of({ $sortByCount: '$g' }),
  graphLookup: of({ $limit: 1 }, { $graphLookup: graph }),
  sample: of({ $sample: { size: 5 } }),
  sampleRate: () => c.find({ $sampleRate: 0.5 }).toArray(),
  rand: of({ $project: { r: { $rand: {} } } }),
  times: of({ $limit: 1 }, { $project: { now: '$$NOW', time: '$$CLUSTER_TIME' } }),
  out: () => written('o', { $project: { _id: 0, same: 'a' } }, { $out: 'o' }),
  async merge() {
    await db.collection('m').createIndex({ g: 1 }, { unique: true })
    const merge = [{ $project: { _id: 0, g: 1 } }, { $merge: { into: 'm', on: 'g' } }]
    return [await written('m', { $limit: 2 }, ...merge), await written('m', { $limit: 3 }, ...merge)]
  },
  async view() {
    const view = await db.createCollection('v', { viewOn: 'c', pipeline: [group] })
    return [await view.find().toArray(), await view.distinct('_id')]
  },
  listCollections: () => db.listCollections({ type: 'collection' }).toArray(),
  listDatabases: () => db.admin().listDatabases(),
  serverStatus: () => db.admin().serverStatus(),
  async plansThatTie() {
    await c.createIndexes(names.map((name) => ({ key: { [name]: 1 } })))
    const filter = Object.fromEntries(names.map((name) => [name, { $gte: 0 }]))
    const or = [0, 3].map((i) => ({ [names[i]]: { $gte: 0 }, [names[i + 1]]: { $gte: 0 } }))
    return Promise.all([filter, { $or: or }, filter].map((one) => c.find(one).limit(3).toArray()))
  },
  async textScores() {
    await c.createIndex({ text: 'text' })
    const [filter, sort] = [{ $text: { $search: 'red shoes' } }, { score: { $meta: 'textScore' } }]
    const best = await c.findOneAndUpdate(filter, { $set: { text: 'red shoes' } }, { sort })
    return [best, await c.find(filter).sort(sort).toArray(), await of({ $match: filter }, { $sort: sort })()]
  },
  async validation() {
    const properties = Object.fromEntries(names.map((name) => [name, { bsonType: 'int' }]))
    const $jsonSchema = { required: names, properties, additionalProperties: false }
    const strict = await db.createCollection('s', { validator: { $jsonSchema } })
    return strict.insertOne({ x: 1, y: 1, a: '', b: '' }).catch(({ errInfo }) => errInfo)
  },
  failedIndex: () =>
    c.createIndex({ parent: 1 }, { unique: true }).catch(({ errorResponse }) => errorResponse),
  failedScan: () => c.createIndex({ text: '2dsphere' }).catch(({ message }) => message),
  async conflictingInserts() {
    const sessions = [client.startSession(), client.startSession()]
    const messages = []
    for (const session of sessions) {
      session.startTransaction()
      await c.insertOne({ _id: 'new' }, { session }).catch(({ message }) => messages.push(message))
    }
    await sessions[0].abortTransaction()
    return messages
  },
  async writes() {
    const w = db.collection('w')
    const wide = Object.fromEntries(names.map((name) => [name, 1]))
    await w.updateOne(wide, { $inc: { a: 1 }, $set: { b: 5 } }, { upsert: true })
    await w.updateOne(wide, [{ $set: { z: '$a' } }], { upsert: true })
    await w.updateOne({ k: 1 }, { $currentDate: { t: { $type: 'timestamp' } } }, { upsert: true })
    await w.updateOne({ k: 2 }, [{ $set: { at: '$$NOW' } }], { upsert: true })
    await w.findOneAndReplace({ k: 3 }, { t: new Timestamp(0n) }, { upsert: true })
    await db.command({ insert: 'w', documents: [{ t: new Timestamp(0n) }] })
    const update = { $currentDate: { at: true } }
    await client.bulkWrite([
      { namespace: 'app.w', name: 'updateOne', filter: { k: 4 }, update, upsert: true },
    ])
    return w.find().toArray()
  },
}

async function main() {
  const document = (_, i) => ({
    ...{ _id: i, g: `g${i}`, parent: i >> 1, text: 'red shoes' },
    ...Object.fromEntries(names.map((name, shift) => [name, (i + shift) % 12])),
  })
  await c.insertMany(Array.from({ length: 12 }, document))
  const seen = {}
  for (const [name, act] of Object.entries(cases)) seen[name] = await act()
  exports.seen = seen
}

void main()
setInterval(() => {}, 60_000)
