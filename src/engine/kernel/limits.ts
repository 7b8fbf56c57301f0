import { shareClassIdentity } from '../input/index.js'

/** Limits of one run. A run that reaches a limit ends undecided, with a message that names the limit. @public */
export interface Limits {
  /**
   * The number of events handled. Default: 20,000,000. If messages or timers multiply, the limit is much lower: from 50,000 events on, plus
   * 6,000 for each node, a run ends if half of its events happened in the last third of its time, at more than 3,000 for each node and
   * second.
   */
  readonly events: number
  /** The number of messages, timers and other events that wait at the same time. */
  readonly pending: number
  /** Virtual time, ms. Default: 24 hours, or twice the duration of the scenario if that is longer. */
  readonly virtualMs: number
  /**
   * The number of steps that a handler may take for one event. A loop iteration is at least one step. For Go, the count runs from one wait to
   * the next. A handler that takes more violates `handlers-return`, so this limit fails the run. Default: 2,000,000,000.
   */
  readonly steps?: number
}

/** @internal */
export const defaultLimits: Limits = { events: 20_000_000, pending: 1_000_000, virtualMs: 86_400_000 }

const LIMIT_DESCRIPTIONS: Record<LimitError['limit'], string> = {
  events: 'events handled',
  pending: 'messages and timers waiting at one moment',
  virtualMs: 'ms of virtual time',
}

/** The error of a run that has reached a limit. @public */
export class LimitError extends Error {
  override readonly name = 'LimitError'

  constructor(
    readonly limit: 'events' | 'pending' | 'virtualMs',
    readonly allowed: number,
    /** The time of the error, ms of virtual time. */
    readonly at: number,
    /** A human-readable summary of the events that kept the run busy. */
    busy: {
      readonly with: string
      readonly standsStill?: boolean
      /** The time since which half of all events happened, ms; undefined if they did not multiply. */
      readonly since?: number
    } = { with: '' },
  ) {
    const reached = `the limit of ${allowed} ${LIMIT_DESCRIPTIONS[limit]} was reached at ${at} ms`
    const loop = limit === 'virtualMs' ? '' : ', or look for an endless loop'
    const most = limit === 'pending' ? 'Most frequent among them' : 'Most frequent at the end'
    const sentence =
      busy.standsStill === true
        ? `${reached}, where virtual time stands still: look for an endless loop that takes no time`
        : busy.since === undefined
          ? `${reached}: raise limits.${limit}${loop}`
          : `messages or timers multiply: of ${allowed} events up to ${at} ms, half happened after ${busy.since} ms. Look for a handler that sends several messages for each one it gets, or set limits.events if the scenario needs so many`
    super(sentence + (busy.with === '' ? '' : `. ${most}: ${busy.with}`))
  }
}
shareClassIdentity('LimitError', LimitError)
