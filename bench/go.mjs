import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { createJiti } from 'jiti'
import { at, run, scenario, seconds } from 'seedbed'
import { programs } from 'seedbed/node'

const USAGE = `Measures the CPU time of a start, a message and a seed of Go programs, and the memory over many seeds.

npm run bench -- go [--seeds 200]

It needs Go and hashicorp/raft: see examples/go-raft/README.md.`

const { values } = parseArgs({ options: { seeds: { type: 'string', default: '200' } } })
if (!/^[1-9]\d*$/.test(values.seeds)) {
  console.error(`--seeds: found ${values.seeds}; expected an integer from 1 on.\n\n${USAGE}`)
  process.exit(2)
}

const [STARTS, MESSAGES] = [100, 20_000]
const [ECHO, RAFT] = ['./go', '../examples/go-raft']

/** Returns the CPU time of all threads, ms. */
const cpu = () => (process.cpuUsage().user + process.cpuUsage().system) / 1000

/** @type {(name: string, value: number, unit: string) => void} */
const line = (name, value, unit) =>
  console.log(`  ${name.padEnd(32)}${value.toFixed(value < 100 ? 1 : 0).padStart(7)} ${unit}`)

/**
 * Returns the CPU time of one more of something, ms. The first run lets V8 compile the module.
 *
 * @type {(count: number, scenarioWith: (count: number) => import('seedbed').Scenario) => Promise<number>}
 */
async function costOfOne(count, scenarioWith) {
  const times = []
  for (const made of [count, 0, count].map(scenarioWith)) {
    const before = cpu()
    const { verdict, violations, undecided } = await run(made, { seed: 0, quiet: true })
    if (verdict !== 'pass') throw new Error(violations[0]?.message ?? undecided[0])
    times.push(cpu() - before)
  }
  return (times[2] - times[1]) / count
}

/** @type {(file: string, env?: Record<string, string>) => Promise<number>} */
const start = (file, env = {}) =>
  costOfOne(STARTS, (count) =>
    scenario({
      name: 'starts',
      servers: programs({ n1: { file, env } }),
      faults: Array.from({ length: count }, (_, i) => at(5 * (i + 1)).crash('n1', { restartAfter: 0 })),
      duration: 5 * (STARTS + 1),
      checks: [],
    }),
  )

const message = () =>
  costOfOne(MESSAGES, (count) =>
    scenario({
      name: 'messages',
      servers: programs({ server: ECHO, client: { file: ECHO, args: ['server', String(count)] } }),
      duration: seconds(MESSAGES / 10),
      checks: [],
    }),
  )

/** Returns the resident memory after a garbage collection, MB. */
function memory() {
  globalThis.gc?.()
  return Math.round(process.memoryUsage().rss / 2 ** 20)
}

/** @param {number} count */
async function seeds(count) {
  const jiti = createJiti(import.meta.url, { nativeModules: ['seedbed'] })
  const file = fileURLToPath(new URL(`${RAFT}/raft.scenario.ts`, import.meta.url))
  /** @type {import('seedbed').Scenario} */
  const raft = await jiti.import(file, { default: true })
  const sizes = []
  let [time, virtual, events] = [0, 0, 0]
  for (let seed = 1; seed <= count; seed++) {
    const before = cpu()
    const result = await run(raft, { seed })
    time += cpu() - before
    virtual += result.virtualMs
    events += result.events
    if (result.verdict !== 'pass') console.log(`  seed ${seed}: ${result.verdict}`)
    if (seed % Math.ceil(count / 4) === 0 || seed === count) sizes.push(`${memory()} MB after ${seed}`)
  }
  line('seed of three Raft servers', time / count, `ms, with ${Math.round(events / count)} events`)
  line('virtual time per CPU second', virtual / time, 's')
  console.log(
    `  memory: ${sizes.join(', ')}; at most ${Math.round(process.resourceUsage().maxRSS / 1024)} MB`,
  )
}

console.log(`CPU time on Node ${process.versions.node}, without the builds`)
line('start of a small TCP server', await start(ECHO), 'ms')
line('start of a Raft server', await start(RAFT, { ID: 'n1', PEERS: 'n1' }), 'ms')
line('message of 100 bytes over TCP', 1000 * (await message()), 'µs')
await seeds(Number(values.seeds))
