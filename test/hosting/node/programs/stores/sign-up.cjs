// Looks for the address, and then inserts it. Only a unique index prevents a second account.
const { MongoClient } = require('mongodb')
const { isFixed, serve } = require('./serve.cjs')

const users = new MongoClient('mongodb://db/app').db().collection('users')

async function signUp({ email }) {
  if (await users.findOne({ email })) return 409
  try {
    await users.insertOne({ email, createdAt: new Date() })
    return 201
  } catch (error) {
    if (error.code === 11_000) return 409
    throw error
  }
}

void users.createIndex({ email: 1 }, { unique: isFixed }).then(() => serve({ 'POST /users': signUp }))
