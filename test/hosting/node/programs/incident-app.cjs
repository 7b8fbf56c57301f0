// A correct client of one or several stores. FLAW gives it one mistake that only an incident shows.
const http = require('node:http')
const net = require('node:net')

const { FLAW, STORES = 'store' } = process.env
const stores = STORES.split(',')
const agent = new http.Agent({ keepAlive: true })
let [chosen, free, failures, isSubscribed, rate] = [Math.floor(Math.random() * stores.length), 10, 0, false]

if (FLAW === 'gives up' || FLAW === 'lease') subscribe()
function subscribe() {
  const lease = FLAW === 'lease' && setTimeout(() => (failures = Infinity), 600_000)
  net
    .connect(4001, stores[0], () => ((isSubscribed = true), (failures = 0), clearTimeout(lease)))
    .on('error', () => {})
    .on('close', () => {
      isSubscribed = false
      if (++failures < (FLAW === 'lease' ? Infinity : 40)) setTimeout(subscribe, 1500)
    })
    .resume()
}

const get = (path) =>
  new Promise((resolve, reject) => {
    const signal = FLAW === 'no time limit' ? undefined : AbortSignal.timeout(500)
    http
      .get({ host: stores[chosen], port: 4000, path, agent, signal }, (answer) => {
        let text = ''
        answer.on('data', (part) => (text += part)).on('error', reject)
        answer.on('end', () => resolve({ status: answer.statusCode, text }))
      })
      .on('error', reject)
  })

async function order() {
  if (['gives up', 'lease'].includes(FLAW) && !isSubscribed) throw new Error('not subscribed')
  if (rate === undefined) {
    const { status, text } = await get('/rate')
    if (status === 200 || FLAW === 'keeps error') rate = text
  }
  if (JSON.parse(rate).rate !== 2) throw new Error('no rate')
  const path = `/${crypto.randomUUID()}`
  const isHangUp = ({ message }) => FLAW === 'repeats' && message === 'socket hang up'
  await get(path).catch((error) => {
    if (!isHangUp(error)) throw error
    return get(path)
  })
}

http
  .createServer(async (_, response) => {
    if (free === 0) return response.writeHead(503).end('no slot')
    free--
    try {
      await order()
    } catch (error) {
      if (FLAW === 'loses slot' && error.message.includes('ECONNRESET')) free--
      if (FLAW !== 'one replica') chosen = (chosen + 1) % stores.length
      response.statusCode = 503
    }
    free++
    return response.end()
  })
  .listen(3000)
