// Answers with the response of localhost:9092, or with the code of the error.
const { createServer, get } = require('node:http')

createServer((_, response) => {
  get('http://localhost:9092/', (reply) => reply.pipe(response)).on('error', ({ code }) => response.end(code))
}).listen(80)
