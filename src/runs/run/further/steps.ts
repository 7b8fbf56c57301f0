/** Finds the steps of a run at which additional faults may be injected. */
import type { Trace, TraceEvent } from '../../../engine/trace/index.js'
import { mostDistinctive } from './happenings.js'
import type { Survey } from './survey.js'

/** The events of one node at one time, with their effects. */
export interface Step {
  readonly node: string
  /** ms */
  readonly at: number
  /** The step's sends, writes and flushes. */
  readonly effects: readonly TraceEvent[]
  /** The messages that the node receives in this step. */
  readonly received: readonly Received[]
}

export interface Received {
  readonly sent: TraceEvent
  readonly arrived: TraceEvent
}

/** A time range of a run, ms, and the maximum number of steps to select from it. */
interface Span {
  readonly from: number
  readonly until: number
  /** The limit for steps that differ from all earlier steps. Rare steps are preferred. */
  readonly mostNew: number
  /** The limit for repeated steps with a write or a role change. They are sampled evenly. */
  readonly mostRepeated: number
}

type Place = Pick<TraceEvent, 'node' | 'at'>

const EFFECTS: ReadonlySet<TraceEvent['kind']> = new Set(['send', 'write', 'flush'])

/** The event kinds that can occur without their node running any code. */
const PASSIVE: ReadonlySet<TraceEvent['kind']> = new Set(['drop', 'fault'])

/** If at most this many steps of a time range would be skipped, all steps are selected. */
const FEW = 4

const keyOf = ({ node, at }: Place): string => `${at} ${node}`

const isOfStep = ({ node, kind }: TraceEvent): boolean => node !== undefined && !PASSIVE.has(kind)

/** Returns the steps in consecutive spans of time, without repetitions that change nothing, such as most heartbeats. */
export function stepsOf(survey: Survey, spans: readonly Span[]): Step[] {
  const { events, names } = survey.run
  const steps = new Map<string, Step & { effects: TraceEvent[]; received: Received[] }>()
  for (const { node, at } of spans.flatMap((span) => placesIn(survey, span)))
    steps.set(keyOf({ node, at }), { node: node!, at, effects: [], received: [] })
  for (const event of events) {
    if (EFFECTS.has(event.kind)) steps.get(keyOf(event))?.effects.push(event)
    if (event.kind !== 'deliver' || names.get(event.cause!) === undefined) continue
    const sent = events[event.cause!]
    if (sent.at >= spans[0].from) steps.get(keyOf(event))?.received.push({ sent, arrived: event })
  }
  return [...steps.values()]
}

function placesIn({ run, roleChanges }: Survey, { from, until, mostNew, mostRepeated }: Span): Place[] {
  const isWithin = ({ at }: Place): boolean => at >= from && at <= until
  const within = run.all.filter(({ event }) => isWithin(event))
  // The sending of a message is a step too.
  const news = mostDistinctive(within).flatMap(({ event }) =>
    event.peer === undefined ? [event] : [event, run.events[event.cause!]],
  )
  const chosen = distinct(news.filter((event) => isOfStep(event) && isWithin(event))).slice(0, mostNew)
  const writes = within.map(({ event }) => event).filter(({ kind }) => kind === 'write')
  const repeated = distinct([...chosen, ...writes, ...roleChanges.filter(isWithin)]).slice(chosen.length)
  const all = distinct(run.events.filter((event) => isOfStep(event) && isWithin(event)))
  const some = [...chosen, ...spread(repeated, mostRepeated)]
  return all.length - some.length <= Math.min(FEW, mostRepeated) ? [...some, ...all] : some
}

const distinct = (places: readonly Place[]): Place[] => [
  ...new Map(places.map((place) => [keyOf(place), place])).values(),
]

function spread(places: readonly Place[], most: number): readonly Place[] {
  if (places.length <= most) return places
  const sorted = places.toSorted((a, b) => b.at - a.at)
  return Array.from({ length: most }, (_, i) => sorted[Math.floor((i * places.length) / most)])
}

/** Returns the number of all steps in a span of time, ms. */
export function countSteps(trace: Trace, from: number, until: number): number {
  const keys = new Set<string>()
  for (const event of trace)
    if (event.at >= from && event.at <= until && isOfStep(event)) keys.add(keyOf(event))
  return keys.size
}
