import { type ClientEnv, type ClientProcess, type NodeId, type ProcessFactory } from 'seedbed'
import type { RegisterInput } from 'seedbed/check'
import type { Json } from 'seedbed/protocols/state-machines'
import { REGISTER_CLIENT_RULES } from '../common/consensus-rules.js'
import { checkOperation, unsupportedOperation } from '../common/operations.js'
import { readyFactory } from '../common/ready-factory.js'
import type { RegisterMessage, RegisterReply, RegisterRequest } from './single-copy-register.js'

/** Options of `registerClient`, ms. @public */
export interface RegisterClientOptions {
  /** The time after which an unanswered request is sent again, to the next server; null: never. Default: 200. */
  readonly retry?: number | null
  /** The time after which the client gives up, with an unknown outcome; null: never. Default: 2000. */
  readonly timeout?: number | null
}

/** Sends one request at a time. Each request and each retry goes to the next server. @public */
export class RegisterClient<M = RegisterMessage> implements ClientProcess<M> {
  /** The request in progress. */
  request: RegisterRequest | null = null
  /** The number of sent requests, plus the position of the first server. */
  protected turn: number
  /** The key by which the workload names the register, if any. */
  declare private firstRegisterKey?: unknown

  constructor(
    protected readonly env: ClientEnv<M>,
    protected readonly options: Required<RegisterClientOptions> = DEFAULTS,
  ) {
    this.turn = env.nodes('client').indexOf(env.id)
  }

  /** Writes (`write` or `put`) or reads (`read` or `get`) the register. @throws InputError for any other operation, or a second key */
  invoke(input: RegisterInput<Json> | { f: 'put'; value: Json } | { f: 'get' }, id: number): void {
    checkOperation('registerClient', input, ['write', 'read', 'put', 'get'])
    const { key } = input as { key?: unknown }
    // A subclass that overrides `ask` may send the key.
    if (
      key !== undefined &&
      key !== (this.firstRegisterKey ??= key) &&
      this.ask === RegisterClient.prototype.ask
    )
      throw unsupportedOperation(
        'registerClient',
        input,
        'writes and reads of a single register, not of several keys',
      )
    this.request =
      input.f === 'write' || input.f === 'put' ? { type: 'put', id, value: input.value } : { type: 'get', id }
    const { timeout } = this.options
    if (timeout !== null) this.env.setTimer('timeout', timeout)
    this.sendRequest()
  }

  receive(message: M, _from: NodeId): void {
    this.answered(message as RegisterReply)
  }

  timeout(name: string): void {
    if (name === 'retry') this.sendRequest()
    else this.end(() => this.env.info('timeout'))
  }

  /** Returns the register of an operation that failed because another value was chosen. The recovery phase calls it. @internal */
  findLostRegister({ key = '' }: { readonly key?: string }, reason: unknown): string | undefined {
    return reason === LOST ? key : undefined
  }

  protected sendRequest(): void {
    const servers = this.env.nodes('server')
    this.ask(servers[this.turn % servers.length], this.request!)
    this.turn++
    const { retry } = this.options
    if (retry !== null) this.env.setTimer('retry', retry)
  }

  protected ask(server: NodeId, request: RegisterRequest): void {
    this.env.send(server, request as M)
  }

  protected answered(reply: RegisterReply): void {
    if (reply.id !== this.request?.id) return
    if (reply.type === 'putOk') this.end(() => this.env.ok())
    else if (reply.type === 'getOk') this.end(() => this.env.ok(reply.value))
    else this.end(() => this.env.fail(LOST))
  }

  private end(say: () => void): void {
    this.request = null
    this.env.cancelTimer('retry')
    this.env.cancelTimer('timeout')
    say()
  }
}

const LOST = 'another value was chosen'

const DEFAULTS: Required<RegisterClientOptions> = { retry: 200, timeout: 2_000 }

/**
 * Makes clients of a register.
 *
 * @example
 * ```ts
 * import { registerClient } from 'seedbed/protocols/register'
 * const client = registerClient({ retry: null, timeout: null })
 * ```
 * @public
 */
export const registerClient = readyFactory(
  'registerClient',
  (
    options: RegisterClientOptions = {},
    client: typeof RegisterClient = RegisterClient,
  ): ProcessFactory<RegisterMessage> => {
    const filled = { ...DEFAULTS, ...options }
    const create = (env: ClientEnv<RegisterMessage>): RegisterClient => new client(env, filled)
    return Object.assign(create, { acceptsAnyServer: true })
  },
  { options: REGISTER_CLIENT_RULES },
)
