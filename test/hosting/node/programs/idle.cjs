// Has nothing left to do after 20 ms, finds something once when it is asked, and ends. What is left does not keep it running.
const http = require('node:http')
setInterval(() => console.log('never'), 1000).unref()
http.createServer().listen(0).unref()
const server = http.createServer((_request, response) => response.end('x'))
server.listen(0, async () => {
  const { status } = await fetch(`http://localhost:${server.address().port}/`)
  console.log('answered', status)
  server.close()
})
setTimeout(() => (process.exitCode = 0), 20)
process.once('beforeExit', () => setTimeout(() => console.log('asked'), 1))
process.on('exit', (code) => console.log('ends with', code))
