// Answers from memory, and ends in order on SIGTERM.
import { createServer } from 'node:http'

const server = createServer((_request, response) => response.end('hello')).listen(3000)
process.on('SIGTERM', () => server.close())
