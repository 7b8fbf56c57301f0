// A service as anybody would write it.
const http = require('node:http')
const { randomUUID } = require('node:crypto')
let visits = 0
const life = randomUUID().slice(0, 8)
http
  .createServer((request, response) => {
    setTimeout(
      () => response.end(JSON.stringify({ visits: ++visits, life, at: Date.now(), url: request.url })),
      5,
    )
  })
  .listen(8080, () => console.log('greeter listens'))
exports.count = () => visits
