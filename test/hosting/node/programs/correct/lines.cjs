// Answers one line over TCP, and closes the connection.
const net = require('node:net')

net
  .createServer((socket) => {
    socket.on('error', () => {}).setTimeout(5000, () => socket.destroy())
    socket.once('data', (line) => socket.end(String(line).toUpperCase()))
  })
  .listen(7000)
