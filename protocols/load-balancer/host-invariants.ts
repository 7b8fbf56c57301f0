import type { Check, CheckResult, MessageView, NodeId, RunView } from 'seedbed'
import { PASS } from 'seedbed/check'
import type { Result, ServiceRequest } from 'seedbed/protocols/service'
import type { ServiceCancel } from '../service/context.js'
import { type HereIAm, ANNOUNCE_EVERY, SILENCE } from './front-end.js'
import { type OutlierOptions, outlierSettings } from './outlier-detector.js'
import { CLOCK_GRAIN, nodeOf } from '../common/nodes.js'
import { attributed } from '../common/late-findings.js'

/** By host: the time of its last announcement, by the clock of the front end, ms. */
type Announcements = Map<NodeId, number>

/** Returns a function that finds the announcements that a running front end has received since its start. */
function announcementsIn({ nodes }: RunView) {
  const known = new Map<string, Announcements>()
  return {
    of: (id: NodeId) => known.get(`${id}/${nodeOf(nodes, id).incarnation}`),
    clockOf: (id: NodeId) => nodeOf(nodes, id).monotonic!(),
    record: ({ from, to, kind, body }: MessageView<HereIAm>): undefined => {
      if (kind !== 'message' || body.type !== 'here-i-am') return undefined
      const key = `${to}/${nodeOf(nodes, to).incarnation}`
      known.set(key, (known.get(key) ?? new Map<NodeId, number>()).set(from, nodeOf(nodes, to).monotonic!()))
      return undefined
    },
  }
}

/**
 * The number of requests after which a new host must have had one, even if its keys are rare. With 50 popular keys and six hosts, a
 * host that gets none of them misses so many requests in a row once in a million cases.
 */
const MOST_SKIPS = 200

/** Returns a function that counts a request, and finds a present host that has got none of more than `most` requests. */
function hostsWithout(most: number) {
  /** By announcements of a front end: the number of requests that each host without any has missed. */
  const missed = new WeakMap<Announcements, Map<NodeId, number>>()
  return (hosts: Announcements, to: NodeId, now: number): NodeId | undefined => {
    const counts = missed.get(hosts) ?? new Map<NodeId, number>()
    missed.set(hosts, counts.set(to, -Infinity))
    for (const [host, at] of hosts) counts.set(host, now - at < SILENCE ? (counts.get(host) ?? 0) + 1 : 0)
    return [...hosts.keys()].find((host) => counts.get(host)! > most)
  }
}

/**
 * Checks that a front end without open requests may choose any host: each one must get some of these requests. Do not use it with
 * pickers that choose by key or latency, or if hosts are ejected.
 * @internal
 */
export const idleHostsGetRequests: Check = {
  name: 'idle-hosts-get-requests',
  kind: 'conformance',
  monitor(run) {
    const announcements = announcementsIn(run)
    const starving = hostsWithout(MOST_SKIPS / 2)
    /** The ends of the open requests of each front end, by call. */
    const open = new Map<NodeId, Map<number, number>>()
    return {
      received(message: MessageView<HereIAm>) {
        announcements.record(message)
        if (message.kind === 'reply') open.get(message.to)?.delete(message.call!)
      },
      sent({ from, to, kind, call, body }: MessageView<ServiceRequest>) {
        const hosts = kind === 'request' ? announcements.of(from) : undefined
        if (hosts === undefined) return undefined
        const calls = open.get(from) ?? new Map<number, number>()
        open.set(from, calls)
        for (const [one, ends] of calls) if (ends < run.now()) calls.delete(one)
        const host = calls.size === 0 ? starving(hosts, to, announcements.clockOf(from)) : undefined
        calls.set(call!, run.now() + (body.remaining ?? Infinity))
        return (
          host &&
          `${from} had no open requests, so that all hosts were equal to it, but ${host} got none of ${MOST_SKIPS / 2} such requests`
        )
      },
    }
  },
}

/**
 * Checks that a front end sends its requests to the hosts that announce themselves: none to hosts that have been silent for too
 * long, and some to each new one. Nodes that get no announcements are not judged.
 * @internal
 */
export const requestsFollowTheList: Check = {
  name: 'requests-follow-the-list',
  kind: 'conformance',
  monitor(run) {
    const announcements = announcementsIn(run)
    const starving = hostsWithout(MOST_SKIPS)
    return {
      received: announcements.record,
      sent({ from, to, kind }: MessageView) {
        const hosts = kind === 'request' ? announcements.of(from) : undefined
        if (hosts === undefined) return undefined
        const now = announcements.clockOf(from)
        const silence = now - (hosts.get(to) ?? -Infinity)
        if (silence > SILENCE + ANNOUNCE_EVERY + CLOCK_GRAIN)
          return `${from} sent a request to ${to}, ${
            hosts.has(to)
              ? `${silence.toFixed(0)} ms after its last announcement`
              : 'which has never announced itself'
          }; hosts leave the list after ${SILENCE} ms`
        const host = starving(hosts, to, now)
        return host && `${host} has announced itself to ${from}, but got none of ${MOST_SKIPS} requests since`
      },
    }
  },
}

/** The silence after which every front end must have removed a host, ms. */
const LONGEST_SILENCE = 5 * SILENCE

/** Checks that requests go only to hosts that have announced themselves in the last seconds. */
export const deadHostsGetNothing: Check = {
  name: 'dead-hosts-get-nothing',
  kind: 'guarantee',
  monitor(run) {
    const announcements = announcementsIn(run)
    return {
      received: announcements.record,
      sent({ from, to, kind }: MessageView) {
        const hosts = kind === 'request' ? announcements.of(from) : undefined
        return hosts !== undefined &&
          announcements.clockOf(from) - (hosts.get(to) ?? -Infinity) > LONGEST_SILENCE
          ? `${from} sent a request to ${to}, which had not announced itself in the last ${LONGEST_SILENCE} ms`
          : undefined
      },
    }
  },
}

/** The attempts of a front end for one request of a client. */
interface Attempts {
  readonly client: NodeId
  last?: NodeId
  /** Whether another client has sent an equal request meanwhile, so that it is unclear to which of them an attempt belongs. */
  shared: boolean
}

/** With fewer hosts, all others may be ejected. */
const LEAST_HOSTS = 3

/** With fewer retries, the check does not judge. */
const LEAST_RETRIES = 20

/** The largest share of retries that may go to the same host. A host that fails fast looks idle, and gets many until it is ejected. */
const MOST_TO_THE_SAME = 0.9

/**
 * Checks that retries reach other hosts than the one that has just failed. Do not use it with pickers that choose by key, which send
 * each attempt to the same host.
 * @internal
 */
export const retriesReachOtherHosts: Check = {
  name: 'retries-reach-other-hosts',
  kind: 'conformance',
  monitor(run) {
    const announcements = announcementsIn(run)
    /** The open requests of each front end, by their input. */
    const open = new Map<string, Attempts>()
    const retries = new Map<NodeId, { all: number; same: number }>()
    const keyOf = (front: NodeId, { input }: ServiceRequest): string => `${front} ${JSON.stringify(input)}`
    const calls = new Map<string, string>()
    return {
      received(message: MessageView<ServiceRequest & HereIAm>) {
        announcements.record(message)
        const { from, to, kind, call, body } = message
        if (kind !== 'request' || announcements.of(to) === undefined) return
        const key = keyOf(to, body)
        calls.set(`${from} ${to} ${call}`, key)
        open.set(key, { client: from, shared: open.has(key) })
      },
      sent({ from, to, kind, call, body }: MessageView) {
        if (kind === 'reply') {
          const key = calls.get(`${to} ${from} ${call}`)
          if (key !== undefined) open.delete(key)
          return
        }
        const hosts = kind === 'request' ? announcements.of(from) : undefined
        const attempts = hosts && open.get(keyOf(from, body as ServiceRequest))
        if (attempts === undefined || attempts.shared) return
        const now = announcements.clockOf(from)
        const present = [...hosts!.values()].filter((at) => now - at < SILENCE).length
        if (attempts.last !== undefined && present >= LEAST_HOSTS) {
          const count = retries.get(from) ?? { all: 0, same: 0 }
          count.all++
          if (attempts.last === to) count.same++
          retries.set(from, count)
        }
        attempts.last = to
      },
      end(): CheckResult {
        for (const [front, { all, same }] of retries)
          if (all >= LEAST_RETRIES && same > MOST_TO_THE_SAME * all)
            return {
              verdict: 'fail',
              message: `${same} of ${all} retries of ${front} went to the host that had just failed, although others were available`,
            }
        return PASS
      },
    }
  },
}

/** A call without an answer so far. */
interface OpenCall {
  readonly from: NodeId
  readonly to: NodeId
  readonly name: number
  /** The time at which the caller stops waiting, ms. */
  readonly ends: number
}

/** The failures of a host, as one of its callers sees them. Times in ms. */
interface Failures {
  inARow: number
  /** The time at which they were enough for an ejection, and the number of requests since. */
  since: number
  requests: number
}

/**
 * Checks that a host gets hardly any requests for a while after enough failures in a row, if it is the only one that fails. It reads only
 * messages, and reports at the end of the run, so that the more precise checks of notes can end it earlier.
 * @internal
 */
export function failingHostsAreSpared(options: OutlierOptions): Check {
  const { consecutiveFailures, baseEjection, maxEjection, maxEjected, alwaysEjectOne } =
    outlierSettings(options)
  // A front end may begin to count later, for example when the host has just returned.
  const tolerated = consecutiveFailures
  return {
    name: 'failing-hosts-are-spared',
    kind: 'conformance',
    monitor(run) {
      const announcements = announcementsIn(run)
      const open = new Map<string, OpenCall>()
      const known = new WeakMap<Announcements, Map<NodeId, Failures>>()
      /** The last time at which a front end may have had too few hosts to eject one. */
      const short = new Map<NodeId, number>()
      let found: string | undefined
      /** Returns the hosts that are certainly on the list of a front end. */
      const presentFor = (from: NodeId): readonly NodeId[] => {
        const now = announcements.clockOf(from)
        const hosts = [...(announcements.of(from) ?? [])]
        return hosts.filter(([, at]) => now - at < SILENCE - ANNOUNCE_EVERY).map(([id]) => id)
      }
      const failuresOf = (from: NodeId): Map<NodeId, Failures> | undefined => {
        const hosts = announcements.of(from)
        if (hosts === undefined) return undefined
        const failures = known.get(hosts) ?? new Map<NodeId, Failures>()
        known.set(hosts, failures)
        return failures
      }
      const ended = (from: NodeId, to: NodeId, isFailure: boolean): void => {
        const hosts = failuresOf(from)
        const host = hosts?.get(to) ?? { inARow: 0, since: -Infinity, requests: 0 }
        hosts?.set(to, host)
        // A host that has left the list and returns begins without failures.
        host.inARow = isFailure && presentFor(from).includes(to) ? host.inARow + 1 : 0
        if (host.inARow === consecutiveFailures) [host.since, host.requests] = [run.now(), 0]
      }
      const expire = (): void => {
        for (const [key, { from, to, ends }] of open)
          if (ends < run.now()) {
            open.delete(key)
            ended(from, to, true)
          }
      }
      return {
        received(message: MessageView<unknown>) {
          announcements.record(message as MessageView<HereIAm>)
          const { to, kind, call, body } = message
          if (presentFor(to).length < LEAST_HOSTS) short.set(to, run.now())
          const request = kind === 'reply' ? open.get(`${to} ${call}`) : undefined
          if (request === undefined) return undefined
          expire()
          if (!open.delete(`${to} ${call}`)) return undefined
          const result = body as Result<unknown> | undefined
          if (result === undefined || result.ok || result.code !== 'cancelled')
            ended(to, request.to, result === undefined || (!result.ok && result.code !== 'failed'))
          return undefined
        },
        sent({ from, to, kind, call, body }: MessageView<ServiceRequest | ServiceCancel>) {
          // A cancelled call is neither a success nor a failure.
          if (kind === 'message' && body.type === 'service/cancel')
            for (const [key, one] of open)
              if (one.from === from && one.to === to && one.name === body.name) open.delete(key)
          const failures = kind === 'request' ? failuresOf(from) : undefined
          if (failures === undefined) return undefined
          expire()
          const { name, remaining = Infinity } = body as ServiceRequest
          open.set(`${from} ${call}`, { from, to, name, ends: run.now() + remaining })
          const host = failures.get(to)
          if (host === undefined || host.inARow < consecutiveFailures) return undefined
          if (run.now() - host.since >= baseEjection) host.inARow = 0
          const others = [...failures].filter(([id]) => id !== to)
          const isAlone = others.every(([, { since }]) => run.now() - since > maxEjection)
          // The front end updates its list only at times.
          const hadOthers = host.since - (short.get(from) ?? -Infinity) > 2 * ANNOUNCE_EVERY
          const mayEject = hadOthers && (alwaysEjectOne || 1 / announcements.of(from)!.size <= maxEjected)
          if (host.inARow > 0 && ++host.requests > tolerated && isAlone && mayEject)
            found ??= attributed(
              run,
              `${from} sent ${host.requests} more requests to ${to} within ${(run.now() - host.since).toFixed(0)} ms after ${consecutiveFailures} failures in a row; such a host is ejected for ${baseEjection} ms`,
            )
          return undefined
        },
        end: (): CheckResult => (found === undefined ? PASS : { verdict: 'fail', message: found }),
      }
    },
  }
}
