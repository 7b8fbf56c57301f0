import type { Env, RandomStream } from 'seedbed'
import type { Context, Failure, Operation, Policy, Result } from 'seedbed/protocols/service'
import { finiteTime, timeOrInfinity } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readOptions } from '../common/read-options.js'

/** Options of a `Retry`. @public */
export interface RetryOptions {
  /** The largest number of attempts, including the first. */
  readonly attempts: number
  readonly backoff: Backoff
  /** The budget for retries. Requests with the same budget share its limit. Default: none, so every failure may be retried. */
  readonly budget?: RetryBudget
  /** Selects the failures that are retried. Default: `transient`. If a request may run twice, its method must be idempotent. */
  readonly retries?: (failure: Failure) => boolean
}

const RULES: rule.OptionRules<RetryOptions> = {
  attempts: rule.required(rule.integer(1)),
  backoff: rule.required({ ...rule.func, expected: 'a function, such as fixed(50)' }),
  budget: { expected: 'a RetryBudget', accepts: (value) => 'withdraw' in Object(value) },
  retries: rule.func,
}
const ONE_ATTEMPT_RULES = { ...RULES, backoff: rule.func }

/** Noted as `retry` when an attempt begins. @internal */
export interface RetryNote {
  /** The number of the request, counted from 1 by each `Retry`. */
  readonly request: number
  readonly attempt: number
  /** The planned pause before this attempt, ms. */
  readonly pause: number
  /** The remaining time of the request, ms; Infinity without a deadline. */
  readonly remaining: number
  /** The failure that caused this attempt. */
  readonly after?: Pick<Failure, 'code' | 'reason'>
  /** The duration of the previous attempt, and the time between its end and this attempt, ms, by the clock of the node. */
  readonly took?: number
  readonly waited?: number
}

/**
 * Returns whether a retry may succeed: the service was unavailable, its queue was full, or no answer arrived in time. A rejection
 * by the service itself is final, and an open breaker or an empty bucket does not change within a moment.
 * @public
 */
export function transient({ code, reason }: Failure): boolean {
  if (code === 'rejected') return reason === 'queue-full'
  return code === 'unavailable' || code === 'deadline-exceeded'
}

/** Retries failed requests after a pause, within the deadline and the budget. @public */
export class Retry {
  private requests = 0

  constructor(
    protected readonly env: Env,
    protected readonly options: RetryOptions,
  ) {
    const rules = options?.attempts > 1 ? RULES : ONE_ATTEMPT_RULES
    this.options = readOptions('retry', options, rules, new.target !== Retry)
  }

  /** The retry as a policy. */
  readonly policy: Policy = (next) => (context) => this.execute(next, context)

  protected async execute<T>(next: Operation<T>, context: Context): Promise<Result<T>> {
    this.options.budget?.deposit()
    const request = ++this.requests
    let pause = 0
    let before: Pick<RetryNote, 'after' | 'took'> = {}
    let ended = this.env.uptime()
    for (let attempt = 1; ; attempt++) {
      const began = this.env.uptime()
      const waited = attempt > 1 && { waited: began - ended }
      this.note({ request, attempt, pause, remaining: context.remaining, ...before, ...waited })
      const result = await this.attempt(next, context, attempt)
      ended = this.env.uptime()
      if (result.ok || !this.mayRetry(result, attempt, context)) return result
      before = { after: { code: result.code, reason: result.reason }, took: ended - began }
      pause = this.pause(attempt, pause)
      if (!this.isWorthWaiting(pause, context)) return result
      await context.sleep(pause)
      // A slow or paused node may have slept longer than intended.
      if (!this.isWanted(context)) return result
    }
  }

  /** Runs one attempt. */
  protected attempt<T>(next: Operation<T>, context: Context, _n: number): Promise<Result<T>> {
    return next(context)
  }

  protected mayRetry(failure: Failure, attempt: number, context: Context): boolean {
    const { attempts, retries = transient } = this.options
    return attempt < attempts && this.isWanted(context) && retries(failure) && this.canAfford(context)
  }

  /** Returns whether the request still has time and was not cancelled. */
  protected isWanted(context: Context): boolean {
    return context.ended === undefined
  }

  protected canAfford(_context: Context): boolean {
    return this.options.budget?.withdraw() ?? true
  }

  protected pause(attempt: number, previous: number): number {
    return this.options.backoff(attempt, previous, this.env.random('retry'))
  }

  /** Returns whether the next attempt can begin before the deadline. */
  protected isWorthWaiting(pause: number, context: Context): boolean {
    return pause < context.remaining
  }

  private note(note: RetryNote): void {
    this.env.note('retry', note)
  }
}

/**
 * Returns a retry as a policy.
 *
 * @example
 * ```ts
 * import type { Env } from 'seedbed'
 * import { fullJitter, retry, RetryBudget } from 'seedbed/protocols/retry'
 * const patient = (env: Env) =>
 *   retry(env, { attempts: 4, backoff: fullJitter({ base: 50, most: 1_000 }), budget: new RetryBudget() })
 * ```
 * @public
 */
export function retry(env: Omit<Env, 'send' | 'call'>, options: RetryOptions): Policy {
  return new Retry(env as Env, options).policy
}

/**
 * Returns the pause before the next attempt, ms.
 *
 * @param attempt - the number of failed attempts, from 1
 * @param previous - the last pause; 0 at first
 * @public
 */
export type Backoff = (attempt: number, previous: number, random: RandomStream) => number

/** Options of backoffs that grow. @internal */
export interface GrowingBackoff {
  /** The first pause, ms. */
  readonly base: number
  /** The longest pause, ms. Without a limit, repeated doubling would overflow. */
  readonly most: number
}

const BACKOFF_RULES: rule.OptionRules<GrowingBackoff> = {
  base: rule.required(finiteTime),
  most: rule.required(timeOrInfinity),
}

/** Always the same pause, ms. Clients that failed together retry together. @public */
export function fixed(ms: number): Backoff {
  return () => ms
}

/**
 * Doubles the pause each time. Clients that failed together still retry together, only later.
 *
 * @example
 * ```ts
 * import { RandomStreams } from 'seedbed/kernel'
 * import { exponential } from 'seedbed/protocols/retry'
 * const backoff = exponential({ base: 10, most: 50 })
 * const random = new RandomStreams(1).get('unused')
 * [1, 2, 3, 4].map((attempt) => backoff(attempt, 0, random)) // => [10, 20, 40, 50]
 * ```
 * @public
 */
export function exponential(options: GrowingBackoff): Backoff {
  const { base, most } = readOptions('exponential', options, BACKOFF_RULES)
  return (attempt) => doubled(base, attempt - 1, most)
}

/**
 * Draws a pause between 0 and the exponential backoff, so that clients that failed together spread out (Brooker, "Exponential
 * Backoff and Jitter", AWS Architecture Blog 2015: full jitter).
 * @public
 */
export function fullJitter(options: GrowingBackoff): Backoff {
  const { base, most } = readOptions('fullJitter', options, BACKOFF_RULES)
  return (attempt, _previous, random) => random.between(0, doubled(base, attempt - 1, most))
}

/** Draws a pause between the base and three times the last pause (decorrelated jitter, from the same article). @public */
export function decorrelatedJitter(options: GrowingBackoff): Backoff {
  const { base, most } = readOptions('decorrelatedJitter', options, BACKOFF_RULES)
  return (_attempt, previous, random) => Math.min(most, random.between(base, Math.max(base, previous) * 3))
}

/** Doubles a time, and stops at `most` before it can overflow. */
function doubled(base: number, times: number, most: number): number {
  let ms = base
  for (let n = 0; n < times && ms < most; n++) ms *= 2
  return Math.min(ms, most)
}

/** Options of a `RetryBudget`. @public */
export interface RetryBudgetOptions {
  /** The number of retries that each request adds. Default: 0.2, so at most one retry for five requests. */
  readonly ratio?: number
  /**
   * The number of retries at the start, which is also the largest balance. It allows clients with few requests to retry. Default:
   * 10.
   */
  readonly reserve?: number
}

const BUDGET_RULES: rule.OptionRules<RetryBudgetOptions> = {
  ratio: rule.nonNegative,
  reserve: rule.nonNegative,
}

/**
 * A budget for retries. Each request adds a small amount, and each retry costs 1; without enough budget nothing is retried. So n
 * requests cause at most n + reserve + ratio · n attempts, whatever fails (Finagle's RetryBudget; "Handling Overload", Site
 * Reliability Engineering, ch. 21).
 *
 * @example
 * ```ts
 * import { RetryBudget } from 'seedbed/protocols/retry'
 * const budget = new RetryBudget({ ratio: 0.5, reserve: 1 })
 * budget.withdraw() // => true
 * budget.withdraw() // => false
 * ```
 * @public
 */
export class RetryBudget {
  private readonly ratio: number
  private readonly reserve: number
  private balance: number

  constructor(options: RetryBudgetOptions = {}) {
    const { ratio = 0.2, reserve = 10 } = readOptions(
      'RetryBudget',
      options,
      BUDGET_RULES,
      new.target !== RetryBudget,
    )
    this.ratio = ratio
    this.reserve = reserve
    this.balance = reserve
  }

  /** Adds the share of a new request. Do not call it for retries. */
  deposit(): void {
    this.balance = Math.min(this.reserve, this.balance + this.ratio)
  }

  /** Pays for one retry. Returns false if the budget is too small. */
  withdraw(): boolean {
    // The tolerance compensates for rounding: ten deposits of 0.1 add up to less than 1.
    if (this.balance < 1 - 1e-9) return false
    this.balance -= 1
    return true
  }
}
