// A service that calls `store` through a circuit breaker and a pool. FLAW selects a mistake that needs a crowd or a quiet time.
const http = require('node:http')

const { FLAW, POOL = '5' } = process.env
const agent = new http.Agent({ keepAlive: true })
const waiting = []
let free = Number(POOL)

const ask = () =>
  new Promise((resolve, reject) => {
    const options = { agent, signal: AbortSignal.timeout(3000) }
    http
      .get('http://store:4000/', options, (answer) => answer.resume().on('end', resolve).on('error', reject))
      .on('error', reject)
  })

async function withPlace(work) {
  if (free > 0) free--
  else
    await new Promise((resolve, reject) => {
      waiting.push(resolve)
      if (FLAW === 'nested') return
      setTimeout(() => {
        if (FLAW !== 'keeps waiter' && waiting.includes(resolve)) waiting.splice(waiting.indexOf(resolve), 1)
        reject(new Error('the pool is busy'))
      }, 2500)
    })
  try {
    return await work()
  } finally {
    if (waiting.length > 0) waiting.shift()()
    else free++
  }
}

let [state, failures] = ['closed', []]

async function withBreaker(work) {
  const before = state
  if (state === 'open') throw new Error('the breaker is open')
  if (state === 'half open') state = 'open'
  try {
    await work()
    if (before === 'half open') state = 'closed'
  } catch (error) {
    failures = [...failures.filter((at) => at > performance.now() - 20_000), performance.now()]
    const isBad = failures.length >= 20
    if (before === 'closed' ? isBad && state === 'closed' : isBad || FLAW !== 'lost trial') {
      state = 'open'
      setTimeout(() => (state = 'half open'), 7000)
    }
    throw error
  }
}

const work = FLAW === 'nested' ? () => ask().then(() => withPlace(ask)) : ask

if (process.env.IS_STORE) http.createServer((_, response) => response.end('5')).listen(4000)
else
  http
    .createServer((_, response) =>
      withBreaker(() => withPlace(work)).then(
        () => response.end('ok'),
        (error) => response.writeHead(503).end(error.message),
      ),
    )
    .listen(3000)
