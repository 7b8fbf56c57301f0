// Streams requests to another service over kept connections.
const http = require('node:http')
const { pipeline } = require('node:stream')

const agent = new http.Agent({ keepAlive: true, maxSockets: 4 })

http
  .createServer((request, response) => {
    const { method, url: path } = request
    const signal = AbortSignal.timeout(3000)
    const upstream = http.request({ host: 'hello', port: 3000, method, path, agent, signal }, (answer) => {
      response.writeHead(answer.statusCode)
      pipeline(answer, response, () => {})
    })
    upstream.on('error', () => (response.headersSent ? response.destroy() : response.writeHead(502).end()))
    request.pipe(upstream)
  })
  .listen(3000)
