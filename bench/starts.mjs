import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'

const USAGE = `Measures the CPU time of starts of hosted services, relative to a boot in plain Node until it listens.

npm run bench -- starts [--postgres URL] [--redis URL] [--rounds 3] [--starts 100] SERVICE...

SERVICE is a folder, whose start script is used, or a command: 'FOLDER [NAME=VALUE]... FILE [ARGUMENT]...'.
In a value, {postgres} and {redis} are the URLs of servers: simulated ones, and for plain Node those that you have started.
For a FILE in TypeScript, BUILD=dist/main.js names the compiled file that plain Node runs.`

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    postgres: { type: 'string' },
    redis: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    starts: { type: 'string', default: '100' },
    // The number of restarts that a child process measures after its first start.
    hosted: { type: 'string' },
  },
})

/** The starts in one run, and the virtual time that each has, ms. */
const STARTS_IN_RUN = 10
const TIME_TO_START = 2000

/** @typedef {{ folder: string, env: Record<string, string>, file: string, args: string[] }} Service */
/** @typedef {{ library: number, first: number, restart?: number, heaps?: number[] }} Hosted */

/** @param {string} text */
function refuse(text) {
  console.error(`${text}\n\n${USAGE}`)
  return process.exit(2)
}

/** @type {(text: string) => Service} */
function serviceOf(text) {
  const [given, ...rest] = text.trim().split(/\s+/)
  const folder = path.resolve(process.env.INIT_CWD ?? '.', given)
  const manifest = path.join(folder, 'package.json')
  if (!existsSync(manifest)) refuse(`There is no file ${manifest}.`)
  const { scripts, main = 'index.js' } = /** @type {{ scripts?: { start?: string }, main?: string }} */ (
    JSON.parse(readFileSync(manifest, 'utf8'))
  )
  const words =
    rest.length > 0 ? rest : (scripts?.start ?? main).split(/\s+/).filter((word) => word !== 'node')
  const count = words.findIndex((word) => !/^\w+=/.test(word))
  const env = Object.fromEntries(
    words.slice(0, count).map((word) => /** @type {[string, string]} */ (word.split(/=(.*)/, 2))),
  )
  const [name = '', ...args] = words.slice(count)
  const file = [name, `node_modules/.bin/${name}`].map((one) => path.resolve(folder, one)).find(existsSync)
  return { folder, env, file: realpathSync(file ?? refuse(`There is no file ${name} in ${folder}.`)), args }
}

/** @type {(env: Record<string, string>, urlOf: (server: 'postgres' | 'redis') => string) => Record<string, string>} */
const withUrls = (env, urlOf) =>
  Object.fromEntries(
    Object.entries({ NODE_ENV: 'production', ...env }).map(([name, value]) => [
      name,
      value.replace(/\{(postgres|redis)\}/g, (_, /** @type {'postgres' | 'redis'} */ server) =>
        urlOf(server),
      ),
    ]),
  )

/**
 * Runs Node, and returns what it writes to file descriptor 3.
 *
 * @type {(args: string[], cwd: string, env: NodeJS.ProcessEnv) => string}
 */
function resultOf(args, cwd, env) {
  const { output } = spawnSync(process.execPath, args, {
    cwd,
    env,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    timeout: 600_000,
  })
  if (!output[3]) throw new Error(`the service in ${cwd} did not start:\n${output[1]}${output[2]}`)
  return output[3]
}

/** @param {Service} service */
function plain({ folder, env, file, args }) {
  const preload = fileURLToPath(new URL('starts-plain.cjs', import.meta.url))
  const real = withUrls(env, (server) => values[server] ?? refuse(`{${server}} needs --${server}.`))
  return Number(resultOf(['--require', preload, env.BUILD ?? file, ...args], folder, real))
}

const cpu = () => (process.cpuUsage().user + process.cpuUsage().system) / 1000

/** @type {(service: Service, starts: number) => Promise<Hosted>} */
async function hosted({ env, file, args }, starts) {
  const { invariant, run, scenario } = await import('seedbed')
  const { programs } = await import('seedbed/node')
  const uses = (/** @type {string} */ server) => Object.values(env).join().includes(`{${server}}`)
  const servers = {
    ...(uses('postgres') && { postgres: (await import('seedbed/postgres')).postgres() }),
    ...(uses('redis') && { redis: (await import('seedbed/redis')).redis() }),
  }
  const urls = { postgres: 'postgres://postgres@postgres:5432/postgres', redis: 'redis://redis:6379' }
  const app = { file, args, env: withUrls(env, (server) => urls[server]) }
  const seen = new WeakSet()
  let listened = 0
  /** @type {Parameters<typeof invariant<{ ports?: number[] }>>[1]} */
  const count =
    () =>
    ({ id, process }) => {
      if (id !== 'app' || !process?.ports?.length || seen.has(process)) return
      seen.add(process)
      listened++
    }
  /** Returns the CPU time of a run in which the service starts this often. @param {number} times */
  const measure = async (times) => {
    const made = scenario({
      name: 'starts',
      servers: programs({ app, ...servers }),
      duration: times * TIME_TO_START,
      checks: [invariant('listens', count)],
    })
    const faults = Array.from({ length: times - 1 }, (_, i) => ({
      fault: /** @type {const} */ ('crash'),
      node: 'app',
      at: (i + 1) * TIME_TO_START,
      restartAfter: 0,
    }))
    listened = 0
    const before = cpu()
    const { violations } = await run(made, { seed: 0, plan: { faults, operations: [] } })
    if (listened !== times || violations.length > 0)
      throw new Error(`it listened ${listened} of ${times} times. ${violations[0]?.message ?? ''}`)
    return cpu() - before
  }
  const result = { library: cpu(), first: await measure(1) }
  if (starts === 0) return result
  const once = await measure(1)
  const runs = Math.ceil(starts / STARTS_IN_RUN)
  const heaps = []
  let all = 0
  for (let i = 0; i < runs; i++) {
    all += await measure(STARTS_IN_RUN)
    if (![0, Math.ceil(runs / 2) - 1, runs - 1].includes(i)) continue
    // The statistics include freed buffers until the next collection.
    for (let round = 0; round < 2; round++) globalThis.gc?.()
    heaps.push(Math.round((process.memoryUsage().heapUsed + process.memoryUsage().external) / 2 ** 20))
  }
  return { ...result, restart: (all / runs - once) / (STARTS_IN_RUN - 1), heaps }
}

/** @param {string} text */
async function compare(text) {
  const { median } = await import('simple-statistics')
  const service = serviceOf(text)
  const rounds = Array.from({ length: Number(values.rounds) }, (_, round) => {
    const cache = mkdtempSync(path.join(tmpdir(), 'seedbed-starts-'))
    const env = { ...process.env, INIT_CWD: process.env.INIT_CWD ?? process.cwd(), SEEDBED_CACHE: cache }
    const inProcess = (/** @type {string} */ starts) =>
      /** @type {Hosted} */ (
        JSON.parse(
          resultOf(
            ['--expose-gc', fileURLToPath(import.meta.url), '--hosted', starts, text],
            service.folder,
            env,
          ),
        )
      )
    try {
      return {
        plain: plain(service),
        cold: inProcess('0'),
        warm: inProcess(round === 0 ? values.starts : '0'),
      }
    } finally {
      rmSync(cache, { recursive: true })
    }
  })
  const boot = median(rounds.map((one) => one.plain))
  const line = (/** @type {string} */ name, /** @type {number} */ ms) =>
    console.log(`  ${name.padEnd(34)}${ms.toFixed(0).padStart(6)} ms  ${(ms / boot).toFixed(2)}`)
  console.log(`${path.basename(service.folder)}: ${path.relative(service.folder, service.file)}`)
  line('plain Node', boot)
  line('first start, empty cache', median(rounds.map(({ cold }) => cold.first)))
  line('first start in a second process', median(rounds.map(({ warm }) => warm.first)))
  const { restart, heaps } = rounds[0].warm
  if (restart !== undefined) line('restart', restart)
  line('not included: Node and seedbed', median(rounds.map(({ warm }) => warm.library)))
  if (heaps !== undefined)
    console.log(
      `  memory after ${STARTS_IN_RUN}, half and all of ${values.starts} starts: ${heaps.join(', ')} MB`,
    )
}

if (positionals.length === 0) refuse('Name at least one service.')
if (!/^[1-9]\d*$/.test(values.rounds))
  refuse(`--rounds: found ${values.rounds}; expected an integer from 1 on.`)
if (!/^\d+$/.test(values.starts)) refuse(`--starts: found ${values.starts}; expected an integer from 0 on.`)
if (values.hosted === undefined) {
  console.log(`CPU time on Node ${process.versions.node}, median of ${values.rounds} rounds`)
  for (const text of positionals) await compare(text)
} else writeSync(3, JSON.stringify(await hosted(serviceOf(positionals[0]), Number(values.hosted))))
