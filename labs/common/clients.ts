import {
  at,
  constant,
  kvWorkload,
  linearizable,
  recovers,
  scenario,
  seconds,
  type Check,
  type ClientEnv,
  type Clients,
  type Operation,
  type ProcessFactory,
} from 'seedbed'
import { kv } from 'seedbed/check'
import type { Part, Property } from 'seedbed/lab'
import { mostComeBack, randomFaults, storm } from './faults'
import { electionsGoOn, replicationGoesOn } from './raft-progress'
import { electionRules, logRules } from './raft-rules'
import { PROMPT } from './talk'
import { countdown } from './values'

/** How the clients of a store talk to the servers of a lab. */
interface Dialect {
  /** The servers to ask. Default: all. */
  readonly servers?: readonly string[]
  /** Whether the store has only `get` and `append`. */
  readonly onlyAppends?: boolean
  /** Returns more fields of a request. */
  readonly fields?: (key: string) => object
}

/** Asks one server after the other until one answers with a result. A repeated command keeps its id. */
class Client {
  private server = 0
  private asked = 0

  constructor(
    private readonly env: ClientEnv,
    private readonly dialect: Dialect,
  ) {
    // Two servers that both answer are noticed only if clients begin with different ones.
    if (dialect.servers !== undefined) this.server = Number(env.id.slice(1))
  }

  async invoke(input: { f: string; key: string }): Promise<void> {
    const { servers = this.env.nodes('server'), onlyAppends, fields } = this.dialect
    const [client, serial] = [this.env.id, ++this.asked]
    const command = { ...input, ...fields?.(input.key), id: `${client}-${serial}`, client, serial }
    for (let attempt = 0; attempt < 40; attempt++, this.server++) {
      const to = servers[this.server % servers.length]
      // A server that works only when its timer runs out may need longer.
      const timeout = 300 * (1 + Math.floor(attempt / servers.length))
      const answer = await this.env.call<any>(to, command, { timeout }).catch(() => undefined)
      if ('result' in Object(answer))
        return this.env.ok(onlyAppends ? (input.f === 'get' && answer.result) || null : answer.result)
      await this.env.sleep(20)
    }
    // Even a server that has refused the command may have passed it on.
    this.env.info('no answer')
  }
}

/** Three clients of a key-value store with the keys k0 and k1. */
export function storeClients(dialect: Dialect = {}, operations = 15): Clients {
  const mix = dialect.onlyAppends ? { get: 1, append: 1, put: 0, cas: 0, delete: 0 } : { append: 3 }
  const workload = kvWorkload({ keys: 2, operations, mix })
  return {
    count: 3,
    process: (env: ClientEnv) => new Client(env, dialect),
    workload: { ...workload, probe: () => ({ f: 'get', key: 'k0' }) },
  }
}

/** Sends bursts of commands to all servers without waiting, so that the logs of two leaders get different lengths. */
export const bursts: Clients = {
  count: 1,
  process: (env: ClientEnv) => ({
    async invoke(size: number, operation: number) {
      const calls = Array.from({ length: size }, (_, i) => `c${operation}x${i}`).flatMap((client) => {
        const command = { id: `${client}-1`, client, serial: 1, f: 'put', key: 'k0', value: client }
        return env.nodes('server').map((to) => env.call(to, command, { timeout: 50 }))
      })
      await Promise.allSettled(calls)
      env.ok()
    },
  }),
  workload: {
    draw: ({ random, duration }) =>
      Array.from({ length: 12 }, (_, n) => ({
        at: ((n + random.next()) * duration) / 12,
        input: random.pick([1, 1, 2, 6]),
      })),
    probe: () => 1,
  },
}

/** The client c3 asks the server n3, once. */
export class Neighbour {
  constructor(protected readonly env: ClientEnv) {}

  async invoke(request: object): Promise<void> {
    try {
      this.env.ok(await this.env.call(this.env.id.replace('c', 'n'), request, { timeout: 500 }))
    } catch {
      this.env.info('no answer')
    }
  }
}

/** Judges the answers at the end of a run. */
export const atTheEnd = (
  name: string,
  judge: (history: readonly Operation[]) => string | undefined,
): Check => ({
  name,
  needsClients: true,
  monitor: () => ({
    end({ history }) {
      const message = judge(history)
      return message === undefined ? { verdict: 'pass' } : { verdict: 'fail', message }
    },
  }),
})

/** Storms on three, four and five servers of Raft, in which each message must keep the rules. */
export const raftStorms = (
  rule: string,
  checks: readonly Check[],
  seen = (server: ProcessFactory) => server,
): Part[] =>
  [
    { count: 3, seeds: 50 },
    { count: 4, seeds: 10 },
    { count: 5, seeds: 20 },
  ].map(({ count, seeds }) => ({
    rule,
    seeds,
    publicSeeds: true,
    test: (server) =>
      storm({
        servers: { count, quorum: Math.floor(count / 2) + 1, process: seen(server) },
        clients: storeClients({}, 30),
        duration: seconds(4),
        checks: [electionRules, logRules, ...checks, recovers({ within: seconds(30) })],
      }),
  }))

const LINEARIZABLE =
  'Linearizability: each command takes effect once, between its request and its answer (§8).'

/** The last property of the labs with a store. */
export const oneStore = (...more: readonly Part[]): Property => ({
  name: 'clients see one store',
  points: 20,
  rule: LINEARIZABLE,
  test: [
    ...more,
    ...electionsGoOn,
    replicationGoesOn,
    ...raftStorms(`${LINEARIZABLE} Each message keeps the rules of Figure 2.`, [linearizable(kv())]),
    {
      seeds: 25,
      requires: 'a client that was answered',
      test: (server) =>
        scenario({
          name: 'store',
          servers: { count: 5, quorum: 3, process: server },
          clients: storeClients(),
          faults: randomFaults,
          faultModel: mostComeBack,
          duration: seconds(4),
          checks: [linearizable(kv()), recovers({ within: seconds(30) })],
        }),
    },
  ],
})

/** The time between two requests to n1, ms. It is enough for a restart and an answer. */
const INTERVAL = PROMPT + 50

/**
 * Sends requests to n1, and restarts it again and again. After the faults, the client only reads.
 *
 * @param restartsBefore - returns whether n1 restarts before the request with this number. Default: before each one
 */
export const manyRestarts = (
  count: number,
  request: (n: number) => object,
  check: Check,
  restartsBefore = (_n: number) => true,
): Part => ({
  rule: 'A server may restart any number of times. No id repeats, and nothing that it has confirmed is lost.',
  seeds: 1,
  publicSeeds: true,
  test: (process) =>
    scenario({
      name: 'many-restarts',
      servers: { count: 3, process, quorum: 3 },
      clients: {
        count: 1,
        process: Neighbour,
        workload: {
          draw: () => Array.from({ length: count }, (_, n) => ({ at: INTERVAL * n + 20, input: request(n) })),
          probe: () => ({ f: 'read' }),
        },
      },
      network: { latency: constant(1) },
      faults: countdown(count - 1)
        .filter(restartsBefore)
        .map((n) => at(INTERVAL * n).crash('n1', { restartAfter: 10 })),
      duration: INTERVAL * count,
      schedules: false,
      checks: [check],
      defaultChecks: false,
    }),
})
