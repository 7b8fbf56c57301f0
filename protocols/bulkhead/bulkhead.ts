import type { Env } from 'seedbed'
import type {
  ConcurrencyLimits,
  Context,
  Failure,
  Operation,
  Policy,
  Result,
} from 'seedbed/protocols/service'
import { ConcurrencyLimit } from '../service/service.js'
import { readOptions } from '../common/read-options.js'
import { CONCURRENCY_RULES } from '../common/service-rules.js'

/** Noted as `bulkhead-queue` when a call begins to wait, has waited, or is rejected. @internal */
export interface BulkheadQueueNote {
  readonly event: 'wait' | 'waited' | 'reject'
}

/**
 * Limits how many calls to another service run at the same time. If that service hangs, the rest of this one keeps working
 * (Nygard, Release It!, "Bulkheads").
 * @public
 */
export class Bulkhead {
  protected readonly limit: ConcurrencyLimit

  constructor(
    protected readonly env: Env,
    limits: ConcurrencyLimits,
  ) {
    this.limit = new ConcurrencyLimit(
      readOptions('bulkhead', limits, CONCURRENCY_RULES, new.target !== Bulkhead),
    )
  }

  /** The bulkhead as a policy. */
  readonly policy: Policy = (next) => (context) => this.execute(next, context)

  /** The number of running calls. */
  get running(): number {
    return this.limit.running
  }

  protected async execute<T>(next: Operation<T>, context: Context): Promise<Result<T>> {
    const entering = this.limit.enter(context)
    const refusal = entering instanceof Promise ? await this.queued(entering) : entering
    if (refusal?.code === 'rejected') this.noteQueue('reject')
    if (refusal !== undefined) return refusal
    this.note('enter')
    try {
      return await next(context)
    } finally {
      this.note('leave')
      this.limit.leave()
    }
  }

  private async queued(entering: Promise<Failure | undefined>): Promise<Failure | undefined> {
    this.noteQueue('wait')
    const refusal = await entering
    this.noteQueue('waited')
    return refusal
  }

  private noteQueue(event: BulkheadQueueNote['event']): void {
    this.env.note('bulkhead-queue', { event } satisfies BulkheadQueueNote)
  }

  /** Notes when a call takes a place and when it leaves, for checks. */
  protected note(event: 'enter' | 'leave'): void {
    this.env.note('bulkhead', { event })
  }
}

/**
 * Returns a bulkhead as a policy.
 *
 * @example
 * ```ts
 * import type { Env } from 'seedbed'
 * import { bulkhead } from 'seedbed/protocols/bulkhead'
 * const payments = (env: Env) => bulkhead(env, { concurrency: 10, queue: 20 })
 * ```
 * @public
 */
export function bulkhead(env: Omit<Env, 'send' | 'call'>, limits: ConcurrencyLimits): Policy {
  return new Bulkhead(env as Env, limits).policy
}
