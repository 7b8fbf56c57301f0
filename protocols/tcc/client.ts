import type { ClientEnv, ClientProcess, ClientFactory } from 'seedbed'
import { untilAnswered } from '../common/unanswered.js'
import { unsupportedOperation } from '../common/operations.js'
import { positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import type { Branch, Outcome, TccMessage } from './messages.js'

/** Options of `tccClient`, ms. @public */
export interface TccClientOptions {
  /** The timeout of one request. Default: 400. */
  readonly callTimeout?: number
  /** The number of attempts, after which the outcome is unknown. Default: 5. */
  readonly attempts?: number
}

/** Runs one transaction at a time. All attempts use the same transaction ID. @internal */
export class TccClient implements ClientProcess<TccMessage, readonly Branch[]> {
  constructor(
    protected readonly env: ClientEnv<TccMessage>,
    protected readonly options: Required<TccClientOptions>,
  ) {}

  async invoke(branches: readonly Branch[], id: number): Promise<void> {
    if (
      !Array.isArray(branches) ||
      !branches.every((branch?: Branch) => typeof branch?.participant === 'string')
    )
      throw unsupportedOperation('tccClient', branches, 'an array of { participant, wants }')
    const { env } = this
    const { callTimeout: timeout, attempts } = this.options
    const [coordinator] = env.nodes('server')
    const answer = await untilAnswered(attempts, async (attempt) => {
      const transaction = this.nameOf(id, attempt)
      const begin = { type: 'begin', transaction, branches } as const
      return { transaction, outcome: await env.call<Outcome>(coordinator, begin, { timeout }) }
    })
    if (answer === undefined) return env.info('no answer')
    env.note('answered', answer)
    env.ok(answer.outcome)
  }

  /** Returns the ID of a transaction, which is the same for all attempts. */
  protected nameOf(id: number, _attempt: number): string {
    return `${this.env.id}.${id}`
  }
}

/**
 * Creates clients of TCC. An operation is a list of branches. Its output is `confirmed` or `cancelled`.
 *
 * @example
 * ```ts
 * import { tccClient } from 'seedbed/protocols/tcc'
 * const client = tccClient({ callTimeout: 300, attempts: 3 })
 * ```
 * @public
 */
export const tccClient = readyFactory(
  'tccClient',
  (options: TccClientOptions = {}, client: typeof TccClient = TccClient): ClientFactory<TccMessage> => {
    const filled = { callTimeout: 400, attempts: 5, ...options }
    return (env: ClientEnv<TccMessage>) => new client(env, filled)
  },
  { options: { callTimeout: positiveTime, attempts: rule.integer(1) } },
)
