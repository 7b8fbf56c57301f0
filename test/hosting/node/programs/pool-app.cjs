// A service with a pool of connections to `store`. With FLAW, a connection is lost if its request has given up while it was opened.
const { once } = require('node:events')
const http = require('node:http')
const net = require('node:net')

const { FLAW, LIMIT, POOL = '3' } = process.env
const [idle, waiting] = [[], []]
let free = Number(POOL)

const answerOf = (socket) =>
  new Promise((resolve, reject) => {
    if (socket.destroyed) reject(new Error('the connection is closed'))
    socket.removeAllListeners('close').once('data', resolve).once('close', reject)
  })

async function open(waiter) {
  const socket = net.connect(4000, 'store').on('error', () => undefined)
  try {
    await once(socket, 'data')
    if (waiter.hasLeft && !FLAW) release(socket)
    else waiter.resolve(socket)
  } catch (error) {
    waiter.reject(error)
    release(socket)
  }
}

function serveNext() {
  if (waiting.length === 0) return
  if (idle.length > 0) return waiting.shift().resolve(idle.pop())
  if (free === 0) return
  free--
  void open(waiting.shift())
}

function release(socket) {
  if (socket.destroyed) free++
  else idle.push(socket)
  serveNext()
}

const acquire = () =>
  new Promise((resolve, reject) => {
    const waiter = { resolve, reject, hasLeft: false }
    setTimeout(() => {
      waiter.hasLeft = true
      if (waiting.includes(waiter)) waiting.splice(waiting.indexOf(waiter), 1)
      reject(new Error('the pool is busy'))
    }, Number(LIMIT))
    waiting.push(waiter)
    serveNext()
  })

async function ask() {
  const socket = await acquire()
  socket.write('?')
  await answerOf(socket).finally(() => release(socket))
}

if (process.env.IS_STORE)
  net
    .createServer((socket) => {
      socket.on('error', () => undefined).on('data', () => socket.write('5'))
      socket.write('hello')
    })
    .listen(4000)
else
  http
    .createServer((_, response) =>
      ask().then(
        () => response.end('ok'),
        () => response.writeHead(503).end(),
      ),
    )
    .listen(3000)
