// Says what time it is, by each clock.
const http = require('node:http')
http
  .createServer((_request, response) => response.end(JSON.stringify([Date.now(), performance.now()])))
  .listen(80)
