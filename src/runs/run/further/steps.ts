/** Selects the fault injection points of a run. Each is a step: everything that one node does at one instant. */
import type { Trace, TraceEvent } from '../../../engine/trace/index.js'
import { rankDistinctiveEvents } from './described-run.js'
import type { RunObservations } from './survey.js'

/** Everything that one node does at one instant of virtual time. Additional faults are injected at such steps. */
export interface NodeStep {
  readonly node: string
  /** The virtual time of the step, ms. */
  readonly at: number
  /** The step's sends, writes and flushes. */
  readonly effects: readonly TraceEvent[]
  /** The messages that the node receives in this step. */
  readonly received: readonly ReceivedMessage[]
}

export interface ReceivedMessage {
  readonly sent: TraceEvent
  readonly arrived: TraceEvent
}

/** A time range of a run, ms, and the maximum number of fault injection points (steps) to select from it. */
interface StepRange {
  readonly from: number
  readonly until: number
  /** The maximum number of selected steps whose events have not occurred before. Rare events are preferred. */
  readonly mostNew: number
  /**
   * The maximum number of selected steps that repeat earlier events, but write to disk or change a role. They are sampled evenly over time.
   */
  readonly mostRepeated: number
}

type StepPosition = Pick<TraceEvent, 'node' | 'at'>

const SIDE_EFFECT_KINDS: ReadonlySet<TraceEvent['kind']> = new Set(['send', 'write', 'flush'])

/** The event kinds that can occur without their node running any code. */
const PASSIVE_EVENT_KINDS: ReadonlySet<TraceEvent['kind']> = new Set(['drop', 'fault'])

/** If sampling would skip at most this many injection points of a time range, all are used instead. */
const MAX_STEPS_OVER_SAMPLE_LIMIT = 4

const getStepKey = ({ node, at }: StepPosition): string => `${at} ${node}`

const isNodeActivity = ({ node, kind }: TraceEvent): boolean =>
  node !== undefined && !PASSIVE_EVENT_KINDS.has(kind)

/** Selects the fault injection points in consecutive time ranges. Skips repeated events that change nothing, such as most heartbeats. */
export function selectNodeSteps(survey: RunObservations, spans: readonly StepRange[]): NodeStep[] {
  const { events, names } = survey.run
  const steps = new Map<string, NodeStep & { effects: TraceEvent[]; received: ReceivedMessage[] }>()
  for (const { node, at } of spans.flatMap((span) => selectInjectionPoints(survey, span)))
    steps.set(getStepKey({ node, at }), { node: node!, at, effects: [], received: [] })
  for (const event of events) {
    if (SIDE_EFFECT_KINDS.has(event.kind)) steps.get(getStepKey(event))?.effects.push(event)
    if (event.kind !== 'deliver' || names.get(event.cause!) === undefined) continue
    const sent = events[event.cause!]
    if (sent.at >= spans[0].from) steps.get(getStepKey(event))?.received.push({ sent, arrived: event })
  }
  return [...steps.values()]
}

function selectInjectionPoints(
  { run, roleChanges }: RunObservations,
  { from, until, mostNew, mostRepeated }: StepRange,
): StepPosition[] {
  const isWithin = ({ at }: StepPosition): boolean => at >= from && at <= until
  const within = run.all.filter(({ event }) => isWithin(event))
  // For each selected message arrival, the moment of sending becomes an injection point too.
  const news = rankDistinctiveEvents(within).flatMap(({ event }) =>
    event.peer === undefined ? [event] : [event, run.events[event.cause!]],
  )
  const chosen = dedupePositions(news.filter((event) => isNodeActivity(event) && isWithin(event))).slice(
    0,
    mostNew,
  )
  const writes = within.map(({ event }) => event).filter(({ kind }) => kind === 'write')
  const repeated = dedupePositions([...chosen, ...writes, ...roleChanges.filter(isWithin)]).slice(
    chosen.length,
  )
  const all = dedupePositions(run.events.filter((event) => isNodeActivity(event) && isWithin(event)))
  const some = [...chosen, ...sampleEvenly(repeated, mostRepeated)]
  return all.length - some.length <= Math.min(MAX_STEPS_OVER_SAMPLE_LIMIT, mostRepeated)
    ? [...some, ...all]
    : some
}

const dedupePositions = (places: readonly StepPosition[]): StepPosition[] => [
  ...new Map(places.map((place) => [getStepKey(place), place])).values(),
]

function sampleEvenly(places: readonly StepPosition[], most: number): readonly StepPosition[] {
  if (places.length <= most) return places
  const sorted = places.toSorted((a, b) => b.at - a.at)
  return Array.from({ length: most }, (_, i) => sorted[Math.floor((i * places.length) / most)])
}

/** Counts the possible injection points (distinct pairs of node and time) between two times, given in ms. */
export function countSteps(trace: Trace, from: number, until: number): number {
  const keys = new Set<string>()
  for (const event of trace)
    if (event.at >= from && event.at <= until && isNodeActivity(event)) keys.add(getStepKey(event))
  return keys.size
}
