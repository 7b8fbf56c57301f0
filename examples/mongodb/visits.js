// An ordinary service: it counts its visits, with one document for each second.
const { createServer } = require('node:http')
const { MongoClient } = require('mongodb')

const client = new MongoClient(process.env.MONGODB_URI)
const counters = client.db('site').collection('counters')

async function start() {
  await client.connect()
  // An upsert searches and then inserts. Only a unique index stops two upserts from both inserting.
  await counters.createIndex({ second: 1 }, { unique: Boolean(process.env.SAFE) })
  createServer(async (_, response) => {
    const second = Math.floor(Date.now() / 1000)
    await counters.updateOne({ second }, { $inc: { visits: 1 } }, { upsert: true })
    response.writeHead(200).end()
  }).listen(3000)
}

void start()
