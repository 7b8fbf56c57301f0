// Keeps a log of what it is told, and says how much of it is there.
const fs = require('node:fs')
const http = require('node:http')
const fd = fs.openSync('/data/log', 'a')
http
  .createServer((request, response) => {
    if (request.url !== '/') fs.writeSync(fd, `${request.url}\n`)
    if (request.url.startsWith('/safe')) fs.fsyncSync(fd)
    response.end(JSON.stringify(fs.readFileSync('/data/log', 'utf8').split('\n').slice(0, -1)))
  })
  .listen(80)
if (fs.existsSync('/data/exits')) setTimeout(() => process.exit(3), 100)
