// A ticket shop with pages, a session cookie and a token against forged forms. It sells the last seat twice.
import { randomBytes, scryptSync } from 'node:crypto'
import express from 'express'
import { MongoClient, ObjectId } from 'mongodb'

const db = new MongoClient(process.env.MONGODB_URI).db()
const [users, sessions, shows, tickets] = ['users', 'sessions', 'shows', 'tickets'].map((name) =>
  db.collection(name),
)
await shows.updateOne({ title: 'Hamlet' }, { $setOnInsert: { free: 1 } }, { upsert: true })
await users.createIndex({ email: 1 }, { unique: true })

const random = () => randomBytes(18).toString('base64')
const page = (body) =>
  `<!doctype html><title>Tickets</title><link rel="stylesheet" href="/style.css">\n${body}`
const form = ({ session }, action, fields) =>
  `<form method="post" action="${action}"><input type="hidden" name="csrf" value="${session.csrf}">${fields}</form>`

async function begin(response, user) {
  const session = { _id: random(), csrf: random(), user }
  await sessions.insertOne(session)
  response.cookie('session', session._id, { httpOnly: true })
  return session
}

const app = express().use(express.urlencoded())
app.get('/style.css', (request, response) => response.type('css').send('body { font-family: sans-serif }'))

app.use(async (request, response, next) => {
  const id = decodeURIComponent(/\bsession=([^;]*)/.exec(request.headers.cookie)?.[1])
  request.session = (await sessions.findOne({ _id: id })) ?? (await begin(response, null))
  if (request.method === 'POST' && request.body?.csrf !== request.session.csrf)
    return response.sendStatus(403)
  if (request.path !== '/signup' && request.session.user === null) return response.redirect('/signup')
  return next()
})

app.get('/signup', (request, response) => {
  const fields = '<input name="email"><input name="password" type="password"><button>Sign up</button>'
  response.send(page(form(request, '/signup', fields)))
})

app.post('/signup', async ({ body: { email, password } }, response) => {
  const salt = random()
  const user = { email, salt, hash: scryptSync(password, salt, 32, { N: 1024 }).toString('hex') }
  const created = await users.insertOne(user).catch(() => undefined)
  if (created === undefined) return response.redirect(303, '/signup?taken')
  await begin(response, created.insertedId)
  return response.redirect(303, '/')
})

app.get('/', async (request, response) => {
  const all = await shows.find().toArray()
  const forms = all.map(({ _id, title }) =>
    form(request, `/shows/${String(_id)}/tickets`, `<button>Book ${title}</button>`),
  )
  response.send(page(forms.join('\n')))
})

app.post('/shows/:id/tickets', async (request, response) => {
  const show = await shows.findOne({ _id: new ObjectId(request.params.id) })
  if (!show || show.free < 1) return response.redirect(303, '/?sold-out')
  await shows.updateOne({ _id: show._id }, { $inc: { free: -1 } })
  const { insertedId } = await tickets.insertOne({ show: show._id, user: request.session.user })
  return response.redirect(303, `/tickets/${String(insertedId)}`)
})

app.get('/tickets/:id', async (request, response) => {
  const ticket = await tickets.findOne({ _id: new ObjectId(request.params.id), user: request.session.user })
  response.status(ticket ? 200 : 404).send(page(ticket ? '<h1>Your ticket</h1>' : 'No such ticket'))
})

export default app.listen(process.env.PORT ?? 3000, process.env.HOST)
