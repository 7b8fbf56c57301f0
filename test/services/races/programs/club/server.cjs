// A club whose sign-up needs a phrase that only its owner knows.
const { createHash, randomUUID } = require('node:crypto')
const express = require('express')
const { MongoClient, ObjectId } = require('mongodb')

const db = new MongoClient('mongodb://db:27017/club').db()
const [users, polls] = [db.collection('users'), db.collection('polls')]
const app = express().use(express.json())
const PHRASE = createHash('sha1').update('open sesame').digest('hex')

app.use((req, res, next) => (req.get('x-club') === process.env.CLUB ? next() : res.sendStatus(401)))

app.post('/signup', async (req, res) => {
  const { email, password, phrase } = req.body
  if (createHash('sha1').update(String(phrase)).digest('hex') !== PHRASE) return res.sendStatus(400)
  const { upsertedCount } = await users.updateOne(
    { email },
    { $setOnInsert: { password, token: randomUUID() } },
    { upsert: true },
  )
  res.sendStatus(upsertedCount === 1 ? 201 : 409)
})

app.post('/login', async (req, res) => {
  const user = await users.findOne({ email: req.body.email, password: req.body.password })
  if (!user) return res.sendStatus(401)
  res.json({ token: user.token })
})

app.use(async (req, res, next) => {
  const token = req.headers['x-member']
  req.user = token && (await users.findOne({ token }))
  if (!req.user) return process.env.HAS_PAGES ? res.redirect('/login') : res.sendStatus(401)
  next()
})

const pollOf = ({ answers }) => ({ answers: answers.map(({ label }) => ({ label, count: 0 })), voters: [] })

app.post('/polls', async (req, res) => {
  try {
    res.status(201).json({ id: (await polls.insertOne(pollOf(req.body))).insertedId })
  } catch {
    res.sendStatus(500)
  }
})

app.post('/polls/:id/votes', async (req, res) => {
  const poll = ObjectId.isValid(req.params.id) && (await polls.findOne({ _id: new ObjectId(req.params.id) }))
  if (!poll) return res.sendStatus(404)
  if (poll.voters.includes(req.user.email)) return res.sendStatus(409)
  for (const answer of poll.answers) if (answer.label === req.body.choice) answer.count++
  if (poll.voters.length > 1000) poll.answers.reverse()
  await polls.updateOne(
    { _id: poll._id },
    { $set: { answers: poll.answers }, $addToSet: { voters: req.user.email } },
  )
  res.sendStatus(201)
})

app.post('/exports', (req, res) => {
  try {
    res.send(process.env.EXPORT_FOLDER.trim())
  } catch (error) {
    res.sendStatus(error.status ?? 500)
  }
})

app.listen(3000)
