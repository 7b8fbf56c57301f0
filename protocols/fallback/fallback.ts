import type { Context, Failure, Policy, Result } from 'seedbed/protocols/service'
import * as rule from '../common/option-rules.js'
import { readOptions } from '../common/read-options.js'

/** Options of a `fallback`. @public */
export interface FallbackOptions<T> {
  /** Returns the replacement: from a cache, a default, or another service. */
  readonly instead: (failure: Failure, context: Context) => Result<T> | Promise<Result<T>>
  /** Selects the failures that it replaces. Default: all except rejections by the service itself. */
  readonly on?: (failure: Failure) => boolean
}

const RULES: rule.OptionRules<FallbackOptions<unknown>> = { instead: rule.required(rule.func), on: rule.func }

/**
 * Returns a replacement when an operation fails. The caller does not notice the failure, so the replacement must be correct, even
 * if it is older or less complete. By default, a rejection by the service itself is not replaced.
 *
 * @example
 * ```ts
 * import { failure, success } from 'seedbed/protocols/service'
 * import { fallback } from 'seedbed/protocols/fallback'
 * const cached = fallback({ instead: () => success('yesterday’s') })
 * await cached(async () => failure('unavailable'))(null as never) // => { ok: true, value: 'yesterday’s' }
 * ```
 * @public
 */
export function fallback<T>(options: FallbackOptions<T>): Policy {
  const { instead, on = ({ code }: Failure) => code !== 'failed' } = readOptions('fallback', options, RULES)
  return (next) => async (context) => {
    const result = await next(context)
    if (result.ok || !on(result)) return result
    return (await instead(result, context)) as typeof result
  }
}
