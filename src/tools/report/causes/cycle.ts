import { grouped } from '../values.js'
import { triggerOf } from './step-kinds.js'
import type { TraceStep } from './steps.js'

/** One turn of what a system repeats until the end of its run. */
export interface Cycle {
  /** One step of each kind, in the order of time. */
  readonly steps: readonly TraceStep[]
  /** The number of further kinds. */
  readonly omitted: number
  /** The length of the turn, ms. */
  readonly period: number
}

const MAX_STEPS = 10
/** The number of these that the requests of clients get for certain. */
const OF_CLIENTS = 3
/** The number of times that a step must occur to be part of a cycle. */
const FEWEST = 3

/** Returns a text that is equal for steps that any nodes take in the same way. */
const actionOf = (step: TraceStep): string =>
  `${triggerOf(step)} ${step.received?.isOfProgram ? '' : step.sent.at(0)?.name}`

const kindOf = (step: TraceStep): string => `${step.event.node} ${actionOf(step)}`

/** Returns the mean time between the steps of a series, ms. */
const gapOf = (own: readonly TraceStep[]): number =>
  (own.at(-1)!.event.at - own[0].event.at) / (own.length - 1)

const slowestOf = (series: readonly TraceStep[][]): TraceStep[] =>
  series.reduce((a, b) => (gapOf(b) > 1.2 * gapOf(a) ? b : a))

/**
 * Returns the last whole turn of the slowest step that keeps recurring; undefined if none does.
 *
 * @param from - the end of the faults, ms
 * @param end - the end of the run, ms
 * @param servers - the nodes that are no clients
 */
export function cycleOf(
  all: readonly TraceStep[],
  from: number,
  end: number,
  servers: ReadonlySet<string | undefined>,
): Cycle | undefined {
  const calm = all.filter(({ event }) => event.at >= from && event.kind !== 'fault')
  const recurring = [...grouped(calm, kindOf).values()].filter(
    (own) => own.length >= FEWEST && end - own.at(-1)!.event.at < FEWEST * gapOf(own),
  )
  if (recurring.length === 0) return undefined
  const isAmongServers = ({ event: { node, peer = node } }: TraceStep): boolean =>
    servers.has(node) && servers.has(peer)
  // A turn reads best if it begins with a timer or a request of a client. But it must be long enough for what the servers do.
  const drivers = recurring.filter(([{ received }]) => received === undefined)
  const driver = slowestOf(drivers.length > 0 ? drivers : recurring)
  const slower = recurring.filter((own) => isAmongServers(own[0]) && gapOf(own) > 2 * gapOf(driver))
  const [first, next] = (slower.length > 0 ? slowestOf(slower) : driver).slice(-2).map(({ event }) => event)
  const turn = recurring
    .flatMap((own) => own.find(({ event }) => event.id >= first.id && event.id < next.id) ?? [])
    .sort((a, b) => a.event.id - b.event.id)
  const ofServers = differentFirst(turn.filter(isAmongServers))
  const ofClients = differentFirst(turn.filter((step) => !isAmongServers(step)))
  const ranked = [
    ...[turn[0], ...ofClients.different.slice(0, OF_CLIENTS), ...ofServers.different],
    ...[...ofClients.different, ...ofServers.alike, ...ofClients.alike],
  ]
  const chosen = new Set([...new Set(ranked)].slice(0, MAX_STEPS))
  return {
    steps: turn.filter((step) => chosen.has(step)),
    omitted: recurring.length - chosen.size,
    period: next.at - first.at,
  }
}

/** Divides steps into the first one of each action, and those in which further nodes do the same. */
function differentFirst(steps: readonly TraceStep[]): { different: TraceStep[]; alike: TraceStep[] } {
  const different = [...grouped(steps, actionOf).values()].map(([first]) => first)
  return { different, alike: steps.filter((step) => !different.includes(step)) }
}
