// A service with MongoDB whose tokens contain the rank of their user. Only its code names the ranks.
const { randomUUID } = require('node:crypto')
const express = require('express')
const { MongoClient } = require('mongodb')

const PANGKAT = ['tamu', 'pengelola']
const db = new MongoClient('mongodb://db/app').db()
const tokens = new Map()
const body = (...required) => ({
  post: { requestBody: { content: { 'application/json': { schema: { required } } } } },
})
const paths = { '/daftar': body('nama', 'sandi'), '/masuk': body('nama', 'sandi'), '/ruang': body('judul') }

express()
  .use(express.json())
  .get('/openapi.json', (_, response) => response.json({ openapi: '3.0.0', paths }))
  .post('/daftar', async ({ body: { nama, sandi } }, response) => {
    await db.collection('orang').insertOne({ nama, sandi, pangkat: PANGKAT[0] })
    response.sendStatus(201)
  })
  .post('/masuk', async ({ body: { nama, sandi } }, response) => {
    const user = await db.collection('orang').findOne({ nama })
    if (user?.sandi !== sandi) return response.sendStatus(401)
    const kunci = randomUUID()
    tokens.set(`Bearer ${kunci}`, user.pangkat)
    response.json({ kunci })
  })
  .post('/ruang', async ({ headers, body: { judul } }, response) => {
    const rank = tokens.get(headers.authorization)
    if (rank !== PANGKAT[1]) return response.sendStatus(rank === undefined ? 401 : 403)
    if (await db.collection('ruang').findOne({ judul })) return response.sendStatus(409)
    await db.collection('ruang').insertOne({ judul })
    response.sendStatus(201)
  })
  .listen(3000)
