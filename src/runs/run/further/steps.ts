/** Finds the steps of a run at which additional faults may be injected. */
import type { Trace, TraceEvent } from '../../../engine/trace/index.js'
import { rankDistinctiveEvents } from './described-run.js'
import type { RunSurvey } from './survey.js'

/** The events of one node at one time, with their effects. */
export interface NodeStep {
  readonly node: string
  /** ms */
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

/** A time range of a run, ms, and the maximum number of steps to select from it. */
interface StepRange {
  readonly from: number
  readonly until: number
  /** The limit for steps that differ from all earlier steps. Rare steps are preferred. */
  readonly mostNew: number
  /** The limit for repeated steps with a write or a role change. They are sampled evenly. */
  readonly mostRepeated: number
}

type StepPosition = Pick<TraceEvent, 'node' | 'at'>

const SIDE_EFFECT_KINDS: ReadonlySet<TraceEvent['kind']> = new Set(['send', 'write', 'flush'])

/** The event kinds that can occur without their node running any code. */
const PASSIVE_EVENT_KINDS: ReadonlySet<TraceEvent['kind']> = new Set(['drop', 'fault'])

/** If at most this many steps of a time range would be skipped, all steps are selected. */
const MAX_LEFTOVER_STEPS = 4

const getStepKey = ({ node, at }: StepPosition): string => `${at} ${node}`

const isNodeActivity = ({ node, kind }: TraceEvent): boolean =>
  node !== undefined && !PASSIVE_EVENT_KINDS.has(kind)

/** Returns the steps in consecutive spans of time, without repetitions that change nothing, such as most heartbeats. */
export function selectNodeSteps(survey: RunSurvey, spans: readonly StepRange[]): NodeStep[] {
  const { events, names } = survey.run
  const steps = new Map<string, NodeStep & { effects: TraceEvent[]; received: ReceivedMessage[] }>()
  for (const { node, at } of spans.flatMap((span) => selectPositions(survey, span)))
    steps.set(getStepKey({ node, at }), { node: node!, at, effects: [], received: [] })
  for (const event of events) {
    if (SIDE_EFFECT_KINDS.has(event.kind)) steps.get(getStepKey(event))?.effects.push(event)
    if (event.kind !== 'deliver' || names.get(event.cause!) === undefined) continue
    const sent = events[event.cause!]
    if (sent.at >= spans[0].from) steps.get(getStepKey(event))?.received.push({ sent, arrived: event })
  }
  return [...steps.values()]
}

function selectPositions(
  { run, roleChanges }: RunSurvey,
  { from, until, mostNew, mostRepeated }: StepRange,
): StepPosition[] {
  const isWithin = ({ at }: StepPosition): boolean => at >= from && at <= until
  const within = run.all.filter(({ event }) => isWithin(event))
  // The sending of a message is a step too.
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
  return all.length - some.length <= Math.min(MAX_LEFTOVER_STEPS, mostRepeated) ? [...some, ...all] : some
}

const dedupePositions = (places: readonly StepPosition[]): StepPosition[] => [
  ...new Map(places.map((place) => [getStepKey(place), place])).values(),
]

function sampleEvenly(places: readonly StepPosition[], most: number): readonly StepPosition[] {
  if (places.length <= most) return places
  const sorted = places.toSorted((a, b) => b.at - a.at)
  return Array.from({ length: most }, (_, i) => sorted[Math.floor((i * places.length) / most)])
}

/** Returns the number of all steps in a span of time, ms. */
export function countSteps(trace: Trace, from: number, until: number): number {
  const keys = new Set<string>()
  for (const event of trace)
    if (event.at >= from && event.at <= until && isNodeActivity(event)) keys.add(getStepKey(event))
  return keys.size
}
