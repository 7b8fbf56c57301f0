import { type Env, type ProcessFactory } from 'seedbed'
import { RateLimiter } from 'seedbed/protocols/rate-limiter'
import { Service } from 'seedbed/protocols/service'
import { positive, positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readOptions } from '../common/read-options.js'
import { readyFactory, withInputErrors } from '../common/ready-factory.js'

/**
 * How many calls are admitted:
 *
 * - `token-bucket`: in any time t, at most `burst` + `rate` · t calls; see `RateLimiter`.
 * - `sliding-log`: at most `limit` calls in any `window`. It stores the time of each call.
 * - `fixed-window`: at most `limit` calls in each full window, so up to twice as many across a border. It stores one number.
 * @public
 */
export type CallLimitOptions =
  | {
      readonly kind: 'token-bucket'
      /** Calls a second. */
      readonly rate: number
      readonly burst: number
    }
  | {
      readonly kind: 'sliding-log' | 'fixed-window'
      readonly limit: number
      /** ms. */
      readonly window: number
    }

/** `checkLimit` checks the kind, and the numbers that it requires. */
export const LIMIT_RULES = {
  kind: rule.required(rule.string),
  rate: positive,
  burst: positive,
  limit: positive,
  window: positiveTime,
}

/** Counts calls, and decides which are admitted. @internal */
export interface CallLimit {
  /** Counts one more call. Returns false if it exceeds the limit. */
  take(): boolean
}

/** Options of `SlidingLog` and `FixedWindow`. @internal */
export interface WindowOptions {
  readonly limit: number
  /** ms. */
  readonly window: number
}

/** Admits at most `limit` calls in any `window` ms. @public */
export class SlidingLog implements CallLimit {
  /** The times of the calls in the last window, the oldest first. */
  protected readonly times: number[] = []

  constructor(
    protected readonly env: Env,
    protected readonly options: WindowOptions,
  ) {}

  take(): boolean {
    if (!this.hasRoom()) return false
    this.record()
    return true
  }

  /** Returns whether one more call is allowed now. */
  hasRoom(): boolean {
    const since = this.env.uptime() - this.options.window
    while (this.times.length > 0 && this.times[0] <= since) this.times.shift()
    return this.times.length < this.options.limit
  }

  /** Counts a call. */
  record(): void {
    this.times.push(this.env.uptime())
  }
}

/** Admits at most `limit` calls in each of the consecutive windows. @public */
export class FixedWindow implements CallLimit {
  protected window = 0
  protected count = 0

  constructor(
    protected readonly env: Env,
    protected readonly options: WindowOptions,
  ) {}

  take(): boolean {
    const window = Math.floor(this.env.uptime() / this.options.window)
    if (window !== this.window) this.count = 0
    this.window = window
    if (this.count >= this.options.limit) return false
    this.count++
    return true
  }
}

/**
 * Makes a new limit.
 *
 * @throws RangeError when the options make no sense
 * @internal
 */
export function callLimit(env: Env, options: CallLimitOptions): CallLimit {
  withInputErrors('callLimit', () => checkLimit(readOptions('callLimit', options, LIMIT_RULES, true)))
  if (options.kind === 'token-bucket')
    return new RateLimiter(env, { rate: options.rate, burst: options.burst })
  return options.kind === 'sliding-log' ? new SlidingLog(env, options) : new FixedWindow(env, options)
}

/** @throws RangeError when the options make no sense */
export function checkLimit({ kind, ...numbers }: CallLimitOptions): void {
  const kinds = ['token-bucket', 'sliding-log', 'fixed-window']
  if (!kinds.includes(kind))
    throw new RangeError(`limit.kind is ${JSON.stringify(kind)}; it must be one of ${kinds.join(', ')}`)
  for (const name of kind === 'token-bucket' ? ['rate', 'burst'] : ['limit', 'window']) {
    const value = (numbers as Record<string, number>)[name]
    if (!(value > 0)) throw new RangeError(`limit.${name} is ${value}; it must be above 0`)
  }
}

/** Noted as `call-counted` when a call of a client is admitted. @internal */
export interface CountedCallNote {
  readonly client: string
  /** The time by the monotonic clock of the counting node, ms. */
  readonly at: number
}

/** Keeps a limit for each client. Limits are never removed, because each needs only a few numbers. @public */
export class ClientLimits {
  protected readonly limits = new Map<string, CallLimit>()

  constructor(
    protected readonly env: Env,
    protected readonly options: CallLimitOptions,
  ) {}

  /** Counts a call of a client. Returns false if it exceeds the limit. */
  take(client: string): boolean {
    const taken = this.of(client).take()
    if (taken) this.noteCounted(client)
    return taken
  }

  of(client: string): CallLimit {
    let limit = this.limits.get(client)
    if (limit === undefined) this.limits.set(client, (limit = callLimit(this.env, this.options)))
    return limit
  }

  noteCounted(client: string): void {
    const note: CountedCallNote = { client, at: this.env.uptime() }
    this.env.note('call-counted', note)
  }
}

/** Counts the calls of each client for all gateways, like a shared Redis. @internal */
export class RateCounters extends Service {
  protected readonly clients: ClientLimits

  constructor(env: Env, limit: CallLimitOptions) {
    super(env)
    this.clients = new ClientLimits(env, limit)
  }

  /** Checks the limit and counts in one step, so that no other call can come in between. */
  async take({ client }: { readonly client: string }): Promise<boolean> {
    return this.clients.take(client)
  }
}

/**
 * Makes the node that counts calls for all gateways.
 *
 * @throws RangeError when the limit makes no sense
 *
 * @example
 * ```ts
 * import { rateCounters } from 'seedbed/protocols/gateway'
 * const counters = rateCounters({ kind: 'sliding-log', limit: 100, window: 60_000 })
 * ```
 * @public
 */
export const rateCounters = readyFactory(
  'rateCounters',
  (limit: CallLimitOptions, counters: typeof RateCounters = RateCounters): ProcessFactory => {
    checkLimit(limit)
    return (env: Env) => new counters(env, limit)
  },
  { options: LIMIT_RULES, usual: { kind: 'sliding-log', limit: 10, window: 1_000 } },
)
