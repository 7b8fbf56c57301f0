// A shop whose answers name no ids, and whose fields say little. Only its statements show how its routes belong together.
const express = require('express')
const Joi = require('joi')
const { Pool } = require('pg')

const pool = new Pool({ host: 'db', user: 'postgres' })
const one = async (sql, ...values) => (await pool.query(sql, values)).rows[0]
const app = express().use(express.json())

app.post('/people', async (req, res) => {
  const { email, password } = req.body.person
  if (!email || !password) return res.sendStatus(400)
  await one('insert into people (email, password) values ($1, $2)', email, password)
  res.sendStatus(201)
})
app.post('/people/enter', async (req, res) => {
  const { email, password } = req.body.person
  if (!email || !password) return res.sendStatus(400)
  const person = await one('select id from people where email = $1 and password = $2', email, password)
  res.status(person ? 200 : 404).json({ token: person && `person-${person.id}` })
})
app.use((req, res, next) => (/person-\d/.test(req.get('authorization')) ? next() : res.sendStatus(401)))

app.get('/shelves', async (_, res) => res.json((await pool.query('select * from shelves order by id')).rows))
app.post('/shelves', async (req, res) => {
  const { error, value } = Joi.object({ label: Joi.string().required() }).validate(req.body)
  const invalid = error && { body: { message: error.message } }
  if (invalid) return res.status(400).send(invalid.body.message)
  await one('insert into shelves (label) values ($1)', value.label)
  res.sendStatus(201)
})
app.put('/shelves/open/:id', async (req, res) => {
  res.sendStatus(
    (await one('update shelves set open = true where id = $1 returning 1', req.params.id)) ? 200 : 404,
  )
})
app.put('/shelves/close/:id', async (req, res) => {
  const sql = 'update shelves set label = null where id = $1 and open returning 1'
  res.sendStatus((await one(sql, req.params.id)) ? 200 : 404)
})
app.post('/duties', async (req, res) => {
  await one('insert into duties (wer, wo) values ($1, $2)', req.body.wer, req.body.wo)
  res.sendStatus(201)
})
app.post('/moves', async (req, res) => {
  await one('insert into moves (a, b) values ($1, $2)', req.body.fromShelfId, req.body.toShelfId)
  res.sendStatus(201)
})
app.listen(3000)
