// A correct service whose bookings need a key that the search does not have.
const express = require('express')
const redis = new (require('ioredis'))('redis://cache').on('error', () => {})

const app = express().use(express.json())
if (process.env.KIND === 'limited')
  app.use((request, response, next) => redis.incr('hits').then(() => next()))
const counts = (key) => async (request, response) => response.json({ n: await redis.incr(key) })

app.post('/join', async (request, response) => {
  await redis.sadd('members', `${request.body.who} ${request.body.pin}`)
  response.json({})
})
app.post('/enter', async (request, response) => {
  await redis.set('session:s1', request.body.who)
  response.json({ pass: 's1' })
})
app.post('/signup', counts('users'))
app.post(['/notes', '/api/notes'], counts('notes'))
app.get('/click', counts('clicks'))
app.get('/page', (request, response) => response.end())
app.post('/search', async (request, response) => response.json([await redis.get('notes')]))
app.post('/form', (request, response) => response.redirect('/login'))
app.post('/rpc', (request, response) => response.json({ errors: ['log in'] }))
app.post('/memory', (request, response) => response.status(201).end())
app.use((request, response) => response.status(401).end())
app.listen(3000)
