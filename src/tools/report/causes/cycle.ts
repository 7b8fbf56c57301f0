import { normalizeLogLine } from '../../../engine/trace/log-level.js'
import { formatPlain, groupBy } from '../values.js'
import { getTriggerKey } from './step-kinds.js'
import type { TraceStep } from './steps.js'

/** One iteration of the steps that a stuck system repeats until the run ends. */
export interface Cycle {
  /** One step of each kind, in chronological order. */
  readonly steps: readonly TraceStep[]
  /** The number of recurring kinds of steps that are not in `steps`. */
  readonly omitted: number
  /** The period of each step. */
  readonly periods: readonly Period[]
}

interface Period {
  /** The time after which a series of steps repeats; the mean time between them if it is irregular. */
  readonly ms: number
  /** The number of steps per period. Timers with the same duration count as one series. */
  readonly count: number
  readonly isRegular: boolean
}

/** The relative difference up to which two periods count as equal. */
const PERIOD_TOLERANCE = 0.1
/** The number of last steps of a series from which its period is computed. */
const PERIOD_SAMPLE_SIZE = 40

/** The factor by which the last wait of a series may exceed its second longest. */
const MAX_WAIT_FACTOR = 2

const MAX_STEPS = 10
/** The number of a cycle's listed steps that are reserved for client requests, and again for different responses to them. */
const RESERVED_CLIENT_STEPS = 3
/** The number of times that a step must occur to be part of a cycle. */
const MIN_OCCURRENCES = 3

/** Returns a grouping key made of a step's trigger and its first sent message, regardless of the node. */
const getActionKey = (step: TraceStep): string =>
  `${getTriggerKey(step)} ${step.received?.isOfProgram ? '' : step.sent.at(0)?.name}`

const getNodeActionKey = (step: TraceStep): string => `${step.event.node} ${getActionKey(step)}`

/** Returns a grouping key for what a step sends back, without numbers. */
const getResponseKey = ({ event, sent }: TraceStep): string =>
  normalizeLogLine(
    formatPlain(
      sent.filter(({ to }) => to === event.peer).map(({ name, content }) => [name, content]),
      200,
    ),
  )

/** Returns the mean time between the steps of a series, in ms. */
const getMeanInterval = (own: readonly TraceStep[]): number =>
  (own.at(-1)!.event.at - own[0].event.at) / (own.length - 1)

/** Returns whether a series is still going on at a time: the wait for its next step is no longer than earlier ones. One long wait is no evidence. */
function lastsUntil(series: readonly TraceStep[], end: number): boolean {
  const times = series.slice(-PERIOD_SAMPLE_SIZE).map(({ event }) => event.at)
  const [longest, second] = times
    .slice(1)
    .map((at, i) => at - times[i])
    .sort((a, b) => b - a)
  return end - times.at(-1)! <= Math.min((1 + PERIOD_TOLERANCE) * longest, MAX_WAIT_FACTOR * second)
}

function findPeriod(series: readonly TraceStep[]): Period {
  const times = series.slice(-PERIOD_SAMPLE_SIZE).map(({ event }) => event.at)
  for (let count = 1; 2 * count < times.length; count++) {
    const gaps = times
      .slice(count)
      .map((at, i) => at - times[i])
      .sort((a, b) => a - b)
    const ms = gaps[gaps.length >> 1]
    // Sums of many random gaps are similar too, so the tolerance refers to a single gap.
    if (gaps.at(-1)! - gaps[0] < (PERIOD_TOLERANCE * ms) / count) return { ms, count, isRegular: true }
  }
  return { ms: getMeanInterval(series), count: 1, isRegular: false }
}

const findSlowestSeries = (series: readonly TraceStep[][]): TraceStep[] =>
  series.reduce((a, b) => (getMeanInterval(b) > 1.2 * getMeanInterval(a) ? b : a))

/**
 * Returns the steps in the last full period of the slowest recurring step; undefined if no step recurs.
 *
 * @param from - the end of the faults, in ms
 * @param end - the end of the run, in ms
 * @param servers - the nodes that are not clients
 */
export function findCycle(
  all: readonly TraceStep[],
  from: number,
  end: number,
  servers: ReadonlySet<string | undefined>,
): Cycle | undefined {
  const calm = all.filter(({ event }) => event.at >= from && event.kind !== 'fault')
  const recurring = [...groupBy(calm, getNodeActionKey).values()].filter(
    (own) => own.length >= MIN_OCCURRENCES && lastsUntil(own, end),
  )
  if (recurring.length === 0) return undefined
  const isAmongServers = ({ event: { node, peer = node } }: TraceStep): boolean =>
    servers.has(node) && servers.has(peer)
  // A cycle is easiest to read if it starts with a timer or a client request, but it must also cover slower activity among the servers.
  const drivers = recurring.filter(([{ received }]) => received === undefined)
  const driver = findSlowestSeries(drivers.length > 0 ? drivers : recurring)
  const slower = recurring.filter(
    (own) => isAmongServers(own[0]) && getMeanInterval(own) > 2 * getMeanInterval(driver),
  )
  const slowest = slower.length > 0 ? findSlowestSeries(slower) : driver
  const [first, next] = [findPeriod(slowest).count, 0].map((back) => slowest.at(-1 - back)!.event)
  const turn = recurring
    .flatMap((own) => own.find(({ event }) => event.id >= first.id && event.id < next.id) ?? [])
    .sort((a, b) => a.event.id - b.event.id)
  const ofServers = splitOffRepeatedActions(turn.filter(isAmongServers))
  const ofClients = splitOffRepeatedActions(turn.filter((step) => !isAmongServers(step)))
  // Clients may ask only one server in an iteration, and another server may refuse them for another reason.
  const served = recurring
    .filter(([{ event, received }]) => received && servers.has(event.node) && !servers.has(event.peer))
    .flatMap(
      (own) =>
        turn.find((step) => own.includes(step)) ?? own.findLast(({ event }) => event.id < first.id) ?? [],
    )
    .sort((a, b) => Number(turn.includes(b)) - Number(turn.includes(a)) || a.event.id - b.event.id)
  const responses = [...groupBy(served, getResponseKey).values()].map(([step]) => step)
  const ranked = [
    ...[turn[0], ...ofClients.different.slice(0, RESERVED_CLIENT_STEPS)],
    ...[...responses.slice(0, RESERVED_CLIENT_STEPS), ...ofServers.different],
    ...[...ofClients.different, ...ofServers.alike, ...ofClients.alike],
  ]
  const chosen = new Set([...new Set(ranked)].slice(0, MAX_STEPS))
  return {
    steps: [...chosen].sort((a, b) => a.event.id - b.event.id),
    omitted: recurring.length - chosen.size,
    periods: recurring.filter((own) => own.some((step) => chosen.has(step))).map(findPeriod),
  }
}

/** Splits steps into the first occurrence of each action, and its repetitions on other nodes. */
function splitOffRepeatedActions(steps: readonly TraceStep[]): {
  different: TraceStep[]
  alike: TraceStep[]
} {
  const different = [...groupBy(steps, getActionKey).values()].map(([first]) => first)
  return { different, alike: steps.filter((step) => !different.includes(step)) }
}

/** Says how often the steps of a cycle repeat. */
export function describeCycle({ omitted, periods }: Cycle): string {
  const lengths = periods.map(({ ms }) => Math.round(ms))
  const [least, most] = [Math.min(...lengths), Math.max(...lengths)]
  const range = most - least <= PERIOD_TOLERANCE * most ? lengths[0] : `${least} to ${most}`
  const average = periods.every(({ isRegular }) => isRegular) ? '' : ' on average'
  const more = omitted === 0 ? '' : ` (${omitted} more are not shown)`
  return `these steps repeat every ${range} ms${average} until the end${more}`
}
