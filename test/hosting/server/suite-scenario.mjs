// The scenario of test/server-suite.ts. It is JavaScript so that the command loads it quickly.
import { fileURLToPath } from 'node:url'
import { at, scenario } from 'seedbed'
import { client, programs } from 'seedbed/node'

/** The server is down between these times, ms. */
export const CRASH = 5100
// TCP gives up a connection attempt after about two minutes.
export const RESTART = 150_000

/** The times at which the client stores a key, ms: early, around the crash, and long after the restart. */
const PUTS = [100, ...Array.from({ length: 8 }, (_, i) => CRASH - 125 + 25 * i), 400_000]

const ask = client(
  async (/** @type {string | null} */ key) => {
    const reply = await fetch(`http://service/${key ?? ''}`, { method: key === null ? 'GET' : 'PUT' })
    return reply.json()
  },
  { timeout: 300_000 },
)

/**
 * Returns the service that stores keys in the server at `host`.
 *
 * @param {import('seedbed/server').Server<any>} server
 * @param {string} host
 * @param {object} options
 * @param {string} clientFile
 */
export function suiteService({ definition }, host, options, clientFile) {
  const defaults = Object.entries(definition.options).map(([name, one]) => [name, one.default])
  const all = { ...Object.fromEntries(defaults), ...options }
  return {
    file: fileURLToPath(new URL('../node/programs/suite-service.cjs', import.meta.url)),
    env: { ...definition.env?.(host, all), CLIENT: clientFile },
    files: definition.files?.(host, all) ?? {},
  }
}

/**
 * Returns a scenario in which a service stores keys in a server that crashes once, and reads them at the end. The service finds the server as with `--with`.
 *
 * @param {import('seedbed/server').Server<any>} server
 * @param {object} options
 * @param {string} clientFile
 * @param {import('seedbed').Check[]} checks
 */
export function suiteScenario(server, options, clientFile, checks = []) {
  const { definition } = server
  const host = definition.word ?? definition.name
  const service = suiteService(server, host, options, clientFile)
  const operations = [
    ...PUTS.map((time, i) => ({ at: time, input: `key-${i}` })),
    { at: 401_000, input: null },
  ]
  return scenario({
    name: 'suite',
    servers: programs({ service, [host]: server(options) }),
    clients: { count: 1, process: ask, workload: { draw: () => operations, probe: () => null } },
    faults: [at(CRASH).crash(host).until(RESTART)],
    duration: 410_000,
    defaultChecks: false,
    checks,
  })
}
