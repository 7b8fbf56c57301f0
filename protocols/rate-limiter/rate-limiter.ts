import type { Env } from 'seedbed'
import { failure, type Policy } from 'seedbed/protocols/service'
import * as rule from '../common/option-rules.js'
import { readOptions } from '../common/read-options.js'

/** Options of a `RateLimiter`. @public */
export interface RateLimiterOptions {
  /** The number of calls per second in the long run. */
  readonly rate: number
  /** The number of calls that may pass at once after a pause. */
  readonly burst: number
}

const RULES: rule.OptionRules<RateLimiterOptions> = {
  rate: rule.required(rule.nonNegative),
  burst: rule.required(rule.nonNegative),
}

/**
 * A token bucket. It fills at `rate` up to `burst`, and each call takes one token. In any time t, at most burst + rate · t calls
 * pass. It uses the monotonic clock, so a jump of the wall clock has no effect.
 * @public
 */
export class RateLimiter {
  private tokens: number
  private filledAt: number

  constructor(
    protected readonly env: Env,
    protected readonly options: RateLimiterOptions,
  ) {
    this.options = readOptions('rateLimiter', options, RULES, new.target !== RateLimiter)
    this.tokens = options.burst
    this.filledAt = this.clock()
  }

  /** The limiter as a policy. */
  readonly policy: Policy = (next) => (context) => {
    const taken = this.take()
    // For checks: a call has passed or was rejected.
    this.env.note(taken ? 'rate-limiter' : 'rate-limited', { at: this.env.uptime() })
    if (!taken) return Promise.resolve(failure('rejected', 'rate-limited'))
    return next(context)
  }

  /** Takes a token. Returns false if there is none. */
  take(): boolean {
    const { rate, burst } = this.options
    const now = this.clock()
    this.tokens = Math.min(burst, this.tokens + ((now - this.filledAt) * rate) / 1000)
    this.filledAt = now
    // The tolerance compensates for rounding when fractions of tokens are added.
    if (this.tokens < 1 - 1e-9) return false
    this.tokens -= 1
    return true
  }

  protected clock(): number {
    return this.env.uptime()
  }
}

/**
 * Returns a rate limiter as a policy.
 *
 * @example
 * ```ts
 * import type { Env } from 'seedbed'
 * import { rateLimiter } from 'seedbed/protocols/rate-limiter'
 * const modest = (env: Env) => rateLimiter(env, { rate: 100, burst: 20 })
 * ```
 * @public
 */
export function rateLimiter(env: Omit<Env, 'send' | 'call'>, options: RateLimiterOptions): Policy {
  return new RateLimiter(env as Env, options).policy
}
