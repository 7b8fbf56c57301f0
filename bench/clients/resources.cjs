// A service with five routes for each of RESOURCES tables. Every fourth resource checks its names without a unique constraint.
const express = require('express')
const pg = require('pg')

const db = new pg.Pool({ connectionString: 'postgres://postgres@db/postgres' })
db.on('error', () => {})
const app = express().use(express.json())
const schema = { type: 'object', required: ['name'], properties: { name: { type: 'string' } } }
const requestBody = { content: { 'application/json': { schema } } }
const paths = {}

for (const table of process.env.RESOURCES.split(',')) {
  const rows = async (sql, ...values) => (await db.query(sql.replace('TABLE', table), values)).rows
  const one = (sql) => async (request, response) => {
    const [found] = await rows('SELECT * FROM TABLE WHERE id = $1', request.params.id)
    if (found === undefined) return response.sendStatus(404)
    if (sql !== undefined) await rows(sql, found.id, ...(request.body ? [request.body.name] : []))
    response.json(found)
  }
  app.get(`/${table}`, async (request, response) => response.json(await rows('SELECT * FROM TABLE')))
  app.post(`/${table}`, async ({ body }, response) => {
    if ((await rows('SELECT FROM TABLE WHERE name = $1', body.name)).length > 0)
      return response.sendStatus(409)
    response.status(201).json((await rows('INSERT INTO TABLE (name) VALUES ($1) RETURNING *', body.name))[0])
  })
  app.get(`/${table}/:id`, one())
  app.put(`/${table}/:id`, one('UPDATE TABLE SET name = $2 WHERE id = $1'))
  app.delete(`/${table}/:id`, one('DELETE FROM TABLE WHERE id = $1'))
  const parameters = [{ name: 'id', in: 'path', required: true, schema: { type: 'integer' } }]
  paths[`/${table}`] = { get: {}, post: { requestBody } }
  paths[`/${table}/{id}`] = { parameters, get: {}, put: { requestBody }, delete: {} }
}

app.get('/openapi.json', (request, response) => response.json({ openapi: '3.0.0', paths }))
app.listen(3000)
