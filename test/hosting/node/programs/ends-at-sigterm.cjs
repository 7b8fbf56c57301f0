// Finishes its requests at SIGTERM, and ends. With LINGER, it first goes on serving for three seconds.
const server = require('node:http')
  .createServer((_, response) => response.end('ok'))
  .listen(3000)

process.on('SIGTERM', () => setTimeout(() => server.close(), process.env.LINGER ? 3000 : 0))
