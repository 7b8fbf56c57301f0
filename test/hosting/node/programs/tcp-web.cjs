// Answers at port 80, for as long as it is told to.
require('node:net')
  .createServer((socket) => socket.on('error', () => {}).end('here'))
  .listen(80, process.env.HOST)
if (process.env.ENDS !== undefined) setTimeout(() => process.exit(), Number(process.env.ENDS))
