// Stores keys in a server, with the client in the file CLIENT: see test/server-suite.ts. After an error it connects again.
const { createServer } = require('node:http')
const connect = require(process.env.CLIENT)

let connection

createServer(async (request, response) => {
  const key = request.url.slice(1)
  try {
    const client = await (connection ??= connect())
    if (request.method === 'PUT') await client.put(key)
    response.end(JSON.stringify(request.method === 'PUT' ? { stored: key } : { keys: await client.keys?.() }))
  } catch (error) {
    connection = undefined
    response.statusCode = 503
    response.end(JSON.stringify({ error: String(error) }))
  }
}).listen(80)
