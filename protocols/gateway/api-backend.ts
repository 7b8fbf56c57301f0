import { exponential, type Env, type NodeId } from 'seedbed'
import { Service, type Result, type ServiceMessage } from 'seedbed/protocols/service'
import type { Json } from 'seedbed/protocols/state-machines'
import type { ConnectionReply, ConnectionRequest, ForwardedRequest } from './api-gateway.js'
import type { ApiAnswer } from './client.js'

/** A service behind a gateway. It needs 10 ms for a request on average. @internal */
export class ApiBackend extends Service {
  static {
    // They would fill the steps of reports, and reading them is slow.
    Reflect.defineProperty(this, Symbol.for('seedbed.hidesPrivateFields'), { value: true })
  }

  /** The last request of each shared connection. */
  readonly #last = new Map<NodeId, Promise<void>>()

  constructor(env: Env) {
    super(env, { serviceTime: exponential(10) })
  }

  /** Returns the path, the input and the user of the request. */
  async answer({ path, input, user }: ForwardedRequest): Promise<ApiAnswer> {
    return { path, input, ...(user !== undefined && { user }) }
  }

  override async receive(message: ServiceMessage | ConnectionRequest, from: NodeId): Promise<void> {
    if (message.type !== 'connection/request') return super.receive(message, from)
    const before = this.#last.get(from)
    const done = this.#reply(message, from, before)
    this.#last.set(from, done)
    await done
  }

  /** Requests of one connection are answered one after the other. */
  async #reply(
    { life, number, method, input }: ConnectionRequest,
    from: NodeId,
    before?: Promise<void>,
  ): Promise<void> {
    await before
    const result = await this.serve({ type: 'service/request', name: -number, method, input }, from)
    const reply: ConnectionReply = { type: 'connection/reply', life, number, result: result as Result<Json> }
    this.env.send(from, reply)
  }
}
