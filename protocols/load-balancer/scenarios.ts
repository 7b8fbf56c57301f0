import {
  at,
  nemesis,
  type Nemesis,
  onlyFaults,
  recovers,
  seconds,
  services,
  uniform,
  type ClientFactory,
} from 'seedbed'
import { balancerInvariants, frontEnd, outlierInvariants, type OutlierOptions } from './index.js'
import { balancerSometimes, mostAreAnswered, panicMode } from './invariants.js'
import { idleHostsGetRequests, retriesReachOtherHosts } from './host-invariants.js'
import { BrowsingClient, looks, upstreamServer } from './front-end.js'
import { pickers } from './pickers.js'
import { BY_KEY, slowStartEnds } from './share-invariants.js'
import { goodputRecovers } from '../resilience/invariants/index.js'
import { ownScenario } from '../common/own-scenario.js'
import { byOptionsOfServers } from '../common/options-of-servers.js'

/** Short times, so that hosts are ejected and return within a run. Two of five hosts may be ejected. */
const outliers: OutlierOptions = {
  interval: 200,
  baseEjection: 400,
  maxEjection: 1_600,
  maxEjected: 0.5,
}

const byKeyOrLatency: ReadonlySet<string> = new Set([...BY_KEY, 'peak-ewma'])

/** The time until a new server gets its full weight, ms. */
const SLOW_START = seconds(2)

/** One server is twice as large, one is slow, one fails at times, one joins later. @public */
export const balancedCalls = ownScenario({
  name: 'balanced-calls',
  summary: 'unequal servers behind two front ends, with any way to choose a server for a request',
  parameters: { picker: 'least-request', clients: 10, operations: 60, seconds: 6 },
  choices: { picker: Object.keys(pickers) },
  shrinks: { clients: 1 },
  build: ({ picker, clients, operations, seconds: length }) => {
    const front = frontEnd({
      picker,
      attempts: 3,
      outliers,
      slowStart: SLOW_START,
    })
    return {
      servers: services({
        'front-1': front,
        'front-2': front,
        large: upstreamServer({ places: 2 }),
        slow: upstreamServer({ serviceTime: 60 }),
        failing: upstreamServer({ fails: 'at-times' }),
        usual: upstreamServer({}),
        late: upstreamServer({ joinsAfter: 1_500 }),
      }),
      clients: { count: clients, process: BrowsingClient as ClientFactory, workload: looks(operations) },
      network: { latency: uniform(0.5, 2) },
      faults: nemesis({ most: 10 }),
      faultModel: onlyFaults(
        ...(['latency', 'loss', 'duplicate', 'reorder', 'clog', 'partitions'] as const),
        ...(['crash', 'pause', 'slow', 'flap'] as const),
        ...(['clock-offset', 'clock-jump', 'clock-strobe', 'clock-freeze'] as const),
      ),
      duration: seconds(length),
      checks: [
        ...balancerInvariants,
        ...outlierInvariants(outliers),
        ...byOptionsOfServers({ slowStart: SLOW_START }, ({ slowStart }) => [slowStartEnds(slowStart)]),
        ...(BY_KEY.has(picker) ? [] : [retriesReachOtherHosts]),
        recovers({ within: seconds(5) }),
      ],
      sometimes: balancerSometimes,
    }
  },
})

const usual = upstreamServer()
const SERVERS = ['usual-1', 'usual-2', 'usual-3', 'usual-4', 'usual-5']

/** Any number of hosts may be ejected. */
const panicOutliers: OutlierOptions = {
  interval: 500,
  baseEjection: 5_000,
  maxEjection: 20_000,
  maxEjected: 1,
}

/** Drops all requests to three of the servers in the last seconds, although these run. */
const trigger: Nemesis = ({ random, duration }) => {
  const from = duration - random.int(2_000, 3_000)
  return random
    .shuffle(SERVERS)
    .slice(0, 3)
    .map((to) => at(from).rule({ to, type: 'seedbed/request', action: 'drop' }).until(duration))
}

/**
 * Most servers are ejected, and the rest carries the full load. They answer too late and are ejected as well, and each server
 * that returns gets the full load alone. With a panic threshold, all servers get requests as soon as too few are healthy, even
 * ejected ones.
 * @public
 */
export const balancedPanic = ownScenario({
  name: 'balanced-panic',
  summary:
    'three servers of five fail for a while; without panic mode the others are overloaded, and stay so afterwards (--set panicThreshold=0)',
  parameters: { picker: 'two-choices', panicThreshold: 0.5, load: 150, seconds: 6 },
  choices: { picker: Object.keys(pickers) },
  build: ({ picker, panicThreshold, load, seconds: length }) => {
    const front = frontEnd({ picker, outliers: panicOutliers, panicThreshold, load: load / 2 })
    return {
      servers: services({
        'front-1': front,
        'front-2': front,
        ...Object.fromEntries(SERVERS.map((name) => [name, usual])),
      }),
      network: { latency: uniform(0.5, 2) },
      faults: trigger,
      faultModel: onlyFaults('rule'),
      schedules: false,
      duration: seconds(Math.max(length, 4)),
      checks: [
        ...balancerInvariants,
        ...outlierInvariants(panicOutliers, { panicThreshold }),
        goodputRecovers({ within: seconds(1), over: seconds(3), share: 0.8, load }),
      ],
      sometimes: panicThreshold > 0 ? [panicMode] : [],
    }
  },
})

/** One of five servers has become slow. A balancer that ignores this makes every fifth user wait in its queue. @public */
export const balancedSlowHost = ownScenario({
  name: 'balanced-slow-host',
  summary:
    'one server of five is slow: two choices avoid it, and round robin loses a tenth of the requests (--set picker=round-robin)',
  parameters: { picker: 'two-choices', load: 100, seconds: 20 },
  choices: { picker: Object.keys(pickers) },
  build: ({ picker, load, seconds: length }) => {
    const front = frontEnd({ picker, timeout: 400, load: load / 2 })
    return {
      servers: services({
        'front-1': front,
        'front-2': front,
        slow: upstreamServer({ serviceTime: 100 }),
        'usual-1': usual,
        'usual-2': usual,
        'usual-3': usual,
        'usual-4': usual,
      }),
      network: { latency: uniform(0.5, 2) },
      duration: seconds(length),
      checks: [
        ...balancerInvariants,
        ...(byKeyOrLatency.has(picker) ? [] : [idleHostsGetRequests]),
        mostAreAnswered(0.95),
      ],
    }
  },
})

/**
 * One of five servers answers every request with an error at once. The outlier detection of Envoy would eject it after five
 * errors. But by default at most a tenth of the hosts may be ejected, which is none if there are fewer than ten
 * (https://github.com/envoyproxy/gateway/issues/8140).
 * @public
 */
export const balancedSmallCluster = ownScenario({
  name: 'balanced-small-cluster',
  summary:
    "one server of five is broken; with Envoy's default limit it is never ejected (--set alwaysEjectOne=false)",
  parameters: { picker: 'least-request', alwaysEjectOne: true, load: 60, seconds: 20 },
  choices: { picker: Object.keys(pickers), alwaysEjectOne: [true, false] },
  build: ({ picker, alwaysEjectOne, load, seconds: length }) => {
    const outliers = { alwaysEjectOne }
    const front = frontEnd({ picker, outliers, load: load / 2 })
    return {
      servers: services({
        'front-1': front,
        'front-2': front,
        broken: upstreamServer({ fails: 'always' }),
        'usual-1': usual,
        'usual-2': usual,
        'usual-3': usual,
        'usual-4': usual,
      }),
      network: { latency: uniform(0.5, 2) },
      duration: seconds(length),
      checks: [...balancerInvariants, ...outlierInvariants(outliers), mostAreAnswered(0.95)],
    }
  },
})

/** All scenarios of load balancers. */
export const loadBalancerScenarios = [
  balancedCalls,
  balancedSlowHost,
  balancedSmallCluster,
  balancedPanic,
] as const
