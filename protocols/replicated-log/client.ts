import { type ClientEnv, type ClientProcess, type Env, type NodeId, type ProcessFactory } from 'seedbed'
import type { Json } from 'seedbed/protocols/state-machines'
import type { ClientAnswer, ClientRequest, NumberedRequest, RegisterClient } from './messages.js'
import { readyFactory } from '../common/ready-factory.js'
import { LOG_CLIENT_RULES } from '../common/consensus-rules.js'
import { isSimulated } from '../common/operations.js'
import { reportUnknownCommand, UNKNOWN_COMMAND } from '../common/unknown-command.js'

/** Options of `logClient`, ms. @public */
export interface LogClientOptions {
  /**
   * The range of the time after which the client repeats an unanswered request to another server. Default: 400 to 500.
   */
  readonly retry?: readonly [min: number, max: number]
  /** How long the client waits before it gives up without knowing the outcome. Default: 4000. */
  readonly timeout?: number
}

const SERVER_CHOICE = Symbol.for('seedbed.servers')

export const DEFAULT_CLIENT_OPTIONS: Required<LogClientOptions> = { retry: [400, 500], timeout: 4_000 }

/**
 * A client of a replicated log (Ongaro & Ousterhout, §8). It sends requests to the server that it believes to be the
 * leader, follows redirects, and retries with the same serial number until it gets an answer or gives up.
 * @public
 */
export class LogClient implements ClientProcess<ClientAnswer, Json> {
  /** The current request. */
  request: NumberedRequest | null = null
  /** The server that gets the next request. */
  target: NodeId
  /** The number of redirects since the last retry, because redirects may lead in a circle. */
  protected hints = 0
  /** The number of commands since the last success that a ready state machine did not know. */
  declare private unknownCommandCount?: number
  protected readonly servers: readonly NodeId[]
  protected readonly options: Required<LogClientOptions>

  constructor(
    protected readonly env: ClientEnv<NumberedRequest>,
    options: LogClientOptions = {},
  ) {
    this.options = { ...DEFAULT_CLIENT_OPTIONS, ...options }
    this.servers = env.nodes('server')
    this.target = env.random('server').pick(this.servers)
  }

  /** Lets an operation of a plan or a story name the server that is asked first. @internal */
  get [SERVER_CHOICE](): object {
    return { names: [], anyOf: this.servers, turnTo: (server: NodeId) => void (this.target = server) }
  }

  invoke(input: Json, id: number): void {
    this.request = this.requestFor(input, id)
    this.hints = 0
    this.env.setTimer('timeout', this.options.timeout)
    this.sendRequest()
  }

  /** Returns the request for an operation. Subclasses may send other requests than commands. */
  protected requestFor(input: Json, serial: number): NumberedRequest {
    const request: ClientRequest = { type: 'clientRequest', client: this.env.id, serial, command: input }
    return request
  }

  receive(message: ClientAnswer, from: NodeId): void {
    if (message.serial !== this.request?.serial) return
    if (message.type === 'clientReply') this.answered(message.result, from)
    else if (message.type === 'notLeader') this.redirected(message.leader)
    else if (message.type === 'refused') this.refused(message.reason)
    else if (message.type === 'failed') {
      this.finish()
      this.env.info(message.reason)
    }
  }

  timeout(name: string): void {
    if (name === 'retry') this.retry()
    else this.giveUp()
  }

  protected sendRequest(): void {
    const [min, max] = this.options.retry
    this.env.setTimer('retry', this.env.random('retry').between(min, max))
    this.env.send(this.target, this.request!)
  }

  protected answered(result: Json, from: NodeId): void {
    this.unknownCommandCount &&= 0
    this.target = from
    this.finish()
    this.env.ok(result)
  }

  protected refused(reason: string): void {
    if (isSimulated(this.env) && String(reason).startsWith(UNKNOWN_COMMAND)) {
      this.unknownCommandCount = (this.unknownCommandCount ?? 0) + 1
      reportUnknownCommand((this.request as ClientRequest | null)?.command, reason, this.unknownCommandCount)
    }
    this.finish()
    this.env.fail(reason)
  }

  /** Follows a redirect at once. Without a known leader, or after too many redirects, it waits for the next retry. */
  protected redirected(leader: NodeId | null): void {
    if (leader === null || ++this.hints > this.servers.length) return
    this.target = leader
    this.sendRequest()
  }

  protected retry(): void {
    this.hints = 0
    this.tryNextServer()
    this.sendRequest()
  }

  protected giveUp(): void {
    this.tryNextServer()
    this.finish()
    this.env.info('timeout')
  }

  private tryNextServer(): void {
    const { servers } = this
    this.target = servers[(servers.indexOf(this.target) + 1) % servers.length]!
  }

  protected finish(): void {
    this.request = null
    this.env.cancelTimer('retry')
    this.env.cancelTimer('timeout')
  }
}

/**
 * Makes clients for every protocol with a replicated log. Their servers are the nodes of the role `server`.
 *
 * @example
 * ```ts
 * import { logClient } from 'seedbed/protocols/replicated-log'
 * typeof logClient({ retry: [100, 200], timeout: 2_000 }) // => 'function'
 * ```
 * @public
 */
export const logClient = readyFactory(
  'logClient',
  (options: LogClientOptions = {}, client: typeof LogClient = LogClient): ProcessFactory<ClientAnswer> => {
    return (env: ClientEnv<NumberedRequest>) => new client(env, options)
  },
  { options: LOG_CLIENT_RULES },
)

/**
 * A client that opens a session before its first command, and a new one when the session has expired (dissertation
 * §6.3).
 * @public
 */
export class LogSessionClient extends LogClient {
  /** The current session, as far as it knows. */
  session: number | null = null
  private input: Json = null

  override invoke(input: Json, id: number): void {
    this.input = input
    super.invoke(input, id)
  }

  protected override requestFor(input: Json, serial: number): NumberedRequest {
    const { session } = this
    const client = this.env.id
    const registration: RegisterClient = { type: 'registerClient', client, serial }
    if (session === null) return registration
    const request: ClientRequest = { type: 'clientRequest', client, serial, command: input, session }
    return request
  }

  override receive(message: ClientAnswer, from: NodeId): void {
    if (message.serial !== this.request?.serial) return
    const opening = this.request.type === 'registerClient'
    if (message.type === 'sessionOpened' && opening) this.opened(message.session, from)
    else if (message.type === 'sessionExpired' && !opening) this.expired()
    else super.receive(message, from)
  }

  protected opened(session: number, from: NodeId): void {
    this.session = session
    this.target = from
    this.request = this.requestFor(this.input, this.request!.serial)
    this.sendRequest()
  }

  /**
   * Ends the request with an unknown outcome: an earlier attempt may have been applied, but the servers no longer
   * remember it.
   */
  protected expired(): void {
    this.session = null
    this.finish()
    this.env.info('the session has expired')
  }
}

/** Makes clients that open sessions, for servers whose sessions expire. @public */
export const logSessionClient = readyFactory(
  'logSessionClient',
  (
    options: LogClientOptions = {},
    client: typeof LogClient = LogSessionClient,
  ): ProcessFactory<ClientAnswer> => {
    return (env: ClientEnv<NumberedRequest>) => new client(env, options)
  },
  { options: LOG_CLIENT_RULES },
)

/**
 * Returns an environment with some changed functions, for a process that runs inside another one, or that should know
 * only some of the servers.
 *
 * @example
 * ```ts
 * import { LogClient } from 'seedbed/protocols/replicated-log'
 * import { envWith } from './client.js'
 * const client = (env) => new LogClient(envWith(env, { nodes: () => ['a', 'b'] }))
 * ```
 * @internal
 */
export function envWith<E extends Env>(env: E, changed: Partial<NoInfer<E>>): E {
  return new Proxy(env, {
    get(whole, name): unknown {
      if (Object.hasOwn(changed, name)) return changed[name as keyof E]
      const value: unknown = Reflect.get(whole, name, whole)
      return typeof value === 'function' ? (value.bind(whole) as unknown) : value
    },
  })
}

/** Returns an environment that contains only these servers, for a protocol that runs on some of the servers. @internal */
export function amongMembers<M>(env: Env<M>, members: readonly NodeId[]): Env<M> {
  return envWith(env, {
    peers: members.filter((id) => id !== env.id),
    nodes: (role) => (role === 'server' ? members : env.nodes(role)),
  })
}

/** The largest number of commands for one operation of a client. */
const PER_OPERATION = 10_000

/**
 * Commands to a replicated log with results that you can await. It contains a `LogClient`, which handles one command
 * after the other. Pass messages and timers to it in async methods, because they resume the code that awaits a command.
 * @internal
 */
export class LogCalls {
  private readonly client: LogClient
  private serial = 0
  private ended: (result: Json | undefined) => void = () => {}

  constructor(env: ClientEnv<NumberedRequest>, servers: readonly NodeId[], options: LogClientOptions) {
    const own = {
      nodes: () => servers,
      ok: (result: unknown) => this.ended(result as Json),
      fail: () => this.ended(undefined),
      info: () => this.ended(undefined),
    }
    this.client = new LogClient(envWith(env, own), options)
  }

  /**
   * Begins an operation. Serial numbers must grow as long as the log remembers this client, also after crashes. The
   * numbers of its operations do.
   */
  begin(operation: number): void {
    this.serial = operation * PER_OPERATION + 1
  }

  /** Sends a command. Resolves to undefined if it is unknown whether the command was applied. */
  ask(command: Json): Promise<Json | undefined> {
    return new Promise((resolve) => {
      this.ended = resolve
      this.client.invoke(command, this.serial++)
    })
  }

  receive(message: ClientAnswer, from: NodeId): void {
    this.client.receive(message, from)
  }

  timeout(name: string): void {
    this.client.timeout(name)
  }
}
