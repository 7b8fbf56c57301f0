import type { Env } from 'seedbed'
import type { Context, Operation, Policy, Result } from 'seedbed/protocols/service'
import { finiteTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readOptions } from '../common/read-options.js'

/** Options of a `Hedging`. @public */
export interface HedgingOptions {
  /** The largest number of copies of a request, including the first. */
  readonly copies: number
  /**
   * The time without an answer after which another copy is sent, ms. The 95th percentile of normal answers keeps the extra load
   * at 5 %.
   */
  readonly after: number
}

const RULES: rule.OptionRules<HedgingOptions> = {
  copies: rule.required(rule.integer(1)),
  after: rule.required(finiteTime),
}
const ONE_COPY_RULES = { ...RULES, after: finiteTime }

/** Noted as `hedging` at each event of a request. @internal */
export interface HedgingNote {
  /** The number of the request, counted from 1 on each node. */
  readonly request: number
  /** `sent`: a copy was sent. `settled`: a copy has ended. `brought`: the caller has its answer. */
  readonly event: 'sent' | 'settled' | 'brought'
  readonly ok?: boolean
  /** The time at which a copy was sent, by the monotonic clock of the node, ms. */
  readonly at?: number
}

/**
 * Sends another copy of a slow request, and returns the first successful answer. The other copies are cancelled (Dean & Barroso,
 * "The Tail at Scale", 2013). Use it only for requests that may run twice.
 * @public
 */
export class Hedging {
  private requests = 0

  constructor(
    protected readonly env: Env,
    protected readonly options: HedgingOptions,
  ) {
    const rules = options?.copies > 1 ? RULES : ONE_COPY_RULES
    this.options = readOptions('hedging', options, rules, new.target !== Hedging)
  }

  /** Hedging as a policy. */
  readonly policy: Policy = (next) => (context) => this.execute(next, context)

  protected execute<T>(next: Operation<T>, context: Context): Promise<Result<T>> {
    const { copies, after } = this.options
    const request = ++this.requests
    return new Promise((resolve, reject) => {
      const contexts: Context[] = []
      let answered = false
      let settled = 0
      const settle = (result: Result<T>): void => {
        this.note({ request, event: 'settled', ok: result.ok })
        settled++
        if (answered || !this.isAnswer(result, contexts.length - settled)) return
        answered = true
        this.note({ request, event: 'brought', ok: result.ok })
        this.cancelOthers(contexts)
        resolve(result)
      }
      const send = (): void => {
        if (answered) return
        const own = context.within(context.remaining)
        contexts.push(own)
        this.note({ request, event: 'sent', at: this.env.uptime() })
        next(own).then(settle).catch(reject)
        if (contexts.length < copies) this.env.sleep(after).then(send).catch(reject)
      }
      send()
    })
  }

  /** Returns whether the caller gets this result: a success, or a failure when no other copy can still succeed. */
  protected isAnswer(result: Result<unknown>, underWay: number): boolean {
    return result.ok || underWay === 0
  }

  /** Cancels the other copies when the answer has arrived. */
  protected cancelOthers(contexts: readonly Context[]): void {
    for (const context of contexts) context.cancel('hedged')
  }

  private note(note: HedgingNote): void {
    this.env.note('hedging', note)
  }
}

/**
 * Returns hedging as a policy.
 *
 * @example
 * ```ts
 * import type { Env } from 'seedbed'
 * import { hedging } from 'seedbed/protocols/hedging'
 * const impatient = (env: Env) => hedging(env, { copies: 2, after: 30 })
 * ```
 * @public
 */
export function hedging(env: Omit<Env, 'send' | 'call'>, options: HedgingOptions): Policy {
  return new Hedging(env as Env, options).policy
}
