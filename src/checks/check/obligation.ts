import { invalidValue, rejectUnknownFields } from '../../engine/input/index.js'
import { type CheckResult, PASS, type RunView } from './check.js'

/** Options of liveness properties. @public */
export interface LivenessOptions {
  /**
   * The time limit, ms of virtual time. It starts when faults have ended, or when the event begins to be expected, if that is later. It
   * requests a recovery phase of at least this length. Default: the length of the recovery phase that other checks request.
   */
  readonly within?: number
  /**
   * Whether the awaited event needs additional requests, as a circuit breaker does to close. If it does not happen while the clients are idle,
   * the run is repeated with clients that keep sending. With `true`, the run passes if the event happens then. By default, the check must also
   * hold after those requests stop, and the run passes with a warning. With `false` there is no second run.
   */
  readonly load?: boolean
}

/** Returns the time limit in the options of a check. @throws InputError for an unknown option or an invalid limit */
export function parseLivenessLimit(name: string, options: LivenessOptions): number | undefined {
  rejectUnknownFields(name, options, { within: true, load: true })
  const { within, load = true } = options
  if (typeof load !== 'boolean') throw invalidValue(`${name}.load`, 'true or false', load)
  if (within === undefined || (typeof within === 'number' && within >= 0 && within < Infinity)) return within
  throw invalidValue(`${name}.within`, 'a non-negative number of milliseconds', within)
}

/**
 * An event that a liveness check still awaits. There is no deadline while faults are injected, because no finite unfair run disproves
 * liveness. The recovery phase has a deadline, like the temperature of hot states in P#.
 */
export class LivenessObligation {
  private since: number | undefined

  /** @param describeMissing - the missing event, as a clause: `it had not come true` */
  constructor(
    private readonly name: string,
    private readonly run: RunView,
    private readonly options: LivenessOptions,
    private readonly describeMissing: (since: number) => string,
  ) {}

  arise(): void {
    this.since ??= this.run.now()
  }

  discharge(): void {
    this.since = undefined
  }

  get open(): boolean {
    return this.since !== undefined
  }

  /** Returns whether the recovery phase should continue to wait for the event. */
  waits(): boolean {
    const due = this.due()
    return due !== undefined && this.run.now() < due
  }

  /** Returns the violation message if the deadline has passed. */
  late(): string | undefined {
    if (this.since === undefined || this.run.fairPhase === undefined) return
    const due = this.due()
    return due !== undefined && this.run.now() > due ? this.reportOverdue(this.since) : undefined
  }

  /** Returns the verdict if the run ends now. */
  end(): CheckResult {
    const { name, run, since } = this
    if (since === undefined) return PASS
    const describeMissing = this.describeMissing(since)
    if (run.fairPhase === undefined)
      return createUndecidedResult(
        `${name}: ${describeMissing}, and the run had no fair phase. The option within adds one`,
      )
    const due = this.due()
    if (due === undefined)
      return createUndecidedResult(
        `${name}: ${describeMissing}, and no quorum of servers was left to bring it about`,
      )
    const { from, core } = run.fairPhase
    if (run.now() >= due)
      return {
        verdict: 'fail',
        message: this.reportOverdue(since),
        details: { since, from: Math.max(since, from), core, due },
      }
    return createUndecidedResult(
      `${name}: ${describeMissing} by ${run.now()} ms, when the fair phase ended, and had until ${due} ms`,
    )
  }

  /** Returns the deadline; undefined while faults are injected, or if too few servers are left for any progress. */
  private due(): number | undefined {
    const { since, run, options } = this
    const { fairPhase } = run
    if (since === undefined || fairPhase === undefined || fairPhase.core.length === 0) return
    return Math.max(since, fairPhase.from) + (options.within ?? fairPhase.length)
  }

  private reportOverdue(since: number): string {
    const { run } = this
    run.overdue?.(this.name, this.options.load)
    const { from, faultsEnded = from, core } = run.fairPhase!
    const whole = core.length === 1 ? `${core[0]} was up` : `${core.join(', ')} could talk to each other`
    return `${this.describeMissing(since)} by ${run.now()} ms, though faults had ended at ${faultsEnded} ms and ${whole}`
  }
}

function createUndecidedResult(reason: string): CheckResult {
  return { verdict: 'undecided', reason }
}
