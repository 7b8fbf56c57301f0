// With the argument `up`, it creates a collection with rules and data. Without it, it uses them.
const { MongoClient } = require('mongodb')

const client = new MongoClient('mongodb://db/app')
const users = client.db().collection('users')

async function up() {
  await client.db().createCollection('users', { validator: { name: { $type: 'string' } } })
  await users.createIndex({ name: 1 }, { unique: true })
  await client.db().createCollection('names', { viewOn: 'users', pipeline: [{ $unset: '_id' }] })
  await users.insertOne({ name: 'ann' })
  await client.close()
}

async function use() {
  const codes = []
  for (const name of ['bob', 'ann', 7]) await users.insertOne({ name }).catch(({ code }) => codes.push(code))
  exports.seen = [codes, await client.db().collection('names').find().toArray()]
}

void (process.argv[2] === 'up' ? up() : use())
