/** Records the steps that lead to a failure, and measures how far another run follows them. */
import * as v from 'valibot'
import type { Violation } from '../../../checks/check/index.js'
import type { Trace, TraceEvent } from '../../../engine/trace/index.js'
import {
  type EventDescription,
  DescribedRun,
  MAX_EVENTS,
  rankDistinctiveEvents,
} from '../../run/further/described-run.js'

interface FailureStep {
  readonly text: string
  /** The indices of the steps that directly precede this step. Unrelated steps may come in any order. */
  readonly after: readonly number[]
}

/** The steps that lead to a failure. @internal */
export interface FailurePattern {
  readonly steps: readonly FailureStep[]
  /** The timer durations in the failing run, ms. Comparing them with a new run shows how much a code change has scaled the timeouts. */
  readonly waits: Readonly<Record<string, number>>
}

/** The maximum number of stored steps. Sets of steps are bit masks, with one bit per step. */
const MAX_STEPS = 30

/** The number of runs that must lack a step before it counts as absent. A few runs may miss it by chance. */
const MIN_RUNS_WITHOUT_STEP = 20

export const failurePatternSchema = v.strictObject({
  steps: v.pipe(
    v.array(
      v.strictObject({
        text: v.string('the description of a step'),
        after: v.array(v.number('the position of a step'), 'an array of positions'),
      }),
      'an array of steps',
    ),
    v.maxLength(MAX_STEPS, `at most ${MAX_STEPS} steps`),
    v.check(
      (steps) => steps.every(({ after }, i) => after.every((n) => n in steps && n < i)),
      'steps whose field "after" names earlier steps',
    ),
  ),
  waits: v.record(v.string(), v.number('a number of milliseconds')),
})

/** Extracts the steps that lead to a violation; undefined if the trace has gaps or is too long. */
export function extractFailurePattern(trace: Trace, violation: Violation): FailurePattern | undefined {
  if (trace.gaps.length > 0 || trace.length > MAX_EVENTS) return undefined
  const run = new DescribedRun(trace)
  const before = run.all.slice(0, findViolatingEvent(run.all, violation) + 1)
  const last = violation.at === undefined ? undefined : before.at(-1)
  const chosen = rankDistinctiveEvents(before, last).slice(0, MAX_STEPS)
  return {
    steps: orderCausally(
      chosen.sort((a, b) => a.event.id - b.event.id),
      run.events,
    ),
    waits: run.waits(),
  }
}

/** Returns the position of the event whose handler violated the check. A fix changes the effects of that handler, so they are left out. */
function findViolatingEvent(all: readonly EventDescription[], { at }: Violation): number {
  if (at === undefined) return all.length - 1
  const isEffect = ({ kind, at: time }: TraceEvent): boolean =>
    kind === 'write' || kind === 'exit' || (kind === 'drop' && time === at)
  return all.findLastIndex(({ event }) => event.at <= at && !isEffect(event))
}

/** Orders steps by happens-before (Lamport). In addition, an operation follows all completed operations, both ends of a link follow its lost messages, and a fault is a barrier for all steps. */
function orderCausally(chosen: readonly EventDescription[], events: readonly TraceEvent[]): FailureStep[] {
  const pastOfEvent: number[] = []
  const pastOfNode = new Map<string | undefined, number>()
  const pasts: number[] = []
  let ofEnded = 0
  let ofFaults = 0
  for (const { id, kind, node, peer, cause = -1 } of events) {
    let past = (pastOfEvent[cause] ?? 0) | ofFaults
    const isChosen = chosen[pasts.length]?.event.id === id
    if (isChosen && kind === 'fault') past = 2 ** pasts.length - 1
    if (kind !== 'drop') past |= pastOfNode.get(node) ?? 0
    if (kind === 'invoke') past |= ofEnded
    if (kind === 'complete') ofEnded |= past
    if (isChosen) past |= 1 << (pasts.push(past) - 1)
    if (isChosen && kind === 'fault') ofFaults = past
    pastOfEvent[id] = past
    for (const one of kind === 'drop' ? [node, peer] : [node])
      pastOfNode.set(one, past | (pastOfNode.get(one) ?? 0))
  }
  const positionsIn = (bits: number): number[] => [...pasts.keys()].filter((i) => bits & (1 << i))
  return chosen.map(({ text }, i) => {
    const indirect = positionsIn(pasts[i]).reduce((bits, n) => bits | pasts[n], 0)
    return { text, after: positionsIn(pasts[i] & ~indirect) }
  })
}

/** How many of a stored failure's steps a run reproduces. */
export interface FailurePatternMatch {
  /** The number of the stored failure's steps that occurred in this run in the stored order. */
  readonly followed: number
  /** The index of the first step that did not occur. */
  readonly missing: number | undefined
  /** The earliest time at which the first missing step could have occurred, ms. */
  readonly due: number
  /** The time of the last step that has occurred, ms; undefined if none has. */
  readonly last: number | undefined
}

/** Matches each stored step with the earliest fitting event after the events of its predecessors. */
export function matchFailurePattern(run: DescribedRun, { steps }: FailurePattern): FailurePatternMatch {
  const occurrences = new Map(steps.map(({ text }) => [text, [] as number[]]))
  for (const { text, event } of run.all) occurrences.get(text)?.push(event.id)
  const ids: number[] = []
  const missing: number[] = []
  for (const { text, after } of steps) {
    const from = Math.max(-1, ...after.map((n) => ids[n]))
    const id = occurrences.get(text)!.find((one) => one > from)
    if (id === undefined) missing.push(ids.length)
    ids.push(id ?? from)
  }
  return {
    followed: steps.length - missing.length,
    missing: missing.at(0),
    due: run.events[ids[missing[0]]]?.at ?? 0,
    last: run.events[Math.max(...ids)]?.at,
  }
}

/** Finds a step of a stored failure that no run has, in any order. A user can verify this in the trace of the stored plan. */
export class AbsentSteps {
  runs = 0
  private hasUnknownEvents = false
  private readonly texts = new Set<string>()

  add(run: DescribedRun, trace: Trace): void {
    for (const { text } of run.all) this.texts.add(text)
    this.hasUnknownEvents ||= trace.gaps.length > 0 || trace.length > MAX_EVENTS
    this.runs++
  }

  /** Returns the index of the first such step; undefined if the runs do not show one. */
  findFirst({ steps }: FailurePattern): number | undefined {
    if (this.runs < MIN_RUNS_WITHOUT_STEP || this.hasUnknownEvents) return undefined
    const index = steps.findIndex(({ text }) => this.lacks(text))
    return index < 0 ? undefined : index
  }

  private lacks(step: string): boolean {
    // Timers and files are details of the code, which a fix or a refactoring often renames.
    if (/^\S+ (handles its timer|writes) /.test(step)) return false
    // A trace does not show whether a message counts as late, and one without a name may have got one since.
    const [before, after] = step.replace(/ late$/, '').split(/\b(?:a message|a request|an operation)\b/)
    if (after === undefined) return !this.texts.has(before)
    return ![...this.texts].some((text) => text.startsWith(before) && text.endsWith(after))
  }
}

/** Returns the ratios of a run's timer durations to the stored durations, omitting ratios near 1. */
export function getTimerRatios(run: DescribedRun, { waits }: FailurePattern): number[] {
  const factors = Object.entries(run.waits()).map(([name, ms]) => Number((ms / waits[name]).toPrecision(3)))
  return factors.filter((factor) => factor > 0.01 && factor < 100 && Math.abs(factor - 1) > 0.03)
}
