import type { ClientEnv, ClientFactory, ClientProcess, NodeId } from 'seedbed'
import { untilAnswered } from '../common/unanswered.js'
import { unsupportedOperation } from '../common/operations.js'
import { positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import type { ReadReply, SagaOutcome, SagaStep, Start } from './messages.js'

/** An operation of a client: run a saga, or read the state of a participant. @public */
export type SagaInput = { readonly steps: readonly SagaStep[] } | { readonly read: NodeId }

function isSagaInput(input: SagaInput): boolean {
  if (typeof input !== 'object' || input === null) return false
  if ('read' in input) return typeof input.read === 'string'
  return (
    Array.isArray(input.steps) &&
    input.steps.every((step?: SagaStep) => typeof step?.participant === 'string')
  )
}

/** Options of `sagaClient`, ms. @public */
export interface SagaClientOptions {
  /** Whether there is an orchestrator. Otherwise the client sends a saga to the participant of its first step. Default: true. */
  readonly orchestrated?: boolean
  /** The timeout of one request. Default: 600. */
  readonly callTimeout?: number
  /** The number of attempts, after which the outcome is unknown. Default: 4. */
  readonly attempts?: number
}

/** Runs one saga at a time. All attempts use the same saga ID. @internal */
export class SagaClient implements ClientProcess<any, SagaInput> {
  constructor(
    protected readonly env: ClientEnv,
    protected readonly options: Required<SagaClientOptions>,
  ) {}

  async invoke(input: SagaInput, id: number): Promise<void> {
    if (!isSagaInput(input))
      throw unsupportedOperation(
        'sagaClient',
        input,
        '{ steps: [{ participant, kind, action }, …] }, { read: participant }',
      )
    if ('read' in input) return this.look(input.read)
    const saga = `${this.env.id}.${id}`
    const { steps } = input
    const to = this.options.orchestrated ? this.env.nodes('server')[0] : steps[0].participant
    const start: Start = { type: 'start', saga, steps }
    const outcome = await this.ask<SagaOutcome>(to, start)
    if (outcome === undefined) return this.env.info('no answer')
    this.env.note('answered', { saga, outcome })
    this.env.ok(outcome)
  }

  protected async look(participant: NodeId): Promise<void> {
    const reply = await this.ask<ReadReply>(participant, { type: 'read' })
    if (reply === undefined) return this.env.info('no answer')
    this.env.note('saw', { participant, version: reply.version })
    this.env.ok(reply.state)
  }

  private ask<R>(to: NodeId, request: unknown): Promise<R | undefined> {
    const { callTimeout: timeout, attempts } = this.options
    return untilAnswered(attempts, () => this.env.call<R>(to, request, { timeout }))
  }
}

/**
 * Creates clients of sagas. The output of a saga is `completed` or `compensated`.
 *
 * @example
 * ```ts
 * import { sagaClient } from 'seedbed/protocols/saga'
 * const client = sagaClient({ orchestrated: false })
 * ```
 * @public
 */
export const sagaClient = readyFactory(
  'sagaClient',
  (options: SagaClientOptions = {}, client: typeof SagaClient = SagaClient): ClientFactory => {
    const filled = { orchestrated: true, callTimeout: 600, attempts: 4, ...options }
    return (env: ClientEnv) => new client(env, filled)
  },
  { options: { orchestrated: rule.boolean, callTimeout: positiveTime, attempts: rule.integer(1) } },
)
