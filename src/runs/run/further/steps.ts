/** Finds the steps of a run at which further faults may strike. */
import type { TraceEvent } from '../../../engine/trace/index.js'
import { type Happenings, newsIn } from './happenings.js'

/** The events of one node at one time, with their effects. */
export interface Step {
  /** Such as `n2 gets vote from n1`. */
  readonly text: string
  readonly node: string
  /** ms */
  readonly at: number
  /** Its sends, writes and flushes. */
  readonly effects: readonly TraceEvent[]
  /** The sendings of the messages that it gets. */
  readonly received: readonly TraceEvent[]
}

const EFFECTS: ReadonlySet<TraceEvent['kind']> = new Set(['send', 'write', 'flush'])

const keyOf = ({ node, at }: TraceEvent): string => `${at} ${node}`

/**
 * Returns the steps in a span of time, without repetitions such as most heartbeats. The sending of a message is a step too.
 *
 * @param most - the largest number of steps. Rare ones are preferred
 */
export function stepsOf(run: Happenings, [from, until]: readonly [number, number], most: number): Step[] {
  const isWithin = ({ at }: TraceEvent): boolean => at >= from && at <= until
  const steps = new Map<string, Step & Record<'effects' | 'received', TraceEvent[]>>()
  const add = (event: TraceEvent, text: string): void => {
    if (steps.has(keyOf(event)) || steps.size >= most || !isWithin(event)) return
    steps.set(keyOf(event), { text, node: event.node!, at: event.at, effects: [], received: [] })
  }
  for (const { event, text } of newsIn(run.all.filter((one) => isWithin(one.event)))) {
    const sent = event.peer === undefined ? undefined : run.events[event.cause!]
    if (event.kind !== 'drop' && event.node !== undefined) add(event, text)
    if (sent !== undefined) add(sent, `${sent.node} sends ${run.names.get(sent.id)}`)
    if (event.kind === 'deliver' && isWithin(sent!)) steps.get(keyOf(event))?.received.push(sent!)
  }
  for (const event of run.events) if (EFFECTS.has(event.kind)) steps.get(keyOf(event))?.effects.push(event)
  return [...steps.values()]
}
