// Asks a server every 100 ms and exports the answers and errors: over new connections, over one that stays open, at a fixed address, and over HTTPS.
const dns = require('node:dns')
const http = require('node:http')
const https = require('node:https')

const said = []
const note = (way, answer) => said.push({ way, at: Date.now() - Date.UTC(2030, 0, 1), answer })
const agent = new http.Agent({ keepAlive: true, maxSockets: 1 })

function ask(way, { get }, url, options = {}) {
  get(url, options, (response) => {
    response.on('data', (text) => note(way, `${response.statusCode} ${text}`))
    response.on('error', (error) => note(way, error.code))
  }).on('error', (error) => note(way, error.code))
}

dns.lookup('server', (_error, address) => {
  setInterval(() => {
    ask('new', http, 'http://server/', { agent: false })
    ask('open', http, 'http://server/', { agent })
    ask('address', http, `http://${address}/`, { agent: false, timeout: 200 })
    ask('tls', https, 'https://server/', { agent: false })
  }, 100)
})
module.exports = said
