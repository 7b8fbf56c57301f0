import type { Env } from 'seedbed'
import { failure, type Context, type Operation, type Policy, type Result } from 'seedbed/protocols/service'
import { timeOrInfinity } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readOptions } from '../common/read-options.js'

/** Options of a `Timeout`. @public */
export interface TimeoutOptions {
  /** How long the operation may take, ms. The remaining time of the context also limits it. */
  readonly ms: number
  /**
   * `aggressive`: the caller continues when the time is over, and the operation is cancelled. `cooperative`: the operation gets
   * the deadline and must observe it, as remote calls do. An operation that ignores its context then runs on. Default:
   * `aggressive`.
   */
  readonly strategy?: 'aggressive' | 'cooperative'
}

const RULES: rule.OptionRules<TimeoutOptions> = {
  ms: rule.required(timeOrInfinity),
  strategy: rule.oneOf('aggressive', 'cooperative'),
}

/** Ends an operation that takes too long. Its outcome is then unknown. @public */
export class Timeout {
  constructor(
    protected readonly env: Env,
    protected readonly options: TimeoutOptions,
  ) {
    this.options = readOptions('timeout', options, RULES, new.target !== Timeout)
  }

  /** The timeout as a policy. */
  readonly policy: Policy = (next) => (context) => this.execute(next, context)

  protected execute<T>(next: Operation<T>, outer: Context): Promise<Result<T>> {
    const context = this.limited(outer)
    const running = next(context)
    return this.options.strategy === 'cooperative' ? running : this.race(running, context)
  }

  protected limited(context: Context): Context {
    return context.within(this.options.ms)
  }

  private async race<T>(running: Promise<Result<T>>, context: Context): Promise<Result<T>> {
    let over = false
    const late = this.env.sleep(context.remaining).then((): Result<T> => {
      if (!over) context.cancel('timeout')
      return failure('deadline-exceeded', 'timeout')
    })
    try {
      return await Promise.race([running, late])
    } finally {
      over = true
    }
  }
}

/**
 * Returns a timeout as a policy.
 *
 * @example
 * ```ts
 * import type { Env } from 'seedbed'
 * import { timeout } from 'seedbed/protocols/timeout'
 * const quick = (env: Env) => timeout(env, { ms: 50 })
 * ```
 * @public
 */
export function timeout(env: Omit<Env, 'send' | 'call'>, options: TimeoutOptions): Policy {
  return new Timeout(env as Env, options).policy
}
