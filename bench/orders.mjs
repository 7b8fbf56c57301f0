import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { createRequire } from 'node:module'
import { fileURLToPath } from 'node:url'
import { median } from 'simple-statistics'

/**
 * Measures orders per second of CPU time: a client and three services with express, three HTTP requests for each order. They run hosted,
 * and in one process of plain Node on loopback. Each way has its own process, and the first half of its orders is a
 * warm-up. The ways take turns, and the median of each is printed. `npm run bench -- orders`
 */
const program = fileURLToPath(new URL('clients/orders.cjs', import.meta.url))
const ORDERS = 900
const ROUNDS = 5

/** @typedef {() => Promise<number>} Batch Sends orders, and returns their number. */

/** @returns {Promise<Batch>} */
async function plain() {
  process.env.HOST = '127.0.0.1'
  /** @type {{ serve: (port: number, others: string[]) => import('node:http').Server, order: (to: string, body: object) => Promise<unknown> }} */
  const { serve, order } = createRequire(import.meta.url)(program)
  const start = async (/** @type {string[]} */ others) => {
    const server = serve(0, others)
    await once(server, 'listening')
    return `http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}`
  }
  const shop = await start([await start([]), await start([])])
  const client = async (/** @type {string} */ name) => {
    for (let n = 0; n < 50; n++) await order(shop, { order: `${name}-${n}` })
  }
  return () => Promise.all(['c1', 'c2', 'c3'].map(client)).then(() => 150)
}

/** @returns {Promise<Batch>} */
async function hosted() {
  const { scenario } = await import('seedbed')
  const { programs, visitors } = await import('seedbed/node')
  const { seedRunner } = await import('seedbed/search')
  const shop = { file: program, env: { OTHERS: 'http://stock:3000 http://payments:3000' } }
  const asked = [{ url: 'http://shop:3000/orders', body: { order: '{id}' } }]
  const runSeed = seedRunner(
    scenario({
      name: 'orders',
      servers: programs({ shop, stock: program, payments: program }),
      clients: visitors(asked, { requests: 50, mustSucceed: true }),
      duration: 15_000,
      checks: [],
    }),
    { strategy: 'swarm' },
  )
  let seed = 0
  return async () => {
    const { verdict, operations } = await runSeed(seed++)
    if (verdict !== 'pass' || operations.info > 0) throw new Error(`seed ${seed - 1} has failed orders`)
    return operations.ok
  }
}

/** @type {Record<string, () => Promise<Batch>>} */
const ways = {
  'plain Node': plain,
  'hosted, 150 orders a run': hosted,
}

const [way] = process.argv.slice(2)
if (way === undefined) {
  const names = Object.keys(ways)
  const measure = (/** @type {string} */ name) =>
    Number(execFileSync(process.execPath, [fileURLToPath(import.meta.url), name]))
  const rounds = Array.from({ length: ROUNDS }, () => names.map(measure))
  const speeds = names.map((_, i) => median(rounds.map((round) => round[i])))
  for (const [i, name] of names.entries())
    console.log(
      `${name.padEnd(28)} ${speeds[i].toFixed(0).padStart(5)} orders/s  ${(speeds[i] / speeds[0]).toFixed(2)}`,
    )
} else {
  const batch = await ways[way]()
  const send = async () => {
    let sent = 0
    while (sent < ORDERS) sent += await batch()
    return sent
  }
  await send()
  const before = process.cpuUsage()
  const sent = await send()
  const { user, system } = process.cpuUsage(before)
  process.stdout.write(String((1e6 * sent) / (user + system)), () => process.exit())
}
