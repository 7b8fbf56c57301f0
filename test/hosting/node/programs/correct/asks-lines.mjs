// Opens a TCP connection for each request, and reads it to its end.
import { createServer } from 'node:http'
import { connect } from 'node:net'

createServer(async (_request, response) => {
  try {
    const socket = connect({ host: 'lines', port: 7000, signal: AbortSignal.timeout(2000) })
    socket.write('hello\n')
    let answer = ''
    for await (const chunk of socket) answer += chunk
    response.writeHead(answer === 'HELLO\n' ? 200 : 502).end(answer)
  } catch {
    response.writeHead(504).end()
  }
}).listen(3000)
