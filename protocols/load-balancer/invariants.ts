import {
  type Check,
  type CheckResult,
  type MessageView,
  type NodeId,
  type NodeView,
  sometimes,
  type Sometimes,
} from 'seedbed'
import type { BalancedEndNote, BalancedNote } from './balancer.js'
import { type OutlierNote, type OutlierOptions, outlierSettings } from './outlier-detector.js'
import {
  balancersAgree,
  BY_KEY,
  clientsStay,
  keysAreSpread,
  loadsAreBounded,
  neverTheBusiest,
  roundRobinIsEven,
  setOf,
  slowStartEnds,
  slowStartHasAFloor,
  weightsAreKept,
} from './share-invariants.js'
import {
  failingHostsAreSpared,
  deadHostsGetNothing,
  idleHostsGetRequests,
  requestsFollowTheList,
  retriesReachOtherHosts,
} from './host-invariants.js'
import { PASS } from 'seedbed/check'
import type { ServiceRequest } from 'seedbed/protocols/service'
import { AnsweredCalls } from '../common/answers.js'
import { checkList, conformance, guarantee } from '../common/kinds.js'
import { byOptionsOfServers } from '../common/options-of-servers.js'
import { perIncarnation } from '../common/per-incarnation.js'
import { CLOCK_GRAIN, nodeOf } from '../common/nodes.js'
import { attributed } from '../common/late-findings.js'

/** Checks that the number of ejected hosts, including the last one, stays within the limit. @internal */
export function ejectionsAreLimited(options: OutlierOptions): Check {
  const { maxEjected, alwaysEjectOne } = outlierSettings(options)
  return conformance(
    perIncarnation(
      'ejections-are-limited',
      ['outlier'],
      () => null,
      (note: OutlierNote) => {
        if (note.event !== 'ejected') return undefined
        const { ejected, hosts } = note
        if (ejected / hosts <= maxEjected || (alwaysEjectOne && ejected === 1)) return undefined
        return `${ejected} of ${hosts} hosts were ejected; at most ${(maxEjected * 100).toFixed(0)} % may be`
      },
    ),
  )
}

interface Ejections {
  times: number
  since: number
  out: boolean
}

/**
 * Checks that the n-th ejection in a row lasts n times the base time. Each sweep that finds the host not ejected reduces n by
 * one.
 * @internal
 */
export function ejectionsGrow(options: OutlierOptions): Check {
  const { baseEjection, maxEjection, interval } = outlierSettings(options)
  return conformance(
    perIncarnation(
      'ejections-grow',
      ['outlier'],
      () => new Map<string, Ejections>(),
      (note: OutlierNote, hosts) => {
        const { host, at } = note
        const known = hosts.get(host)
        if (note.event === 'left') hosts.delete(host)
        if (note.event === 'ejected') {
          const sweeps = known === undefined ? 0 : Math.floor((at - known.since + CLOCK_GRAIN) / interval)
          hosts.set(host, { times: Math.max(0, (known?.times ?? 0) - sweeps) + 1, since: at, out: true })
        }
        if (note.event !== 'returned' || known === undefined) return undefined
        hosts.set(host, { times: known.times, since: at, out: false })
        const due = Math.min(baseEjection * known.times, Math.max(baseEjection, maxEjection))
        const was = at - known.since
        if (was >= due - CLOCK_GRAIN && was <= due + interval + CLOCK_GRAIN) return undefined
        return `${host} was ejected for ${was.toFixed(0)} ms, for the ${known.times}. time in a row; expected are ${due} ms, and up to ${interval} ms more until the next sweep`
      },
    ),
  )
}

/**
 * Returns whether a result counts as a failure of the host. A rejection by the service itself does not, nor does a cancelled
 * call.
 */
const isFailure = ({ code }: BalancedEndNote): boolean =>
  code !== 'ok' && code !== 'failed' && code !== 'cancelled'

/** Checks that a host is ejected for failures in a row only after enough of them. @internal */
export function ejectedForCause(options: OutlierOptions): Check {
  const { consecutiveFailures } = outlierSettings(options)
  return conformance(
    perIncarnation(
      'ejected-for-cause',
      ['balanced-ended', 'outlier'],
      () => new Map<string, number>(),
      (note: BalancedEndNote | OutlierNote, failures, kind) => {
        const inARow = failures.get(note.host) ?? 0
        if (kind === 'balanced-ended') {
          const ended = note as BalancedEndNote
          if (ended.code !== 'cancelled') failures.set(note.host, isFailure(ended) ? inARow + 1 : 0)
          return undefined
        }
        const { event, cause } = note as OutlierNote & { cause?: string }
        if (event !== 'ejected' || cause !== 'consecutive-failures' || inARow >= consecutiveFailures)
          return undefined
        return `${note.host} was ejected after ${inARow} failures in a row; ${consecutiveFailures} are required`
      },
    ),
  )
}

interface Watched {
  /** The number of failures in a row of each host that is not ejected. */
  readonly failures: Map<string, number>
  readonly out: Set<string>
  members: ReadonlySet<string>
}

/**
 * Checks that a host with too many failures in a row gets no more requests, unless too many others are ejected. A host that fails
 * fast looks idle, and would get most requests.
 * @internal
 */
export function failingHostsAreEjected(options: OutlierOptions): Check {
  const { consecutiveFailures, maxEjected, alwaysEjectOne } = outlierSettings(options)
  const mayEject = ({ out, members }: Watched): boolean =>
    (alwaysEjectOne && out.size === 0) || (out.size + 1) / members.size <= maxEjected
  return conformance(
    perIncarnation(
      'failing-hosts-are-ejected',
      ['balanced', 'balanced-ended', 'outlier'],
      (): Watched => ({ failures: new Map(), out: new Set(), members: new Set() }),
      (note: BalancedNote | BalancedEndNote | OutlierNote, watched, kind) => {
        const { failures, out } = watched
        if (kind === 'balanced') {
          const due = [...failures].find(([, count]) => count >= consecutiveFailures)
          watched.members = new Set((note as BalancedNote).members.map(({ id }) => id))
          if (due === undefined) return undefined
          return `${due[0]} has failed ${due[1]} times in a row, but is not ejected`
        }
        const ended = note as BalancedEndNote
        const { host } = ended
        if (kind === 'outlier') {
          failures.delete(host)
          if ((note as OutlierNote).event === 'ejected') out.add(host)
          else out.delete(host)
        } else if (watched.members.has(host) && ended.code !== 'cancelled') {
          const count = isFailure(ended) ? (failures.get(host) ?? 0) + 1 : 0
          // If no more hosts may be ejected, the count starts again.
          failures.set(
            host,
            out.has(host) || (count >= consecutiveFailures && !mayEject(watched)) ? 0 : count,
          )
        }
        return undefined
      },
    ),
  )
}

/** With fewer requests, the check is undecided. */
const LEAST_REQUESTS = 200

/**
 * Checks that at least this share of the calls between nodes, from 0 to 1, gets a successful answer in time. Each attempt of a retry
 * counts.
 * @internal
 */
export function mostAreAnswered(share: number): Check {
  return {
    name: 'most-are-answered',
    kind: 'guarantee',
    monitor(run) {
      const calls = new AnsweredCalls(run)
      return {
        kinds: calls.kinds,
        noted: calls.noted,
        sent: calls.sent,
        received: calls.received,
        end() {
          const { ended, good } = calls
          if (ended < LEAST_REQUESTS)
            return {
              verdict: 'undecided',
              reason: `most-are-answered needs ${LEAST_REQUESTS} calls between nodes, and there were ${ended}`,
            }
          if (good / ended >= share) return PASS
          return { verdict: 'fail', message: `${good} of ${ended} calls were answered in time` }
        },
      }
    },
  }
}

/** Checks that each request gets a host if there is one, and none that is ejected or not on the list. @internal */
export const hostsServe: Check = guarantee(
  perIncarnation(
    'hosts-serve',
    ['balanced'],
    () => null,
    ({ host, hosts, picker }: BalancedNote) => {
      if (host === undefined)
        return hosts.length > 0
          ? `${picker} found no host for a request, although ${hosts.length} were there`
          : undefined
      return hosts.some(({ id }) => id === host)
        ? undefined
        : `${picker} chose ${host}, which may get no requests: it is ejected, or no longer on the list`
    },
  ),
)

/** Checks that only healthy hosts get requests, or all hosts when the share of healthy ones is below the threshold. @internal */
export function panicUsesAll({ panicThreshold = 0.5 }: { panicThreshold?: number } = {}): Check {
  return conformance(
    perIncarnation(
      'panic-uses-all',
      ['balanced'],
      () => null,
      ({ hosts, members }: BalancedNote) => {
        const healthy = members.filter((member) => member.healthy)
        const panic = healthy.length / members.length < panicThreshold
        if (setOf(hosts) === setOf(panic ? members : healthy)) return undefined
        return `${healthy.length} of ${members.length} hosts were healthy, and requests went to ${hosts.length}: ${
          panic ? 'all must share the load' : 'only the healthy may have any'
        }`
      },
    ),
  )
}

/**
 * The number of requests after which a new host must have had one. With six hosts, a random choice misses the same host 100 times
 * in a row once in 80 million cases.
 */
const MOST_SKIPS = 100

/** Checks that a new host soon gets its first request. Pickers that hash are exempt. @internal */
export const newHostsGetRequests: Check = conformance(
  perIncarnation(
    'new-hosts-get-requests',
    ['balanced'],
    () => new Map<string, number>(),
    ({ host, hosts, key, picker }: BalancedNote, passedBy) => {
      if (BY_KEY.has(picker)) return undefined
      for (const id of passedBy.keys()) if (!hosts.some((one) => one.id === id)) passedBy.delete(id)
      for (const { id } of hosts) passedBy.set(id, id === host ? -Infinity : (passedBy.get(id) ?? 0) + 1)
      const starving = [...passedBy].find(([, requests]) => requests > MOST_SKIPS)
      return (
        starving &&
        `${starving[0]} got none of the last ${starving[1]} requests, the last of which was for ${key}`
      )
    },
  ),
)

/** How long a request may count as active after its end, and how long a paused process may need to catch up, ms. */
const SLACK = 1_000

interface OpenRequest {
  readonly to: NodeId
  /** The time at which its caller stops waiting, ms. */
  readonly ends: number
}

/** The state of a balancer, from its messages. */
interface Balancing {
  readonly incarnation: number
  readonly open: Map<number, OpenRequest>
  /** The chosen hosts whose requests have not been sent yet. A slow node sends them later. */
  readonly chosen: NodeId[]
  lastEvent: number
  /** The time since which it has handled events without a pause, ms. */
  awakeSince: number
}

/**
 * Checks that the notes of balancers match their messages. A request goes to the host that was chosen for it. A request that has
 * ended, by an answer or a timeout, no longer counts as active: otherwise the host seems busy for ever and gets no more requests.
 * Nodes that never emit the note `balanced` are judged by other checks, which read only messages.
 * @internal
 */
export const notesMatchMessages: Check = {
  name: 'notes-match-messages',
  kind: 'conformance',
  monitor(run) {
    const { nodes } = run
    const now = (): number => run.now()
    const servers = new Set(nodes.filter(({ role }) => role === 'server').map(({ id }) => id))
    const known = new Map<NodeId, Balancing>()
    /** The nodes that have emitted notes. */
    const noting = new Set<NodeId>()
    /** The first request of each node without notes. */
    const unexplained = new Map<NodeId, string>()
    const of = (id: NodeId): Balancing => {
      const { incarnation } = nodeOf(nodes, id)
      let state = known.get(id)
      if (state?.incarnation !== incarnation) {
        state = { incarnation, open: new Map(), chosen: [], lastEvent: now(), awakeSince: now() }
        known.set(id, state)
      }
      return state
    }
    return {
      kinds: ['balanced'],
      sent({ from, to, kind, call, body }: MessageView<ServiceRequest>) {
        if (kind !== 'request' || !servers.has(from)) return undefined
        const state = of(from)
        const { chosen } = state
        const place = chosen.indexOf(to)
        const [expected] = chosen.splice(Math.max(place, 0), 1)
        state.open.set(call!, { to, ends: now() + (body.remaining ?? Infinity) })
        if (place >= 0) return undefined
        const wrong = `${from} sent a request to ${to}, but had chosen ${expected ?? 'no host'} for it`
        if (noting.has(from)) return wrong
        if (!unexplained.has(from)) unexplained.set(from, attributed(run, wrong))
        return undefined
      },
      received({ to, kind, call }: MessageView) {
        if (kind === 'reply') known.get(to)?.open.delete(call!)
        return undefined
      },
      changed({ id }: NodeView) {
        const state = known.get(id)
        if (state === undefined) return undefined
        if (now() - state.lastEvent > SLACK / 4) state.awakeSince = now()
        state.lastEvent = now()
        return undefined
      },
      noted({ id }: NodeView, _kind, { host, hosts }: BalancedNote) {
        noting.add(id)
        const state = of(id)
        const { open, awakeSince, lastEvent } = state
        const unsent = [...state.chosen]
        if (host !== undefined) state.chosen.push(host)
        if (now() - awakeSince < SLACK || now() - lastEvent > SLACK / 4) return undefined
        for (const [call, { ends }] of open) if (ends + SLACK < now()) open.delete(call)
        const underWay = [...[...open.values()].map(({ to }) => to), ...unsent]
        const wrong = hosts.find(({ id: one, active }) => active > underWay.filter((to) => to === one).length)
        return (
          wrong &&
          `${id} counts ${wrong.active} active requests to ${wrong.id}, but only ${underWay.filter((to) => to === wrong.id).length} that can still be open`
        )
      },
      end(): CheckResult {
        for (const [id, message] of unexplained) if (noting.has(id)) return { verdict: 'fail', message }
        return PASS
      },
    }
  },
}

export { failingHostsAreSpared, idleHostsGetRequests, requestsFollowTheList, retriesReachOtherHosts }
export { balancersAgree, clientsStay, keysAreSpread, loadsAreBounded }
export { neverTheBusiest, roundRobinIsEven, slowStartEnds, slowStartHasAFloor, weightsAreKept }

/** The checks of balancers and pickers. The checks of one picker ignore the others. @public */
export const balancerInvariants: readonly Check[] = checkList([
  notesMatchMessages,
  requestsFollowTheList,
  deadHostsGetNothing,
  hostsServe,
  newHostsGetRequests,
  roundRobinIsEven,
  weightsAreKept,
  neverTheBusiest,
  slowStartHasAFloor,
  balancersAgree,
  keysAreSpread,
  loadsAreBounded,
  clientsStay,
])

/** The checks of outlier detection and panic mode. @public */
export const outlierInvariants = (
  outliers: OutlierOptions,
  panic: { readonly panicThreshold?: number } = {},
): readonly Check[] =>
  checkList(
    byOptionsOfServers({ outliers, panicThreshold: panic.panicThreshold ?? 0.5 }, (options) => [
      panicUsesAll(options),
      ejectionsAreLimited(options.outliers),
      ejectionsGrow(options.outliers),
      ejectedForCause(options.outliers),
      failingHostsAreEjected(options.outliers),
      failingHostsAreSpared(options.outliers),
    ]),
  )

/** States that a campaign must reach. @internal */
export const balancerSometimes: readonly Sometimes[] = [
  sometimes('a host that joins later', () => {
    const first = new Map<string, number>()
    return {
      kinds: ['balanced'],
      noted({ id, incarnation }, _kind, { members }: BalancedNote) {
        const key = `${id}/${incarnation}`
        if (!first.has(key)) first.set(key, members.length)
        return members.length > first.get(key)!
      },
    }
  }),
  sometimes('a host that is ejected', () => ({
    kinds: ['outlier'],
    noted: (_node, _kind, { event }: OutlierNote) => event === 'ejected',
  })),
  sometimes('a host that is ejected again soon after its return', () => {
    const returned = new Map<string, number>()
    return {
      kinds: ['outlier'],
      noted({ id, incarnation }, _kind, { event, host, at }: OutlierNote) {
        const known = `${id}/${incarnation}/${host}`
        if (event === 'returned') returned.set(known, at)
        return event === 'ejected' && at - (returned.get(known) ?? -Infinity) < 500
      },
    }
  }),
]

/** Reached when too few hosts are healthy, and ejected ones get requests. @internal */
export const panicMode = sometimes('requests to ejected hosts, in panic mode', () => ({
  kinds: ['balanced'],
  noted: (_node, _kind, { hosts, members }: BalancedNote) =>
    hosts.some(({ id }) => members.some((member) => member.id === id && !member.healthy)),
}))
