import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { run, scenario, seconds } from 'seedbed'
import { rabbitmq } from 'seedbed/amqp'
import { kafka } from 'seedbed/kafka'
import { mongodb } from 'seedbed/mongodb'
import { programs } from 'seedbed/node'

/**
 * Measures the CPU time (user and system) of 1,000 messages. In a simulation it counts the client and the server. In plain Node it counts the process of the
 * client, and not the server, which you start yourself. Each run loads the client again.
 * `npm run bench -- messages [--kafka 127.0.0.1:9092] [--rabbitmq amqp://127.0.0.1] [--mongodb mongodb://127.0.0.1]`
 */
const { values } = parseArgs({
  options: { kafka: { type: 'string' }, rabbitmq: { type: 'string' }, mongodb: { type: 'string' } },
})
const program = fileURLToPath(new URL('clients/messages.cjs', import.meta.url))
const RUNS = 5

const servers = [
  { name: 'kafka', server: kafka(), address: 'server:9092', real: values.kafka },
  { name: 'rabbitmq', server: rabbitmq(), address: 'amqp://server', real: values.rabbitmq },
  { name: 'mongodb', server: mongodb(), address: 'mongodb://server', real: values.mongodb },
]

/**
 * @param {(typeof servers)[number]} given
 * @param {number} seed
 */
async function simulated({ name, server, address }, seed) {
  const env = { SERVER: name, ADDRESS: address, NAME: 'bench' }
  const messages = scenario({
    name,
    servers: programs({ client: program, server }, { env, restartAfter: seconds(60) }),
    duration: seconds(60),
    checks: [],
  })
  const before = process.cpuUsage()
  const { trace } = await run(messages, { seed, trace: true })
  const { user, system } = process.cpuUsage(before)
  if (![...(trace ?? [])].some(({ kind, payload }) => kind === 'log' && payload === 'done 0'))
    throw new Error(`the client of ${name} did not finish`)
  return (user + system) / 1e6
}

/**
 * @param {(typeof servers)[number]} given
 * @param {number} n
 */
function plain({ name, real }, n) {
  const env = { SERVER: name, ADDRESS: real, NAME: `bench-${process.pid}-${n}` }
  return Number(execFileSync(process.execPath, [program], { env, encoding: 'utf8' }).split('done ')[1])
}

/** @param {number[]} times */
const shown = (times) => times.map((time) => time.toFixed(2)).join(' ')

console.log(`CPU seconds of ${RUNS} runs on Node ${process.versions.node}`)
for (const server of servers) {
  const [inSimulation, inNode] = /** @type {number[][]} */ ([[], []])
  for (let n = 0; n < RUNS; n++) {
    inSimulation.push(await simulated(server, n))
    if (server.real !== undefined) inNode.push(plain(server, n))
  }
  console.log(`${server.name.padEnd(9)} simulated ${shown(inSimulation)}  plain ${shown(inNode) || '-'}`)
}
