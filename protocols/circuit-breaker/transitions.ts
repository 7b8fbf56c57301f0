import { SHOWN_AS } from '../common/shown-as.js'
import type { CircuitBreakerOptions, WindowKind } from './presets.js'

/** Each change of state starts a new era. A call belongs to the era in which it was let through. */
interface BaseState {
  readonly era: number
  readonly window: CallWindow
}

/** Calls pass and are counted. @internal */
export interface Closed extends BaseState {
  readonly name: 'closed'
}

/** Calls are rejected. @internal */
export interface Open extends BaseState {
  readonly name: 'open'
  /** The time of the change to this state by the monotonic clock, ms. */
  readonly since: number
}

/** A few calls pass as probes. @internal */
export interface HalfOpen extends BaseState {
  readonly name: 'half-open'
  readonly since: number
  /** The number of admitted probes, except cancelled ones. */
  readonly admitted: number
  /** The results of the probes. */
  readonly probes: CallWindow
}

/** Held open by `forceOpen()`. @internal */
export interface ForcedOpen extends BaseState {
  readonly name: 'forced-open'
}

/** Switched off: all calls pass and none is counted. @internal */
export interface Disabled extends BaseState {
  readonly name: 'disabled'
}

/** @internal */
export type BreakerState = Closed | Open | HalfOpen | ForcedOpen | Disabled

/** An event of a breaker, with its time by the monotonic clock, ms. @internal */
export type BreakerEvent =
  /** A call requests admission. */
  | { readonly type: 'ask'; readonly at: number }
  /** A call that began in `era` has succeeded. */
  | { readonly type: 'success'; readonly at: number; readonly era: number; readonly slow: boolean }
  /** A call that began in `era` has failed. */
  | { readonly type: 'failure'; readonly at: number; readonly era: number; readonly slow: boolean }
  /** A call that began in `era` has ended without information about the service, for example by a cancellation. */
  | { readonly type: 'ignored'; readonly at: number; readonly era: number }
  | { readonly type: 'force-open'; readonly at: number }
  | { readonly type: 'disable'; readonly at: number }
  /** `reset()` was called. */
  | { readonly type: 'reset'; readonly at: number }

/** How a call is handled; `none` for other events. @internal */
export type BreakerEffect = 'admit' | 'probe' | 'reject' | 'wait' | 'none'

/** The state after an event, and how the call is handled. @internal */
export interface Step {
  readonly state: BreakerState
  readonly effect: BreakerEffect
}

/** The numbers of calls in a window. @internal */
export interface Counts {
  readonly asked: number
  readonly answered: number
  readonly failed: number
  readonly slow: number
}

interface Bucket {
  readonly begins: number
  asked: number
  answered: number
  failed: number
  slow: number
}

/**
 * The calls that a breaker considers. A window by count has a bucket for each answer, a window by time one for each period.
 * @internal
 */
export class CallWindow {
  private buckets: Bucket[] = []

  constructor(private readonly kind: WindowKind) {}

  /** The most calls that the window holds. */
  get capacity(): number {
    return this.kind.kind === 'count' ? this.kind.size : Infinity
  }

  /** Counts a call that requests admission. */
  asked(at: number): void {
    if (this.kind.kind === 'time') this.bucketAt(at).asked++
  }

  /** Counts a response. */
  answered(at: number, failed: boolean, slow: boolean): void {
    const bucket = this.bucketAt(at)
    bucket.answered++
    if (this.kind.kind === 'count') bucket.asked++
    if (failed) bucket.failed++
    if (slow) bucket.slow++
  }

  /** @internal */
  [SHOWN_AS](): string {
    const sum = (count: 'answered' | 'failed' | 'slow'): number =>
      this.buckets.reduce((all, bucket) => all + bucket[count], 0)
    return `${sum('failed')} of ${sum('answered')} failed${sum('slow') === 0 ? '' : ` and ${sum('slow')} slow`}`
  }

  counts(at: number): Counts {
    this.forget(at)
    const sum = { asked: 0, answered: 0, failed: 0, slow: 0 }
    for (const bucket of this.buckets) {
      sum.asked += bucket.asked
      sum.answered += bucket.answered
      sum.failed += bucket.failed
      sum.slow += bucket.slow
    }
    return sum
  }

  private bucketAt(at: number): Bucket {
    const { kind } = this
    const begins = kind.kind === 'count' ? at : at - (at % (kind.ms / kind.buckets))
    const last = this.buckets.at(-1)
    if (kind.kind === 'time' && last?.begins === begins) return last
    const bucket = { begins, asked: 0, answered: 0, failed: 0, slow: 0 }
    this.buckets.push(bucket)
    this.forget(at)
    return bucket
  }

  private forget(at: number): void {
    const { kind, buckets } = this
    if (kind.kind === 'count') this.buckets = buckets.slice(-kind.size)
    else this.buckets = buckets.filter(({ begins }) => begins > at - kind.ms)
  }
}

/** Returns whether the share of failed or slow calls in a window reaches the threshold for opening. */
export function reachesThreshold(
  window: CallWindow,
  at: number,
  options: CircuitBreakerOptions,
  minimum: number,
): boolean {
  const { failureRate, strict, slow, rateOf } = options
  const counts = window.counts(at)
  const calls = counts[rateOf]
  if (calls < Math.min(minimum, window.capacity)) return false
  // Divide instead of multiplying: in floating point, 0.55 * 100 is above 55, but 55 / 100 is 0.55.
  const exceeds = (count: number, rate: number): boolean =>
    strict ? count / calls > rate : count / calls >= rate
  return exceeds(counts.failed, failureRate) || (slow !== undefined && exceeds(counts.slow, slow.rate))
}

/** Returns how many results of probes a half-open breaker awaits. */
export const countAwaitedProbes = ({ probes, probesJudged, minimumCalls }: CircuitBreakerOptions): number =>
  probesJudged === 'by-rate-at-minimum' ? Math.min(probes, Math.max(1, minimumCalls)) : probes

/** Returns whether a breaker that has been half-open for `ms` must open again. */
export const isHalfOpenOver = (ms: number, { halfOpenFor }: CircuitBreakerOptions): boolean =>
  halfOpenFor > 0 && ms >= halfOpenFor

type EventOfType<T extends BreakerEvent['type']> = Extract<BreakerEvent, { type: T }>

type StateNamed<N extends BreakerState['name']> = Extract<BreakerState, { name: N }>

type Transition<N extends BreakerState['name'], T extends BreakerEvent['type']> = (
  state: StateNamed<N>,
  event: EventOfType<T>,
  options: CircuitBreakerOptions,
) => Step

/** The rules: for each state and event, the next state and the effect. @public */
export type Transitions = {
  readonly [N in BreakerState['name']]: { readonly [T in BreakerEvent['type']]: Transition<N, T> }
}

type ResultEvent = EventOfType<'success'> | EventOfType<'failure'>

const toStep = (state: BreakerState, effect: Step['effect'] = 'none'): Step => ({ state, effect })

/** Starts a new era in the closed state. @internal */
export function closed(
  { era, window }: Pick<BreakerState, 'era' | 'window'>,
  options: CircuitBreakerOptions,
): Closed {
  return {
    name: 'closed',
    era: era + 1,
    window: options.keepsWindow ? window : new CallWindow(options.window),
  }
}

/** Starts a new era in the open state. @internal */
export function open({ era, window }: BreakerState, at: number): Open {
  return { name: 'open', era: era + 1, window, since: at }
}

/** Starts a new era in the half-open state, with the first probe sent. @internal */
export function halfOpen(
  { era, window }: BreakerState,
  at: number,
  { probes }: CircuitBreakerOptions,
): HalfOpen {
  return {
    name: 'half-open',
    era: era + 1,
    window,
    since: at,
    admitted: 1,
    probes: new CallWindow({ kind: 'count', size: probes }),
  }
}

/** Returns whether a response counts: it belongs to the current era, or late responses count as well. */
function shouldCountResult(
  state: BreakerState,
  event: ResultEvent,
  { lateAnswers }: CircuitBreakerOptions,
): boolean {
  if (event.era === state.era || lateAnswers === 'counted' || lateAnswers === 'decisive') return true
  return lateAnswers === 'failures-counted' && event.type === 'failure'
}

function handleResultWhileClosed(state: Closed, event: ResultEvent, options: CircuitBreakerOptions): Step {
  if (!shouldCountResult(state, event, options)) return toStep(state)
  const failed = event.type === 'failure'
  state.window.answered(event.at, failed, event.slow)
  const canOpen = failed || options.judgesSuccesses
  const shouldOpen = canOpen && reachesThreshold(state.window, event.at, options, options.minimumCalls)
  return toStep(shouldOpen ? open(state, event.at) : state)
}

function handleResultWhileHalfOpen(
  state: HalfOpen,
  event: ResultEvent,
  options: CircuitBreakerOptions,
): Step {
  if (!shouldCountResult(state, event, options)) return toStep(state)
  const failed = event.type === 'failure'
  state.probes.answered(event.at, failed, event.slow)
  if (options.keepsWindow) state.window.answered(event.at, failed, event.slow)
  const awaited = countAwaitedProbes(options)
  const all = state.probes.counts(event.at).answered >= awaited
  if (options.probesJudged === 'each') {
    if (failed) return toStep(open(state, event.at))
    return toStep(all ? closed(state, options) : state)
  }
  if (!all) return toStep(state)
  const shouldOpen = reachesThreshold(state.probes, event.at, options, awaited)
  return toStep(shouldOpen ? open(state, event.at) : closed(state, options))
}

/** opossum becomes half-open by a timer, and takes the next result for that of its probe. */
function handleResultWhileOpen(state: Open, event: ResultEvent, options: CircuitBreakerOptions): Step {
  if (options.lateAnswers !== 'decisive') return toStep(state)
  const failed = event.type === 'failure'
  state.window.answered(event.at, failed, event.slow)
  if (event.at - state.since < options.openFor) return toStep(state)
  return toStep(failed ? open(state, event.at) : closed(state, options))
}

function handleCallWhileHalfOpen(
  state: HalfOpen,
  { at }: EventOfType<'ask'>,
  options: CircuitBreakerOptions,
): Step {
  const isFull = state.admitted >= options.probes
  const isOver = isHalfOpenOver(at - state.since, options)
  // A call that waits will ask again, and is counted then.
  if (isFull && !isOver && options.whileProbing === 'wait') return toStep(state, 'wait')
  state.window.asked(at)
  if (!isFull) return toStep({ ...state, admitted: state.admitted + 1 }, 'probe')
  return toStep(isOver ? open(state, at) : state, 'reject')
}

function handleCallWhileOpen(state: Open, { at }: EventOfType<'ask'>, options: CircuitBreakerOptions): Step {
  state.window.asked(at)
  if (at - state.since < options.openFor) return toStep(state, 'reject')
  return toStep(halfOpen(state, at, options), 'probe')
}

/** Manual commands work the same in every state. */
const manualTransitions = {
  'force-open': ({ era, window }: BreakerState): Step =>
    toStep({ name: 'forced-open', era: era + 1, window }),
  disable: ({ era, window }: BreakerState): Step => toStep({ name: 'disabled', era: era + 1, window }),
  reset: (state: BreakerState, _event: BreakerEvent, options: CircuitBreakerOptions): Step =>
    toStep(closed(state, { ...options, keepsWindow: false })),
}

/** The transitions of states that ignore the results of calls. */
const ignoreResults = {
  success: (state: BreakerState): Step => toStep(state),
  failure: (state: BreakerState): Step => toStep(state),
  ignored: (state: BreakerState): Step => toStep(state),
}

/** The transition table of the breaker. @public */
export const transitions: Transitions = {
  closed: {
    ask(state, { at }) {
      state.window.asked(at)
      return toStep(state, 'admit')
    },
    success: handleResultWhileClosed,
    failure: handleResultWhileClosed,
    ignored: (state) => toStep(state),
    ...manualTransitions,
  },
  open: {
    ask: handleCallWhileOpen,
    success: handleResultWhileOpen,
    failure: handleResultWhileOpen,
    ignored: (state) => toStep(state),
    ...manualTransitions,
  },
  'half-open': {
    ask: handleCallWhileHalfOpen,
    success: handleResultWhileHalfOpen,
    failure: handleResultWhileHalfOpen,
    // A cancelled probe frees its slot.
    ignored: (state, { era }) =>
      toStep(era === state.era ? { ...state, admitted: state.admitted - 1 } : state),
    ...manualTransitions,
  },
  'forced-open': { ask: (state) => toStep(state, 'reject'), ...ignoreResults, ...manualTransitions },
  disabled: { ask: (state) => toStep(state, 'admit'), ...ignoreResults, ...manualTransitions },
}

/** Returns the step that the table gives for an event. @internal */
export function step(
  state: BreakerState,
  event: BreakerEvent,
  options: CircuitBreakerOptions,
  table: Transitions = transitions,
): Step {
  const cell = table[state.name][event.type] as Transition<any, any>
  return cell(state, event, options)
}
