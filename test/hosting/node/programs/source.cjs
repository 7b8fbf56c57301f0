// Sends a line ten times a second to each client, over TCP and over TLS.
const net = require('node:net')
const tls = require('node:tls')

const send = (socket) => {
  const beat = setInterval(() => socket.write('beat\n'), 100)
  socket.on('error', () => undefined).on('close', () => clearInterval(beat))
}
net.createServer(send).listen(80)
tls.createServer({}, send).listen(443)
