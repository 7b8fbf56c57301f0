// Greets over HTTP and HTTPS. When it is asked to end, it finishes open requests, which take 30 ms.
const http = require('node:http')
const https = require('node:https')

const started = Date.now()
const greet = (_request, response) => setTimeout(() => response.end(String(started)), 30)
const servers = [http.createServer(greet).listen(80), https.createServer({}, greet).listen(443)]
if (process.env.GRACEFUL)
  process.on('SIGTERM', () => {
    for (const server of servers) server.close()
  })
