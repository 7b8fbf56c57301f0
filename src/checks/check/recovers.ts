import type { Operation } from '../history/index.js'
import { invalidValue, truncate } from '../../engine/input/index.js'
import {
  PASS,
  type Check,
  type CheckResult,
  type Recovery,
  type RecoveryRequest,
  type NodeView,
} from './check.js'
import { describeCall } from './model.js'
import { formatHistoryValue } from './values.js'

/** Options of `recovers`. @public */
export interface RecoversOptions {
  /** The time limit for recovery, ms of virtual time, counted from the end of the faults and their effects. */
  readonly within: number
  /** Whether some seeds add a steady load of requests after the faults. Default: true. */
  readonly load?: boolean
}

/**
 * Checks liveness in two phases, like TigerBeetle's simulator. In the first phase, faults are injected and only safety is checked. In the
 * second phase, a quorum of servers recovers, all other servers are partitioned, and every client must complete an operation within the time
 * limit. In some seeds the clients keep sending, and then about as many of their requests must succeed as in a run without faults.
 *
 * @example
 * ```ts
 * import { recovers } from 'seedbed/check'
 * recovers({ within: 5_000 }).fairPhase // => 5000
 * ```
 * @public
 */
export function recovers(options: RecoversOptions): Check {
  const { within, load = true } = { ...options }
  if (!(typeof within === 'number' && within > 0 && within < Infinity))
    throw invalidValue(
      'recovers.within',
      'a positive number of milliseconds',
      within,
      'For example: recovers({ within: seconds(5) }).',
    )
  if (typeof load !== 'boolean') throw invalidValue('recovers.load', 'true or false', load)
  return { ...createRecoveryCheck(within, ''), ...(!load && { forbidsLoad: true }) }
}

/**
 * Creates the liveness check `recovers`: every client must complete an operation at most `within` ms after the faults.
 *
 * @param remark - a suffix for the violation message
 */
export function createRecoveryCheck(within: number, remark: string): Check {
  return {
    name: 'recovers',
    fairPhase: within,
    recoversWithin: within,
    monitor: ({ nodes }) => ({
      // The check need not extend the recovery phase, because the simulator already waits for the clients' responses.
      waits: () => false,
      end({ recovery }): CheckResult {
        if (recovery === undefined)
          return { verdict: 'undecided', reason: 'recovery: the run had no recovery phase' }
        const { core, requests, effectsEnd: from = recovery.from, isExcluded } = recovery
        if (isExcluded) return PASS
        if (core.length === 0)
          return {
            verdict: 'undecided',
            reason: `recovery: no quorum of servers was left to recover${describeLostServers(nodes)}`,
          }
        if (requests.length === 0)
          return { verdict: 'undecided', reason: 'recovery: there is no client to send a request' }
        const waiting = requests.filter(({ answered }) => answered === undefined || answered > from + within)
        if (waiting.length === 0) return PASS
        const silent = nodes.flatMap((node) =>
          listUnresponsivePeers(node).map((to) => `from ${node.id} to ${to}`),
        )
        return {
          verdict: 'fail',
          get message() {
            return describeFailedRecovery(recovery, waiting, within, silent) + remark
          },
          details: recovery,
        }
      },
    }),
  }
}

/** Describes the servers that are down, as the end of a message. */
function describeLostServers(nodes: readonly NodeView[]): string {
  const down = nodes.filter(({ role, up }) => role === 'server' && !up).map(({ id }) => id)
  return down.length === 0 ? '' : `: ${joinNames(down)} ${down.length === 1 ? 'is' : 'are'} down for good`
}

/** The maximum number of stuck clients whose last request a failure message describes. */
const MAX_DESCRIBED_CLIENTS = 3

/** Describes a failed recovery: stopped servers, leaders, and pending client operations. `silent` names the endpoints of each unresponsive connection. */
function describeFailedRecovery(
  recovery: Recovery,
  waiting: readonly RecoveryRequest[],
  within: number,
  silent: readonly string[],
): string {
  const { core, servers = [], faultsEnded: from = recovery.from } = recovery
  const stopped = servers.filter(({ up, inCore }) => inCore && !up)
  const running = core.filter((id) => !stopped.some((server) => server.id === id))
  const leaders = servers.filter(({ leads, inCore }) => leads && inCore).map(({ id }) => id)
  const able =
    running.length === 1
      ? 'was up'
      : silent.length > 0
        ? 'could open new connections'
        : 'could talk to each other'
  const clients = joinNames(waiting.map(({ client }) => client))
  const refused = waiting.every(
    ({ operation }) => operation?.output !== undefined && operation.outcome !== undefined,
  )
  const removed = servers.filter(({ isRemoved }) => isRemoved).map(({ id }) => id)
  const when =
    removed.length > 0
      ? `as long as ${joinNames(removed)} was away, for ${within} ms after`
      : `within ${within} ms after the faults had ended at`
  return [
    `${clients} ${refused ? 'got nothing but errors' : 'had no successful operation'} ${when} ${from} ms` +
      (running.length === 0 ? '' : `, though ${joinNames(running)} ${able}`),
    ...(silent.length === 0
      ? []
      : [
          `${silent.length === 1 ? 'A connection' : `${silent.length} connections`} ${joinNames([...new Set(silent)])} had permanently stopped delivering data, and ${silent.length === 1 ? 'was' : 'were'} still open`,
        ]),
    ...(recovery.stuckCommand === undefined ? [] : [recovery.stuckCommand]),
    ...stopped.map(({ id, stopped, since }) => `${id} had stopped at ${since} ms: ${stopped}`),
    ...(leaders.length === 0 ? [] : [`${joinNames(leaders)} led`]),
    ...waiting.slice(0, MAX_DESCRIBED_CLIENTS).map(describeRequest),
    ...describeUncompletedInvoke(waiting),
    ...describeDisconnectedServers(recovery),
  ].join('. ')
}

function describeUncompletedInvoke(waiting: readonly RecoveryRequest[]): string[] {
  const { client, returned } = waiting.find((request) => request.returned !== undefined) ?? {}
  if (returned === undefined) return []
  return [
    `The method invoke of ${client}${returned.place === undefined ? '' : ` (${returned.place})`} returned without a call of env.ok, env.fail or env.info. Only these calls end an operation: the result of invoke is ignored`,
  ]
}

/** Returns a hint for the failure message: servers outside the quorum stay disconnected on purpose, unless `servers.quorum` is raised. */
function describeDisconnectedServers({ core, servers = [] }: Recovery): string[] {
  const outside = servers.filter(({ up, inCore }) => up && !inCore).map(({ id }) => id)
  if (outside.length === 0) return []
  const them = outside.length === 1 ? 'it' : 'them'
  return [
    `${joinNames(outside)} stayed disconnected on purpose: ${core.length} of ${servers.length} servers must make progress without ${them}. If all are needed, set \`servers.quorum: ${servers.length}\``,
  ]
}

function describeRequest(request: RecoveryRequest): string {
  const { client, answered, operation, attempts = 1, contacted, error } = request
  if (answered !== undefined) return `${client} received a response at ${answered} ms, after the time limit`
  if (operation === undefined) return `${client} invoked no operation at all`
  const { input, invoked, outcome, output } = operation as Operation<unknown, unknown>
  const what =
    input === null || input === undefined ? '' : ` for ${truncate(describeCall(input, undefined), 80)}`
  const asked = `${client} asked${attempts === 1 ? '' : ` ${attempts} times, the last time`}${what} at ${Number(invoked.toFixed(3))} ms`
  const contact = contacted === undefined ? '' : `, and last sent a message to ${contacted}`
  const format = (value: unknown): string => truncate(formatHistoryValue(value), 80)
  const reason = output === undefined ? '' : ` with ${format(output)}`
  const earlier =
    output === undefined && error !== undefined ? `; an earlier request ended with ${format(error)}` : ''
  return asked + contact + (outcome === undefined ? '' : `; that ended as "${outcome}"${reason}`) + earlier
}

/** Joins names: `a`, `a and b`, `a, b and c`. */
function joinNames(names: readonly string[]): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`
}

/** The part of a simulated Node.js program that tracks its open connections. */
interface ProgramWithConnections {
  readonly census?: { silentPeers(): readonly string[] }
}

/** Returns the peers to which a server has an open connection that will never respond again. */
const listUnresponsivePeers = ({ role, process }: NodeView): readonly string[] =>
  (role === 'server' && (process as ProgramWithConnections | null)?.census?.silentPeers()) || []
