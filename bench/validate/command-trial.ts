import { run, scenario, type Operation, type ProcessFactory, type TraceEvent } from 'seedbed'
import type { Latency } from 'seedbed/network'
import { multiPaxos } from 'seedbed/protocols/multi-paxos'
import { raft, type RaftOptions } from 'seedbed/protocols/raft'
import { logClient } from 'seedbed/protocols/replicated-log'
import { kv } from 'seedbed/protocols/state-machines'
import { zab } from 'seedbed/protocols/zab'

export type Protocol = 'Raft' | 'Multi-Paxos' | 'ZAB'

/** A log in steady state: one leader, no faults, and one client that sends the next request after each answer. Times in ms. */
export interface CommandTrial {
  readonly protocol: Protocol
  readonly servers: number
  readonly latency: Latency
  /** The time of a disk write. Default: none. */
  readonly flush?: Latency
  /** The interval of heartbeats. Default: so long that none occurs. */
  readonly heartbeat?: number
  readonly raft?: Partial<RaftOptions>
  /** The number of measured commands. With 0, the messages during `idle` are measured. */
  readonly commands: number
  /** The length of a phase without requests. */
  readonly idle?: number
}

/** The measurements. */
export interface Costs {
  /** The number of messages between servers during the commands, or during the phase without requests. */
  readonly messages: number
  /** The time from the arrival of each command at the leader until its answer. */
  readonly commit: readonly number[]
  /**
   * The time from the arrival of each command at the leader until a follower receives the commit, if there is a separate message
   * for it.
   */
  readonly told: readonly number[]
  /** The time from the client's request to its answer, for each command. */
  readonly client: readonly number[]
}

const NEVER = 1e6

/** Measures one run from its trace. */
export async function measure(trial: CommandTrial, seed: number): Promise<Costs> {
  const { protocol, heartbeat = NEVER, ...rest } = trial
  const times = { heartbeat, electionTimeout: [4 * heartbeat, 6 * heartbeat] } as const
  const processes: Readonly<Record<Protocol, () => ProcessFactory>> = {
    Raft: () => raft({ stateMachine: kv, ...times, ...trial.raft }),
    'Multi-Paxos': () => multiPaxos({ stateMachine: kv, ...times }),
    // Pings come every half tick. With this tick none comes at the start of the commands.
    ZAB: () => zab({ stateMachine: kv, tickTime: 3 * heartbeat }),
  }
  // By this time a leader is elected and known to all servers.
  const begin = 20 * heartbeat
  const { trace, counted } = await steadyState({ ...rest, process: processes[protocol](), begin }, seed)
  const from = counted[0]?.invoked ?? begin + 1_000
  const until = counted.at(-1)?.completed ?? from + (trial.idle ?? 0)
  const seen = trace.filter(({ at }) => at >= from && at < until)
  return {
    messages: seen.filter(({ kind, node, peer }) => kind === 'send' && isServer(node) && isServer(peer))
      .length,
    ...commitTimes(seen),
    client: counted.map(({ invoked, completed }) => completed! - invoked),
  }
}

/** Settings for any store in steady state. */
export interface SteadyState extends Pick<
  CommandTrial,
  'servers' | 'latency' | 'flush' | 'commands' | 'idle'
> {
  readonly process: ProcessFactory
  /** Default: a client of replicated logs. */
  readonly client?: ProcessFactory
  /** The input of the n-th request. Default: a put. */
  readonly input?: (n: number) => unknown
  /** The time of the first request, ms. */
  readonly begin: number
}

/** Options of clients that never repeat a request or give up. */
export const patient = { retry: [NEVER, NEVER], timeout: 2 * NEVER } as const

/**
 * Runs a store in steady state. Returns the trace, the first command, by which the client finds the leader, and the commands
 * after it, which are measured.
 */
export async function steadyState(
  trial: SteadyState,
  seed: number,
): Promise<{
  readonly trace: readonly TraceEvent[]
  readonly first: Operation
  readonly counted: readonly Operation[]
}> {
  const { servers, process, client = logClient(patient), latency, flush, commands, idle = 0, begin } = trial
  const { input = (n) => ({ f: 'put', key: 'x', value: String(n) }) } = trial
  const steady = scenario({
    name: 'steady-state',
    summary: 'one client, no faults',
    parameters: {},
    build: () => ({
      servers: { count: servers, process },
      clients: {
        count: 1,
        process: client,
        workload: {
          draw: () => Array.from({ length: commands + 1 }, (_, i) => ({ at: begin, input: input(i) })),
          probe: () => (trial.input === undefined ? { f: 'get', key: 'x' } : input(commands + 1)),
        },
      },
      network: { latency },
      ...(flush && { disk: { flush } }),
      duration: begin + idle + (commands + 1) * 1_000,
      checks: [],
    }),
  })
  const { trace, history } = await run(steady, { seed, trace: true })
  return { trace: [...trace!], first: history[0], counted: history.slice(1, commands + 1) }
}

const isServer = (node: string | undefined): boolean => node?.startsWith('n') === true

/** Returns the time from each request until its answer, and until another server learns of the commit, ms. */
export function commitTimes(seen: readonly TraceEvent[]): Pick<Costs, 'commit' | 'told'> {
  const commit: number[] = []
  const told: number[] = []
  let asked = NaN
  for (const { kind, at, node, peer, payload } of seen) {
    if (kind === 'deliver' && isServer(node) && !isServer(peer)) asked = at
    if (kind === 'send' && isServer(node) && !isServer(peer)) commit.push(at - asked)
    if (kind === 'deliver' && (payload as { type?: string }).type === 'commit') told.push(at - asked)
  }
  return { commit, told }
}
