// Each route checks a rule and then writes. None fails if it is only sent twice with the seed data. With QUEUE, one request runs at a time.
const express = require('express')

const pool = new (require('pg').Pool)({ host: 'db', user: 'postgres' })
const rows = async (sql, ...values) => (await pool.query(sql, values)).rows
const app = express().use(express.json())

const userOf = ({ headers }) => headers.authorization && { user: headers.authorization.split('-').at(-1) }

let last = Promise.resolve()
const route = (method, path, act) =>
  app[method](path, (request, response) => {
    const answer = async () =>
      response.status((await act({ ...request.params, ...request.body, ...userOf(request) })) ?? 200).json({})
    last = process.env.QUEUE ? last.then(answer) : answer()
  })

route('post', '/orders', async ({ quantity }) => {
  const [{ pieces }] = await rows('select pieces from stock')
  if (pieces < quantity) return 409
  await rows('update stock set pieces = pieces - $1', quantity)
})

route('post', '/tickets', async () => {
  const [{ free }] = await rows('select free from shows')
  if (free === 0) return 409
  await rows('update shows set free = free - 1')
})

route('post', '/projects', async ({ name }) => {
  if ((await rows('select id from projects')).length >= 5) return 402
  if (
    (await rows('insert into projects (name) values ($1) on conflict do nothing returning id', name))
      .length === 0
  )
    return 409
})

route('post', '/members/:id/demote', async ({ id }) => {
  if ((await rows("select id from members where role = 'admin' and id <> $1", id)).length === 0) return 409
  await rows("update members set role = 'member' where id = $1", id)
})

for (const [own, other] of [
  ['cards', 'accounts'],
  ['accounts', 'cards'],
])
  route('delete', `/${own}`, async () => {
    if ((await rows(`select id from ${other}`)).length === 0) return 409
    await rows(`delete from ${own}`)
  })

route('patch', '/settings', async (given) => {
  const [{ data }] = await rows('select data from settings')
  await rows('update settings set data = $1', { ...data, ...given })
})

/** Locks rows in the order in which they are named. */
async function move(ids) {
  const db = await pool.connect()
  try {
    await db.query('begin')
    for (const [i, id] of ids.entries())
      await db.query('update wallets set coins = coins + $2 where id = $1', [id, i === 0 ? -1 : 1])
    await db.query('commit')
  } catch {
    await db.query('rollback')
    return 500
  } finally {
    db.release()
  }
}

route('post', '/transfers', ({ from, to }) => move([from, to]))
route('post', '/gifts', ({ wallets }) => move(wallets))

app.post('/users', async ({ body }, response) => {
  const added = await rows(
    'insert into users (email) values ($1) on conflict do nothing returning id',
    body.email,
  )
  response.status(added.length === 0 ? 409 : 201).json({})
})

app.post('/sessions', async ({ body }, response) => {
  const [{ id }] = await rows('select id from users where email = $1', body.email)
  response.json({ token: `token-of-user-${id}` })
})

route('post', '/places', async ({ user }) => {
  if ((await rows('select user_id from places')).length >= 4) return 409
  if ((await rows('insert into places values ($1) on conflict do nothing returning 1', user)).length === 0)
    return 409
})

app.listen(3000)
