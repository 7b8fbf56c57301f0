// Hands SQL to a database: POST /name, where each name has a connection of its own. `name@node` connects to another node than `db`.
const http = require('node:http')
const { Client } = require('pg')

const connections = new Map()

async function connect(name) {
  const [, host = 'db'] = name.split('@')
  const options = `-c search_path=pg_catalog,public -c application_name=${name}`
  const db = new Client({ host, user: 'postgres', database: 'postgres', options })
  db.on('error', () => connections.delete(name))
  await db.connect()
  return db
}

http
  .createServer(async (request, response) => {
    let sql = ''
    for await (const part of request) sql += part
    try {
      if (!connections.has(request.url)) connections.set(request.url, connect(request.url))
      const { rows } = await (await connections.get(request.url)).query(sql)
      response.end(JSON.stringify(rows))
    } catch (error) {
      response.end(JSON.stringify(error.message))
      if (error.severity === 'FATAL') connections.delete(request.url)
    }
  })
  .listen(80)
