import {
  at,
  onlyFaults,
  recovers,
  seconds,
  sometimes,
  uniform,
  nemesis,
  type Nemesis,
  type ClientFactory,
} from 'seedbed'
import type { HedgingNote } from '../hedging/hedging.js'
import { behindGateway, Backend, Gateway, resilienceInvariants } from './index.js'
import { Visitor, visits } from './gateway.js'
import { breakerSometimes, resilienceSometimes } from './invariants/sometimes.js'
import { goodputRecovers } from './invariants/index.js'
import { storm, type StormNote } from './storm.js'
import { ownScenario } from '../common/own-scenario.js'
import { BREAKER_CHECKS } from './invariants/calls.js'

const faultsOfCalls = onlyFaults(
  ...(['latency', 'loss', 'duplicate', 'reorder', 'clog', 'partitions'] as const),
  ...([
    'crash',
    'pause',
    'slow',
    'flap',
    'clock-offset',
    'clock-jump',
    'clock-strobe',
    'clock-freeze',
  ] as const),
)

/** A gateway that calls its backend through all policies, under all faults that affect calls. @public */
export const resilientCalls = ownScenario({
  name: 'resilient-calls',
  summary:
    'a gateway, its backend, and between them retry, breaker, rate limiter, bulkhead, hedging, deadlines',
  parameters: { clients: 4, operations: 60, seconds: 6 },
  shrinks: { clients: 1 },
  build: ({ clients, operations, seconds: length }) => ({
    servers: behindGateway(),
    clients: { count: clients, process: Visitor as ClientFactory, workload: visits(operations) },
    network: { latency: uniform(0.5, 2) },
    faults: nemesis(),
    faultModel: faultsOfCalls,
    duration: seconds(length),
    checks: [...resilienceInvariants, recovers({ within: seconds(5) })],
    sometimes: resilienceSometimes,
  }),
})

/** A gateway with a circuit breaker and no other policy, with the clients and faults of `resilient-calls`. @public */
export const breakerPlain = ownScenario({
  name: 'breaker-plain',
  summary: 'a gateway calls its backend through a circuit breaker, without any other policy',
  parameters: { clients: 4, operations: 30, seconds: 2 },
  shrinks: { clients: 1 },
  build: ({ clients, operations, seconds: length }) => ({
    servers: behindGateway(Gateway, Backend, { breakerOnly: true }),
    clients: { count: clients, process: Visitor as ClientFactory, workload: visits(operations) },
    network: { latency: uniform(0.5, 2) },
    faults: nemesis(),
    faultModel: faultsOfCalls,
    duration: seconds(length),
    checks: [
      ...resilienceInvariants.filter(({ name }) => BREAKER_CHECKS.has(name)),
      recovers({ within: seconds(5) }),
    ],
    sometimes: breakerSometimes,
  }),
})

const EPISODE = 200

/**
 * A gateway crashes repeatedly, and its last cancellations are delayed. When they arrive, the next incarnation has sent requests
 * with the same numbers.
 * @public
 */
export const lateCancels = ownScenario({
  name: 'late-cancels',
  summary: 'a restarted gateway: cancellations of its requests before the crash arrive late',
  parameters: { clients: 4, operations: 60, seconds: 6 },
  shrinks: { clients: 1 },
  build: ({ clients, operations, seconds: length }) => ({
    servers: behindGateway(),
    clients: { count: clients, process: Visitor as ClientFactory, workload: visits(operations) },
    network: { latency: uniform(0.5, 2) },
    faults: ({ random, duration }) =>
      Array.from({ length: Math.floor(duration / EPISODE) - 1 }, (_, n) => {
        const crash = (n + 1) * EPISODE + random.int(0, 50)
        return [
          at(crash).crash('n1').lasting(random.int(2, 10)),
          at(crash - EPISODE)
            .rule({ from: 'n1', to: 'n2', type: 'service/cancel', action: 'delay', ms: random.int(30, 150) })
            .until(crash),
        ]
      }).flat(),
    faultModel: onlyFaults('crash', 'rule'),
    schedules: false,
    duration: seconds(length),
    checks: [...resilienceInvariants, recovers({ within: seconds(5) })],
    sometimes: [
      sometimes('a life repeats the number of a request whose loser the one before has cancelled', () => {
        const copies = new Map<string, number>()
        const cancelled = new Set<string>()
        return {
          noted({ incarnation }, kind, { request, event }: HedgingNote) {
            if (kind !== 'hedging') return false
            const key = `${incarnation}/${request}`
            if (event === 'sent') copies.set(key, (copies.get(key) ?? 0) + 1)
            if (event === 'brought' && copies.get(key)! > 1) cancelled.add(key)
            return event === 'sent' && cancelled.has(`${incarnation - 1}/${request}`)
          },
        }
      }),
    ],
  }),
})

/** Pauses, crashes, disconnects or slows the shop for 2 to 3 s. The fault is over after 11 s. */
const trigger: Nemesis = ({ random }) => {
  const from = random.int(5_000, 8_000)
  const until = from + random.int(2_000, 3_000)
  const kind = random.pick(['pause', 'crash', 'partition', 'slow'] as const)
  if (kind === 'partition') return [at(from).partition(['n1'], ['n2']).until(until)]
  if (kind === 'slow') return [at(from).slow('n2', 50).until(until)]
  return [at(from)[kind]('n2').until(until)]
}

/** A fault of a few seconds. The retries of the clients can turn it into an overload that never ends. @public */
export const retryStorm = ownScenario({
  name: 'retry-storm',
  summary:
    'an overload that outlives its trigger, unless retries have a budget or the server sheds load (--set budget=false --set shedding=false)',
  parameters: { budget: true, shedding: true, load: 32, seconds: 40 },
  build: ({ budget, shedding, load, seconds: length }) => ({
    servers: storm({ budget, shedding, load }),
    network: { latency: uniform(0.5, 2) },
    faults: trigger,
    faultModel: onlyFaults('pause', 'crash', 'partition', 'slow'),
    schedules: false,
    // The last 15 s have no faults. Even the shortest run leaves enough time for the trigger.
    duration: seconds(Math.max(length - 15, 11)),
    checks: [goodputRecovers({ within: seconds(5), over: seconds(10), share: 0.75, load })],
    sometimes: [
      sometimes('requests that fail while the shop is in trouble', () => ({
        kinds: ['ended'],
        noted: (_node, _kind, note) => !(note as StormNote).ok,
      })),
    ],
  }),
})

/** All scenarios of policies between a caller and a service. */
export const resilienceScenarios = [resilientCalls, breakerPlain, lateCancels, retryStorm] as const
