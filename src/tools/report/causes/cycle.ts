import { grouped, triggerOf } from './repeats.js'
import type { Step } from './steps.js'

/** One turn of what a system repeats until the end of its run. */
export interface Cycle {
  /** One step of each kind, in the order of time. */
  readonly steps: readonly Step[]
  /** The number of further kinds. */
  readonly omitted: number
  /** The length of the turn, ms. */
  readonly period: number
}

const MOST_STEPS = 10
/** The number of times that a step must occur to be part of a cycle. */
const FEWEST = 3

const kindOf = (step: Step): string =>
  `${step.event.node} ${triggerOf(step)} ${step.received?.isOfProgram ? '' : step.sent.at(0)?.name}`

/**
 * Returns the last whole turn of the slowest step that keeps recurring; undefined if none does.
 *
 * @param from - the end of the faults, ms
 * @param end - the end of the run, ms
 */
export function cycleOf(all: readonly Step[], from: number, end: number): Cycle | undefined {
  const calm = all.filter(({ event }) => event.at >= from && event.kind !== 'fault')
  const gapOf = (own: readonly Step[]): number => (own.at(-1)!.event.at - own[0].event.at) / (own.length - 1)
  const recurring = [...grouped(calm, kindOf).values()].filter(
    (own) => own.length >= FEWEST && end - own.at(-1)!.event.at < FEWEST * gapOf(own),
  )
  if (recurring.length === 0) return undefined
  // A turn reads best if it begins with a timer or a request of a client.
  const drivers = recurring.filter(([{ received }]) => received === undefined)
  const slowest = (drivers.length > 0 ? drivers : recurring).reduce((a, b) =>
    gapOf(b) > 1.2 * gapOf(a) ? b : a,
  )
  const [first, next] = slowest.slice(-2).map(({ event }) => event)
  const steps = recurring
    .flatMap((own) => own.find(({ event }) => event.id >= first.id && event.id < next.id) ?? [])
    .sort((a, b) => a.event.id - b.event.id)
  return {
    steps: steps.slice(0, MOST_STEPS),
    omitted: Math.max(0, steps.length - MOST_STEPS),
    period: next.at - first.at,
  }
}
