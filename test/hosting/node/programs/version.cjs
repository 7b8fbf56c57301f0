// Answers with its version. Its health check fails if it is sick.
const { SICK, VERSION = 'v1' } = process.env
const server = require('node:http').createServer((request, response) => {
  response.writeHead(request.url === '/health' && SICK ? 503 : 200).end(VERSION)
})
server.listen(3000)
process.on('SIGTERM', () => server.close(() => process.exit()))
