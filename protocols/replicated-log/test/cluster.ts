import {
  type Check,
  type Env,
  type Fault,
  linearizable,
  type Nemesis,
  type ProcessFactory,
  recovers,
  run,
  type RunResult,
  scenario,
  uniform,
} from 'seedbed'
import { kv as kvModel } from 'seedbed/check'
import { multiPaxos } from 'seedbed/protocols/multi-paxos'
import { raft } from 'seedbed/protocols/raft'
import { catchesUp, logClient, replicatedLogInvariants } from 'seedbed/protocols/replicated-log'
import { kv } from 'seedbed/protocols/state-machines'
import { withoutOperator } from '../../common/workloads.js'

export type Log = (options: object) => (env: Env) => any

/** Both logs, with `kv` unless the options name another state machine. */
export const LOGS = {
  raft: ((options) => raft({ stateMachine: kv, ...options })) as Log,
  multiPaxos: ((options) => multiPaxos({ stateMachine: kv, ...options })) as Log,
}

export const storeChecks: readonly Check[] = [
  ...replicatedLogInvariants,
  withoutOperator(linearizable(kvModel())),
  recovers({ within: 20_000 }),
  catchesUp({ within: 20_000 }),
]

interface Cluster {
  readonly server: (env: Env) => unknown
  readonly servers?: number
  readonly client?: unknown
  readonly clients?: number
  /** Each client sends a command in each interval, ms, from 400 ms to the end. */
  readonly every?: number
  readonly command?: (i: number, client: string) => unknown
  readonly faults?: Nemesis | readonly Fault[]
  readonly duration?: number
  readonly checks?: readonly Check[]
}

export const appendOrGet = (i: number, client: string): object =>
  i % 2 === 0 ? { f: 'append', key: 'x', value: `${client}.${i} ` } : { f: 'get', key: 'x' }

export function runCluster(parts: Cluster, seed = 1): Promise<RunResult> {
  const { servers = 3, every = 100, command = appendOrGet, duration = 3_000 } = parts
  const length = (duration - 400) / every
  const subject = scenario({
    name: 'stored-log',
    servers: { count: servers, process: parts.server as ProcessFactory, quorum: servers },
    clients: {
      count: parts.clients ?? 1,
      process: (parts.client ?? logClient({ retry: [80, 160], timeout: 1_000 })) as ProcessFactory,
      workload: {
        draw: ({ client }) =>
          Array.from({ length }, (_, i) => ({ at: 400 + i * every, input: command(i, client) })),
        probe: () => command(1, 'probe'),
      },
    },
    network: { latency: uniform(1, 5) },
    faults: parts.faults ?? [],
    duration,
    checks: parts.checks ?? storeChecks,
    defaultChecks: false,
  })
  return run(subject, { seed })
}
