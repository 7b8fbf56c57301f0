import { shareClassIdentity } from '../input/index.js'

/** Resource limits of one run. A run that reaches one gets the verdict `undecided`, with a message that names the limit. @public */
export interface Limits {
  /**
   * The maximum number of events in a run. Default: 20,000,000. If this is not set, runaway message or timer growth also ends a run: after
   * 50,000 events plus 6,000 per node, it ends if half of its events happened in the last third of its time, at more than 3,000 per node and
   * second.
   */
  readonly events: number
  /** The maximum number of messages, timers and other events that are queued at the same time. */
  readonly pending: number
  /** The maximum virtual time of a run, ms. Default: 24 hours, or twice the duration of the scenario if that is longer. */
  readonly virtualMs: number
  /**
   * The infinite-loop limit: how many steps a handler may take for one event, or Go code between two waits. A loop iteration is at least one
   * step. Unlike the other limits, exceeding it fails the run, as a violation of `handlers-return`. Default: 2,000,000,000.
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
      /** Set if the run was aborted for runaway event growth: the time after which half of all events happened, ms. */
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
