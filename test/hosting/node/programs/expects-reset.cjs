// A test that expects a written fault: it fails unless its connection is reset. With BROKEN, it fails in any case.
const socket = require('node:net')
  .connect(80, 'app')
  .on('error', () => {})
socket.resume().write('GET / HTTP/1.1\r\nHost: app\r\n\r\n')
setTimeout(() => {
  if (process.env.BROKEN) process.exit(1)
  require('node:assert')(socket.destroyed)
}, 800)
