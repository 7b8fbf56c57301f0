import type { ClientEnv, NodeId, ProcessFactory } from 'seedbed'
import {
  type ClientAnswer,
  LogClient,
  type LogClientOptions,
  type NumberedRequest,
  type ClientRequest,
} from 'seedbed/protocols/replicated-log'
import type { Json } from 'seedbed/protocols/state-machines'
import { LOG_CLIENT_RULES } from '../common/consensus-rules.js'
import { isSimulated, unsupportedOperation } from '../common/operations.js'
import { readyFactory } from '../common/ready-factory.js'
import type { SiblingsCommand, SiblingsRead } from './siblings.js'
import { isUnknownCommand } from './quorum-coordinator.js'

/** A client that sends each request to the next server. Any server can answer. @internal */
export class QuorumClient extends LogClient {
  private turn = this.servers.indexOf(this.target)

  override invoke(input: Json, id: number): void {
    this.target = this.servers[this.turn++ % this.servers.length]
    super.invoke(input, id)
  }

  /** Does nothing. Another server would give a repeated write a new time, so that it could overwrite newer writes of others. */
  protected override retry(): void {}

  /** The server decides which commands exist, because a subclass may add some. */
  protected override refused(reason: string): void {
    if (isSimulated(this.env) && isUnknownCommand(reason))
      throw unsupportedOperation(
        'quorumClient',
        (this.request as ClientRequest).command,
        "get, put and delete, such as { f: 'get', key: 'k' }",
      )
    super.refused(reason)
  }
}

/**
 * Makes clients of `quorumStore` that use the servers in turn, and never repeat a request.
 *
 * @example
 * ```ts
 * import { quorumClient } from 'seedbed/protocols/quorum-store'
 * const client = quorumClient({ timeout: 500 })
 * ```
 * @public
 */
export const quorumClient = readyFactory(
  'quorumClient',
  (
    options: Pick<LogClientOptions, 'timeout'> = {},
    client: typeof LogClient = QuorumClient,
  ): ProcessFactory<ClientAnswer> => {
    return (env: ClientEnv<NumberedRequest>) => new client(env, { timeout: 1_000, ...options })
  },
  { options: { timeout: LOG_CLIENT_RULES.timeout } },
)

/** An operation on the cart. `read` returns the items. @public */
export type CartOperation = { readonly f: 'add'; readonly value: string } | { readonly f: 'read' }

const KEY = 'cart'

/**
 * Uses a single record as a shopping cart (DeCandia et al., §4.4). If the record has several versions, the cart contains the
 * items of all of them. To add an item, the client writes all items with the context of its read.
 * @internal
 */
export class CartClient extends LogClient {
  private adding: string | undefined

  override invoke(input: Json, id: number): void {
    const operation = input as unknown as CartOperation
    this.adding = operation?.f === 'add' ? operation.value : undefined
    if (this.adding === undefined && !['read', 'get'].includes(operation?.f))
      throw unsupportedOperation('cartClient', input, "{ f: 'add', value }, { f: 'read' }")
    this.target = this.env.random('server').pick(this.servers)
    const read: SiblingsCommand = { f: 'get', key: KEY }
    super.invoke(read, 2 * id)
  }

  protected override answered(result: Json, from: NodeId): void {
    if (result === null) return super.answered(null, from)
    const { values, context } = result as unknown as SiblingsRead
    const items = this.together(values as readonly (readonly string[])[])
    if (this.adding === undefined) return super.answered(items, from)
    const write: SiblingsCommand = { f: 'put', key: KEY, value: [...items, this.adding], context }
    this.request = this.requestFor(write, this.request!.serial + 1)
    this.sendRequest()
  }

  /** Combines several versions of a cart. */
  protected together(carts: readonly (readonly string[])[]): readonly string[] {
    return [...new Set(carts.flat())].sort()
  }
}

/**
 * Makes clients of `siblingsStore` that add items to one cart.
 *
 * @example
 * ```ts
 * import { cartClient } from 'seedbed/protocols/quorum-store'
 * const client = cartClient({ retry: [150, 250], timeout: 1_000 })
 * ```
 * @public
 */
export const cartClient = readyFactory(
  'cartClient',
  (options: LogClientOptions = {}, client: typeof LogClient = CartClient): ProcessFactory<ClientAnswer> => {
    return (env: ClientEnv<NumberedRequest>) =>
      new client(env, { retry: [150, 250], timeout: 1_000, ...options })
  },
  { options: LOG_CLIENT_RULES },
)
