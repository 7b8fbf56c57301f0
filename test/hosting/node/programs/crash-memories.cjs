// Remembers that it was told so, in every way there is, and says what it still knows.
const fs = require('node:fs')
const http = require('node:http')
const os = require('node:os')

let told = false
const agent = new http.Agent({ keepAlive: true })

const remembered = {
  module: () => told,
  global: () => globalThis.told === true,
  patched: () => os.told === true,
  connections: () => Object.keys(agent.freeSockets).length > 0,
  written: () => fs.existsSync('/data/written'),
  flushed: () => fs.existsSync('/data/flushed'),
  given: () => fs.readFileSync('/etc/given', 'utf8') === 'as it was given',
}

function remember(done) {
  told = true
  globalThis.told = true
  os.told = true
  fs.writeFileSync('/data/flushed', '')
  fs.fsyncSync(fs.openSync('/data/flushed', 'a'))
  fs.writeFileSync('/data/written', '')
  http.get({ host: 'second', agent }, (reply) => reply.resume().on('end', done))
}

http
  .createServer((request, response) => {
    const answer = () =>
      response.end(
        JSON.stringify(Object.fromEntries(Object.entries(remembered).map(([name, ask]) => [name, ask()]))),
      )
    if (request.url === '/exit') process.exit(0)
    if (request.url === '/remember') remember(answer)
    else answer()
  })
  .listen(80)
