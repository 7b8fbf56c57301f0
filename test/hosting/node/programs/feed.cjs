// Follows `source`, and answers with an error if it has heard nothing for a second. MODE selects a common mistake.
const dns = require('node:dns')
const http = require('node:http')
const net = require('node:net')
const tls = require('node:tls')

const { MODE } = process.env
let heard = -Infinity
let address = 'source'
exports.heard = () => heard > 0

function connect() {
  const socket =
    MODE === 'tls' || MODE === 'unchecked'
      ? tls.connect({ host: address, port: 443, servername: 'source', rejectUnauthorized: MODE === 'tls' })
      : net.connect({ host: address, port: 80 })
  let failure
  socket.on('data', () => (heard = Date.now()))
  socket.on('error', (error) => (failure = error.code))
  socket.on('close', () => {
    if (MODE === 'connects once') return
    if (MODE === 'gives up if refused' && failure === 'ECONNREFUSED') return
    if (MODE === 'gives up if not found' && failure === 'EAI_AGAIN') return
    setTimeout(connect, 100)
  })
}

if (MODE === 'keeps the address')
  dns.lookup('source', (_, found) => {
    address = found
    connect()
  })
else connect()

http
  .createServer((_, response) => response.writeHead(Date.now() - heard < 1000 ? 200 : 500).end())
  .listen(3000)
