import { type Env, type NodeId, type ProcessFactory } from 'seedbed'
import {
  type Context,
  failure,
  type Operation,
  remote,
  type Result,
  Service,
  type ServiceMessage,
  success,
} from 'seedbed/protocols/service'
import { request } from '../service/remote.js'
import type { Json } from 'seedbed/protocols/state-machines'
import { Coalescing } from 'seedbed/protocols/cache'
import { type CallLimitOptions, checkLimit, LIMIT_RULES, ClientLimits, type RateCounters } from './limits.js'
import { TokenVerifier, type TokenVerifierOptions } from './tokens.js'
import { positive, timeOrInfinity } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readOptions } from '../common/read-options.js'
import { readyFactory } from '../common/ready-factory.js'

/** The service that handles the requests for a path. @internal */
export interface ApiRoute {
  /** The path. The route also covers all paths below it. */
  readonly path: string
  /** The node of the service. */
  readonly to: NodeId
  /** The method of the service, which gets a `ForwardedRequest`. */
  readonly method: string
  /** Whether the answer is the same for all users. The service does not get the user then. Default: false. */
  readonly public?: boolean
  /** Whether equal requests at the same time share one call. Use it only for requests that change nothing. Default: false. */
  readonly coalesced?: boolean
  /** Whether calls use one shared connection to the service, a `SharedConnection`. Default: false. */
  readonly shared?: boolean
}

const ROUTE_RULES: rule.OptionRules<ApiRoute> = {
  path: rule.required(rule.string),
  to: rule.required(rule.string),
  method: rule.required(rule.string),
  public: rule.boolean,
  coalesced: rule.boolean,
  shared: rule.boolean,
}

/** Options of `apiGateway`. Times in ms. @public */
export interface ApiGatewayOptions extends TokenVerifierOptions {
  readonly routes: readonly ApiRoute[]
  /** The limit for each client at this gateway. Default: no limit. */
  readonly limit?: CallLimitOptions
  /** The node that counts for all gateways (`rateCounters`), instead of `limit`. Default: none. */
  readonly counters?: NodeId
  /** How long a call to a service may take. Default: 100. */
  readonly timeout?: number
  /** Whether a shared call continues when the client that started it has left. Default: true. */
  readonly detached?: boolean
}

const RULES: rule.OptionRules<ApiGatewayOptions> = {
  keys: rule.required(rule.array),
  issuer: rule.required(rule.string),
  audience: rule.required(rule.string),
  leeway: timeOrInfinity,
  routes: rule.required(rule.array),
  limit: rule.objectOf(LIMIT_RULES),
  counters: rule.string,
  timeout: positive,
  detached: rule.boolean,
}

/** A request of a client to a gateway. @internal */
export interface ApiRequest {
  readonly path: string
  readonly token: string
  readonly input?: Json
}

/** The request that the service behind a route gets. @public */
export interface ForwardedRequest {
  readonly path: string
  readonly input: Json
  /** The user; absent on a public route, so that the answer cannot depend on it. */
  readonly user?: string
}

/** Noted as `backend-call` when a gateway calls a service, and when the call ends. @internal */
export interface BackendCallNote {
  /** The whole request as text. */
  readonly key: string
  readonly event: 'begin' | 'end'
  readonly coalesced: boolean
}

/** A request on a connection that many users share. @internal */
export interface ConnectionRequest {
  readonly type: 'connection/request'
  /** A random number of the sending process, so that replies to an earlier incarnation are recognised. */
  readonly life: number
  readonly number: number
  readonly method: string
  readonly input: unknown
}

/** The reply to a request on a shared connection. @internal */
export interface ConnectionReply {
  readonly type: 'connection/reply'
  readonly life: number
  readonly number: number
  readonly result: Result<Json>
}

/**
 * One connection for the requests of all users, like that of a Redis client. Each request is sent at once, and replies arrive in
 * the order of the requests. A cancelled request is not withdrawn, so its reply still arrives.
 * @internal
 */
export class SharedConnection {
  /** The callers that wait for a reply, by the number of the request. */
  protected readonly waiting = new Map<number, (result: Result<Json>) => void>()
  private readonly life: number
  private sent = 0

  constructor(
    protected readonly env: Env,
    protected readonly to: NodeId,
    protected readonly timeout: number,
  ) {
    this.life = env.random('connection').int(0, 2 ** 32 - 1)
  }

  ask(method: string, input: unknown, context: Context): Promise<Result<Json>> {
    if (context.ended !== undefined) return Promise.resolve(context.ended)
    const number = ++this.sent
    const request: ConnectionRequest = { type: 'connection/request', life: this.life, number, method, input }
    this.env.send(this.to, request)
    return new Promise((resolve) => {
      const settle = (result: Result<Json>): void => {
        this.waiting.delete(number)
        resolve(result)
      }
      this.waiting.set(number, settle)
      context.onCancel(settle)
      const remaining = Math.min(context.remaining, this.timeout)
      void this.env.sleep(remaining).then(() => settle(failure('deadline-exceeded')))
    })
  }

  receive({ life, number, result }: ConnectionReply): void {
    if (life === this.life) this.waiterFor(number)?.(result)
  }

  /** Returns the caller that waits for this reply, if it still does. */
  protected waiterFor(number: number): ((result: Result<Json>) => void) | undefined {
    return this.waiting.get(number)
  }
}

/**
 * The entry point to several services. It checks the token and the limit of each request, and forwards it to the right service.
 * @public
 */
export class ApiGateway extends Service {
  static {
    // They would fill the steps of reports, and reading them is slow.
    Reflect.defineProperty(this, Symbol.for('seedbed.hidesPrivateFields'), { value: true })
  }

  protected readonly verifier: TokenVerifier
  protected readonly limits: ClientLimits | undefined
  protected readonly coalescing: Coalescing
  readonly #connections = new Map<NodeId, SharedConnection>()

  constructor(
    env: Env,
    protected readonly settings: ApiGatewayOptions & { readonly timeout: number },
    protected readonly parts: Required<ApiGatewayParts>,
  ) {
    super(env)
    const { limit } = settings
    this.verifier = new parts.verifier(env, settings)
    this.limits = limit && new ClientLimits(env, limit)
    this.coalescing = new parts.coalescing(env, settings)
  }

  async fetch({ path, token, input = null }: ApiRequest, context: Context): Promise<Result<Json>> {
    const known = this.verifier.verify(token)
    if (!known.ok) return known
    const admitted = await this.admit(known.value.sub, context)
    if (!admitted.ok) return admitted
    const route = this.routeOf(path)
    if (route === undefined) return failure('failed', 'no-such-route')
    const { public: isPublic = false, coalesced = false } = route
    const forwarded: ForwardedRequest = { path, input, ...(!isPublic && { user: known.value.sub }) }
    const call: Operation<Json> = (within) => this.#forward(route, forwarded, within)
    return coalesced ? this.coalescing.join(this.callKey(forwarded), context, call) : call(context)
  }

  override async receive(message: ServiceMessage | ConnectionReply, from: NodeId): Promise<void> {
    if (message.type === 'connection/reply') this.#connections.get(from)?.receive(message)
    else await super.receive(message, from)
  }

  /**
   * Counts a request. If the shared counters do not answer, no request is admitted: otherwise their failure would remove all
   * limits.
   */
  protected async admit(client: string, context: Context): Promise<Result<true>> {
    const { counters, timeout } = this.settings
    const taken =
      counters === undefined
        ? success(this.limits?.take(client) ?? true)
        : await remote<RateCounters>(this.env, counters, { timeout }).take({ client }, context)
    if (!taken.ok) return taken
    return taken.value ? success(true) : failure('rejected', 'too-many-requests')
  }

  /** Returns the route with the longest matching path. */
  protected routeOf(path: string): ApiRoute | undefined {
    const fitting = this.settings.routes.filter((route) => `${path}/`.startsWith(`${route.path}/`))
    return fitting.sort((one, other) => other.path.length - one.path.length)[0]
  }

  /** Returns the key under which calls are shared. It contains the whole request, so that the answer depends on nothing else. */
  protected callKey(forwarded: ForwardedRequest): string {
    return JSON.stringify(forwarded)
  }

  /** Calls the service. It is truly private: remote callers could call a public method, and would bypass all checks. */
  async #forward(route: ApiRoute, forwarded: ForwardedRequest, context: Context): Promise<Result<Json>> {
    const { to, method, coalesced = false, shared = false } = route
    const note = { key: JSON.stringify(forwarded), coalesced }
    this.env.note('backend-call', { ...note, event: 'begin' } satisfies BackendCallNote)
    const result = await (shared
      ? this.#connectionTo(to).ask(method, forwarded, context)
      : request(this.env, to, method, forwarded, context, this.settings.timeout))
    this.env.note('backend-call', { ...note, event: 'end' } satisfies BackendCallNote)
    return result as Result<Json>
  }

  #connectionTo(node: NodeId): SharedConnection {
    let connection = this.#connections.get(node)
    if (connection === undefined) {
      connection = new this.parts.connection(this.env, node, this.settings.timeout)
      this.#connections.set(node, connection)
    }
    return connection
  }
}

/** The replaceable parts of a gateway, for mutants. @internal */
export interface ApiGatewayParts {
  readonly verifier?: typeof TokenVerifier
  readonly coalescing?: typeof Coalescing
  readonly connection?: typeof SharedConnection
}

/** `ApiGateway` and its replaceable parts, for mutants. @internal */
export interface ApiGatewayClasses extends ApiGatewayParts {
  readonly gateway?: typeof ApiGateway
}

/**
 * Makes gateways.
 *
 * @throws RangeError when an option makes no sense
 *
 * @example
 * ```ts
 * import { apiGateway } from 'seedbed/protocols/gateway'
 * const gateway = apiGateway({
 *   routes: [{ path: '/prices', to: 'catalogue', method: 'price', public: true, coalesced: true }],
 *   keys: [{ kid: 'a', alg: 'HS256', k: 'c2VjcmV0' }],
 *   issuer: 'issuer',
 *   audience: 'shop',
 * })
 * ```
 * @public
 */
export const apiGateway = readyFactory(
  'apiGateway',
  (
    options: ApiGatewayOptions,
    { gateway = ApiGateway, ...parts }: ApiGatewayClasses = {},
  ): ProcessFactory => {
    const settings = { timeout: 100, ...options, leeway: options.leeway ?? 0 }
    const { timeout, routes, limit } = settings
    if (!(timeout > 0 && timeout < Infinity))
      throw new RangeError(`timeout is ${timeout}; it must be above 0`)
    for (const route of routes) readOptions('apiGateway.routes', route, ROUTE_RULES, gateway !== ApiGateway)
    if (limit !== undefined) checkLimit(limit)
    const all = { verifier: TokenVerifier, coalescing: Coalescing, connection: SharedConnection, ...parts }
    return (env: Env) => new gateway(env, settings, all)
  },
  { options: RULES, classes: ['gateway', 'verifier', 'coalescing', 'connection'] },
)
