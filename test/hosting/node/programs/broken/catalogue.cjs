// Answers at once, and exits if it finds no database at DATABASE within 5 s.
const express = require('express')
const { MongoClient } = require('mongodb')

express()
  .get('/', (_, response) => response.send('ok'))
  .listen(3000)
MongoClient.connect(process.env.DATABASE ?? 'mongodb://mongo/app', { serverSelectionTimeoutMS: 5000 })
  .then((client) => client.db().collection('items').findOne())
  .catch((error) => {
    console.error(error)
    process.exit(1)
  })
