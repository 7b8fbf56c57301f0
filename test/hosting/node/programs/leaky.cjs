// Asks a store for each request. LEAK says what it keeps when that call fails.
const { EventEmitter } = require('node:events')
const http = require('node:http')
const net = require('node:net')

const { LEAK } = process.env
const events = new EventEmitter().setMaxListeners(0)
const pool =
  LEAK.includes('transaction') &&
  new (require('pg').Pool)({ host: 'db', user: 'postgres', idleTimeoutMillis: 0 })
const kept = []
let free = 20

const keep = {
  socket: () => net.connect(4001, 'store').on('error', () => {}),
  timer: () => setInterval(() => {}, 5000),
  loop: () => setTimeout(keep.loop, 3000 + Math.random() * 1000),
  listener: () => events.on('ready', () => {}),
  slot: () => free--,
  'last sockets': () => kept.push(keep.socket()) > 8 && kept.shift().destroy(),
  'long timer': () => setTimeout(() => {}, 600_000),
}

function watch(socket) {
  const ended = () => {}
  if (LEAK.includes('socket listener')) socket.on('end', ended)
  if (LEAK === 'removed socket listener') socket.once('free', () => socket.off('end', ended))
}

const ask = () =>
  new Promise((resolve, reject) => {
    http
      .get('http://store:4000/rate', (answer) => answer.resume().on('end', resolve))
      .on('error', reject)
      .on('socket', watch)
  })

async function inTransaction() {
  const db = await pool.connect()
  if (db.listenerCount('error') === 0) db.on('error', () => {})
  try {
    await db.query('BEGIN')
    await ask()
    await db.query('COMMIT')
  } catch (error) {
    if (LEAK === 'ended transaction') await db.query('ROLLBACK').catch(() => {})
    if (LEAK === 'transaction' && kept.length < 2) kept.push(db)
    throw error
  } finally {
    if (!kept.includes(db)) db.release(LEAK === 'transaction')
  }
}

http
  .createServer((_, response) => {
    if (LEAK === 'each request') keep.timer()
    const work = free === 0 ? Promise.reject(new Error('full')) : pool ? inTransaction() : ask()
    work.then(
      () => response.end(),
      () => {
        if (free > 0) keep[LEAK]?.()
        response.writeHead(503).end()
      },
    )
  })
  .listen(3000)
