// Does not read what it is sent, so nobody tells it that the other side has gone; then it ends.
const http = require('node:http')
const server = http.createServer(() => {})
server.listen(80, () => {
  const request = http.request('http://localhost/', { method: 'POST' }).on('error', () => {})
  request.write(Buffer.alloc(200_000))
  setTimeout(() => request.socket.resetAndDestroy(), 100)
  setTimeout(() => process.exit(1), 200)
})
exports.server = server
