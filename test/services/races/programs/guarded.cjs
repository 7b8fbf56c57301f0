// A shop in which no route succeeds at the first try: it needs an Origin, a confirmed address, a role, and a row that no route creates.
// NAMES=none replaces each name of a route, field, table, column and role. STORE is postgres or mysql.
const { createHash, randomUUID } = require('node:crypto')
const bcrypt = require('bcrypt')
const express = require('express')

const { NAMES, STORE, SEEDED } = process.env
const WORDS =
  /\b(sign_up|log_in|log_out|cancel|pay|users|sessions|depots|goods|orders|email|password|secret_question|confirmed|role|customer|support|keeper|user_id|depot_id|good_id|title|stock|paid|token)\b/g
const meaningless = (word) =>
  `x${createHash('md5').update(word).digest('hex').replace(/\d/g, 'q').slice(0, 7)}`
const n = (text) => (NAMES === 'none' ? text.replace(WORDS, meaningless) : text)

const isMysql = STORE === 'mysql'
const pool = isMysql
  ? require('mysql2/promise').createPool('mysql://root@db/app')
  : new (require('pg').Pool)({ connectionString: 'postgres://postgres@db/postgres' })
pool.on('error', () => {})
async function sql(text, ...values) {
  if (isMysql) return (await pool.query(n(text), values))[0]
  let count = 0
  return (
    await pool.query(
      n(text).replace(/\?/g, () => `$${++count}`),
      values,
    )
  ).rows
}
async function insert(text, ...values) {
  const result = await sql(isMysql ? text : `${text} RETURNING id`, ...values)
  return { id: isMysql ? result.insertId : result[0].id }
}

const id = `id ${isMysql ? 'int AUTO_INCREMENT' : 'serial'} PRIMARY KEY`
const key = (column, table) => `${column} int NOT NULL, FOREIGN KEY (${column}) REFERENCES ${table} (id)`
const TABLES = [
  `users (${id}, email varchar(80) NOT NULL UNIQUE, password varchar(80) NOT NULL, secret_question text,
    confirmed boolean NOT NULL DEFAULT false, role varchar(20) NOT NULL DEFAULT 'customer' CHECK (role IN ('customer', 'support', 'keeper')))`,
  `sessions (token varchar(40) PRIMARY KEY, ${key('user_id', 'users')})`,
  `depots (${id}, title varchar(12) NOT NULL, opened timestamp NOT NULL, size int NOT NULL CHECK (size < 5))`,
  `goods (${id}, title text NOT NULL, stock int NOT NULL, ${key('depot_id', 'depots')})`,
  `orders (${id}, paid int NOT NULL DEFAULT 0, ${key('user_id', 'users')}, ${key('good_id', 'goods')})`,
]

const app = express().use(express.json())
const paths = {}
const refuse = (status) => Promise.reject(Object.assign(new Error('no'), { status }))

/** A field that ends in `#` is a number, and one that ends in `?` is optional. */
function route(line, role, handle) {
  const [method, path, ...fields] = line.split(' ')
  const names = fields.map((field) => field.replace(/\W$/, ''))
  const schema = {
    required: names.filter((_, i) => !fields[i].endsWith('?')).map(n),
    properties: Object.fromEntries(
      names.map((name, i) => [n(name), { type: fields[i].endsWith('#') ? 'integer' : 'string' }]),
    ),
  }
  paths[n(path)] = {
    ...paths[n(path)],
    [method]: fields.length === 0 ? {} : { requestBody: { content: { 'application/json': { schema } } } },
  }
  app[method](n(path).replace('{id}', ':id'), async ({ headers, body = {}, params }, response) => {
    try {
      if (headers.origin !== process.env.PAGE) await refuse(403)
      const token = headers.authorization?.slice('Bearer '.length) ?? ''
      const [user] = role
        ? await sql('SELECT u.* FROM users u JOIN sessions s ON s.user_id = u.id WHERE s.token = ?', token)
        : []
      if (role && user === undefined) await refuse(401)
      if (role === 'keeper' && user[n('role')] !== n(role)) await refuse(403)
      if (params.id !== undefined && !/^\d+$/.test(params.id)) await refuse(400)
      response.json(
        (await handle({ user, token, id: params.id }, ...names.map((name) => body[n(name)]))) ?? {},
      )
    } catch (error) {
      response.sendStatus(error.status ?? 500)
    }
  })
}

async function openOrder({ id, user }) {
  const [order] = await sql('SELECT * FROM orders WHERE id = ? AND user_id = ?', id, user.id)
  if (order === undefined) await refuse(404)
  if (order[n('paid')] !== 0) await refuse(422)
}

// Each route stands before those that it needs.
route('post /log_out', 'any', ({ token }) =>
  sql('DELETE FROM sessions WHERE token = ?', token).then(() => {}),
)
route('post /orders/{id}/cancel', 'any', async (request) => {
  await openOrder(request)
  await sql('UPDATE orders SET paid = -1 WHERE id = ? AND paid = 0', request.id)
})
route('post /orders/{id}/pay', 'any', async (request) => {
  await openOrder(request)
  await sql('UPDATE orders SET paid = 1 WHERE id = ? AND paid = 0', request.id)
})
route('post /orders good_id#', 'any', async ({ user }, good) => {
  const [found] = await sql('SELECT stock FROM goods WHERE id = ?', good)
  if (found === undefined) await refuse(404)
  await sql('UPDATE goods SET stock = ? WHERE id = ?', found[n('stock')] - 1, good)
  return insert('INSERT INTO orders (user_id, good_id) VALUES (?, ?)', user.id, good)
})
route('post /goods title stock# depot_id#', 'keeper', (_, ...values) =>
  insert('INSERT INTO goods (title, stock, depot_id) VALUES (?, ?, ?)', ...values),
)
route('post /log_in email password', '', async (_, email, password) => {
  const [user] = await sql('SELECT * FROM users WHERE email = ?', email)
  if (
    user === undefined ||
    !bcrypt.compareSync(password, user[n('password')]) ||
    user[n('secret_question')] !== null
  )
    await refuse(401)
  if (!user[n('confirmed')]) await refuse(403)
  const token = randomUUID()
  await sql('INSERT INTO sessions VALUES (?, ?)', token, user.id)
  return { [n('token')]: token }
})
if (SEEDED === undefined)
  route('post /sign_up email password secret_question?', '', async (_, email, password, question = null) => {
    if (!email.includes('@')) await refuse(400)
    await insert(
      'INSERT INTO users (email, password, secret_question) VALUES (?, ?, ?)',
      email,
      bcrypt.hashSync(password, 4),
      question,
    )
  })
app.get('/openapi.json', (_, response) => response.json({ openapi: '3.0.0', paths }))

async function start() {
  for (const table of TABLES) await sql(`CREATE TABLE IF NOT EXISTS ${table}`)
  const seeded = ['boss@shop.example', bcrypt.hashSync(SEEDED || 'written-in-the-code', 4)]
  if (SEEDED !== undefined && (await sql('SELECT 1 FROM users')).length === 0)
    await sql(`INSERT INTO users (email, password, confirmed, role) VALUES (?, ?, true, 'keeper')`, ...seeded)
  app.listen(3000)
}
start().catch(() => process.exit(1))
