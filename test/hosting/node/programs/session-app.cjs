// A correct client of Redis and of a store. FLAW gives it one mistake that only a certain end of a connection shows.
const http = require('node:http')
const net = require('node:net')

const { FLAW } = process.env
let [session, queue] = [undefined, Promise.resolve()]

/** Opens a connection, and returns its function that sends a command. */
async function connect() {
  const socket = net.connect(6379, 'db').on('error', () => {})
  let [text, waiting, isReady] = ['']
  socket.on('data', (bytes) => {
    text += String(bytes)
    if (!text.endsWith('\r\n')) return
    if (text.startsWith('-READONLY') && FLAW !== 'read-only') socket.destroy()
    waiting(text)
    text = ''
  })
  socket.on('close', () => {
    if (!isReady && FLAW === 'closed handshake') return
    session = undefined
    waiting('-closed')
  })
  const send = (command) =>
    new Promise((resolve, reject) => {
      if (socket.destroyed && FLAW === 'closed transaction') return
      if (socket.destroyed) return void reject(new Error('closed'))
      const hasLimit = isReady || FLAW !== 'stalled handshake'
      const timer = hasLimit && setTimeout(() => socket.destroy(), 500)
      waiting = (reply) => (clearTimeout(timer), reply.startsWith('-') ? reject(new Error(reply)) : resolve())
      socket.write(`${command}\r\n`)
    })
  await send('SELECT 1')
  isReady = true
  return send
}

const price = () =>
  new Promise((resolve, reject) => {
    const request = http.get('http://store:4000/rate', { agent: false }, (answer) => {
      const isError = answer.statusCode !== 200
      if (FLAW === (isError ? 'stalled error' : 'stalled body')) clearTimeout(timer)
      if (FLAW !== 'half a body') answer.on('error', reject)
      answer.resume().on('end', () => (isError ? reject(new Error('no price')) : resolve()))
    })
    const timer = setTimeout(() => request.destroy(new Error('too slow')), 500)
    request.on('error', reject).on('close', () => clearTimeout(timer))
  })

async function order() {
  const send = await (session ??= connect())
  await send('INCR begun')
  await price()
  await send('INCR ended')
}

http
  .createServer((_, response) => {
    queue = queue
      .then(order)
      .catch(() => (response.statusCode = 503))
      .then(() => response.end())
  })
  .listen(3000)
