import { WITHOUT_STATE } from '../../checks/check/invariant.js'
import { InputError, invalidArgument, invalidValue, rejectUnknownFields } from '../../engine/input/index.js'
import {
  CallTimeoutError,
  RemoteError,
  type ClientEnv,
  type ClientProcess,
  type NodeId,
  type ProcessFactory,
} from '../../engine/kernel/index.js'
import { seal } from '../../engine/kernel/seal.js'
import { PREPARE_INPUT } from '../../engine/kernel/process.js'
import { formatOperationId } from '../../engine/kernel/request-id.js'
import type { Clients } from './options.js'
import { createRequestWorkload, type Load, type RequestSite } from './requests.js'
import type { CheckedRequest, ExpectedRequest, InferResult, KeepKind } from './request-types.js'
import type { IsUntyped, Makes, NameOf, ProcessOf } from './types.js'
import type { Workload } from './workload.js'
import type { FromScenario, NoCall } from '../../checks/check/inference.js'

/** Options of `callers`. @public */
export interface CallersOptions<I = any> {
  /** Returns the request of a client, as plain data. */
  readonly request: (site: RequestSite) => I
  /** The number of clients. Default: 3. */
  readonly count?: number
  /** The number of requests of each client, at random times. Default: 20. */
  readonly requests?: number
  /**
   * The distribution of the requests over the run: `steady`, `bursts` (the clients send most requests in three short periods together) or `peak` (more and more
   * requests until the middle of the run, then fewer). Default: `steady`.
   */
  readonly load?: Load
  /** Whether each request must be sent, and at its time. Default: false, so that some seeds move requests, or leave some out. */
  readonly keepsTimes?: boolean
  /** The longest time that a client waits for a response, ms. Default: 1000. */
  readonly timeout?: number
  /** The time that a client waits after an error before its next request, ms. Default: 0. */
  readonly pauseAfterError?: number
  /** How often a client repeats a request after an error, each time at the next server. `serve` gets the same request id each time. Default: 0. */
  readonly retries?: number
  /**
   * Returns the request that a client really sends, when it is about to send one. `earlier` has its last 100 operations, the latest last. For
   * example, it adds the version that the client has read. It gets a copy, which it may change. The history shows the returned request. Default: the request is sent unchanged.
   */
  readonly prepare?: (request: I, earlier: readonly CompletedOperation<I>[]) => I
}

/** An operation that has ended. `output` is the response, or the reason for `fail` and `info`. */
interface CompletedOperation<I = unknown> {
  readonly input: I
  readonly outcome: 'ok' | 'fail' | 'info'
  readonly output: any
}

const MAX_EARLIER_OPERATIONS = 100

type CallTarget = NodeId | readonly NodeId[] | ProcessFactory

/** The counterpart of `DeferredCall` for clients. */
interface DeferredClients extends Clients {
  (): never
}

type NamesIn<To> = To extends readonly (infer One)[] ? One : To

type ClientOf<To> = To extends ProcessFactory ? ProcessOf<To> : { '~calls': NamesIn<To> }

/** Rejects a literal name that none of the servers `N` has. */
type KnownTarget<To, N> =
  IsUntyped<N> extends true
    ? To
    : string extends NamesIn<To>
      ? To
      : [NamesIn<To>] extends [NameOf<N> | ProcessFactory]
        ? To
        : NameOf<N> | readonly NameOf<N>[]

/** The options of `callers`, whose requests of type `I` must fit the type `Expected`. */
interface CheckedCallersOptions<I, Expected> extends Omit<CallersOptions<I>, 'request' | 'prepare'> {
  /** Returns the request of a client, as plain data. */
  readonly request?: ((site: RequestSite) => CheckedRequest<I, Expected> | KeepKind<I>) & InferResult<I>
  /** Ready-made requests, such as `kvWorkload()`, in place of `request`. */
  readonly workload?: Workload
  /** Returns the request that a client really sends; see `CallersOptions`. */
  readonly prepare?: (request: I, earlier: readonly CompletedOperation<I>[]) => unknown
}

type CallersKey = keyof CallersOptions | 'workload'

/** Infers the keys `Given` of the options. `request` is required without a workload. */
type WithKeys<Given extends CallersKey> = { readonly [K in Given]?: unknown } & ([
  Given & ('workload' | 'prepare'),
] extends [never]
  ? { readonly request: unknown }
  : unknown)

/** The options of `callers` with a workload, such as `kvWorkload()`, instead of the options that generate requests. */
export type CallersWorkloadOptions = Omit<CallersOptions, 'request' | 'requests' | 'load' | 'keepsTimes'> & {
  readonly workload: Workload
}

const CALLERS_OPTION_KEYS: Record<CallersKey, true> = {
  request: true,
  count: true,
  requests: true,
  load: true,
  keepsTimes: true,
  timeout: true,
  pauseAfterError: true,
  retries: true,
  prepare: true,
  workload: true,
}

/** @hidden See `DeferredCall`. */
export function callers<_>(...none: NoCall): DeferredClients
/**
 * Creates clients that call a server with `env.call`, one request at a time. An operation with a response ends as `ok`. After an error or a
 * timeout its outcome is unknown (`info`), because the server may have executed the request. After a `Refusal`, the client tries the leader
 * that it names, or else the next server. The operation ends as `fail` if all servers reject it.
 *
 * @param server - the name of the server that they call. Or an array of names: clients begin at different servers, and move to the next after an
 * error. Or a process that makes its own calls, such as one created by `client` of `seedbed/node`. A process has its own options, so `timeout`,
 * `pauseAfterError`, `retries` and `prepare` are then rejected
 * @throws InputError for an unknown option or an invalid value
 *
 * @example
 * ```ts
 * import { callers, run, scenario, seconds, services } from 'seedbed'
 * class Shop {
 *   serve({ order }) {
 *     return `${order} is on its way`
 *   }
 * }
 * const orders = scenario({
 *   name: 'orders',
 *   servers: services({ shop: Shop }),
 *   clients: callers('shop', { count: 2, requests: 5, request: ({ client, n }) => ({ order: `${client}-${n}` }) }),
 *   duration: seconds(1),
 *   checks: [],
 * })
 * const { history } = await run(orders, { seed: 1 })
 * history.at(-1).output // => 'c2-6 is on its way'
 * ```
 * @public
 */
export function callers<
  I = any,
  const To extends CallTarget = CallTarget,
  N = unknown,
  Given extends CallersKey = CallersKey,
>(
  server: KnownTarget<To, N>,
  options: CheckedCallersOptions<I, 'prepare' extends Given ? unknown : ExpectedRequest<ClientOf<To>, N>> &
    WithKeys<Given>,
): Clients<ProcessFactory & Makes<ClientOf<To>>, FromScenario<'servers', N>>
export function callers(
  server: CallTarget,
  options: Partial<CallersOptions & CallersWorkloadOptions>,
): Clients {
  const servers = typeof server === 'function' ? [] : [server].flat()
  if (
    typeof server !== 'function' &&
    (servers.length === 0 || servers.some((one) => typeof one !== 'string'))
  )
    throw invalidArgument(
      'callers',
      'the first argument',
      'a server name, an array of server names, or a client process',
      server,
    )
  rejectUnknownFields('callers', options, CALLERS_OPTION_KEYS)
  const { count = 3, timeout = 1000, pauseAfterError = 0, retries = 0, prepare } = options
  const workload = resolveWorkload(options)
  if (!(timeout > 0 && timeout < Infinity))
    throw invalidValue('callers.timeout', 'a positive number of milliseconds', timeout)
  if (!(pauseAfterError >= 0 && pauseAfterError < Infinity))
    throw invalidValue('callers.pauseAfterError', 'a non-negative number of milliseconds', pauseAfterError)
  if (!Number.isInteger(retries) || retries < 0)
    throw invalidValue('callers.retries', 'a non-negative integer', retries)
  if (prepare !== undefined && typeof prepare !== 'function')
    throw invalidValue('callers.prepare', 'a function that returns a request', prepare)
  if (typeof server === 'function') rejectOptionsOfCalls(options)
  const settings = { timeout, pauseAfterError, retries }
  const caller = (env: ClientEnv): Caller =>
    prepare === undefined
      ? new Caller(env, servers, settings)
      : new CallerWithPrepareHook(env, servers, settings, prepare)
  return { count, process: typeof server === 'function' ? server : caller, workload }
}

/** The options that a client process cannot get from `callers`, each with its remedy. */
const OPTIONS_OF_CALLS = {
  timeout: 'Pass it to the process, as in client(operation, { timeout }) or memberClient({ timeout }).',
  pauseAfterError: 'Let the process pause, as in client(operation, { pauseAfterError }).',
  retries: 'Let the process repeat its requests.',
  prepare: 'Let the process store earlier responses itself.',
} as const

function rejectOptionsOfCalls(options: Partial<CallersOptions>): void {
  for (const [name, remedy] of Object.entries(OPTIONS_OF_CALLS))
    if (options[name as keyof typeof OPTIONS_OF_CALLS] !== undefined)
      throw new InputError(`callers.${name}`, `cannot be used with a process. ${remedy}`)
}

function resolveWorkload(options: Partial<CallersOptions & CallersWorkloadOptions>): Workload {
  const { workload, request, requests, load, keepsTimes } = options
  if (workload === undefined) return createRequestWorkload('callers', request!, options)
  const other = Object.entries({ request, requests, load, keepsTimes }).find(
    ([, value]) => value !== undefined,
  )
  if (other !== undefined) throw new InputError(`callers.${other[0]}`, 'cannot be used with workload')
  return workload
}

/**
 * The key under which a client process exposes its choice of target server. A registered symbol, so that the ESM and CommonJS builds share
 * it.
 */
export const SERVER_CHOICE_KEY = Symbol.for('seedbed.servers')

/** The servers of a client, and the one that it calls next. */
export class ServerChoice {
  /** A target that overrides the round-robin order: the leader that a rejecting server pointed to, or a server that a scripted test chose. */
  private named: NodeId | undefined
  /** For a client that has no `names` because it finds a leader by itself: the servers that it may ask first. */
  declare readonly anyOf?: readonly NodeId[]
  /** The server that has named the current target as the leader. */
  referrer: NodeId | undefined

  constructor(
    readonly names: readonly NodeId[],
    private position: number,
  ) {}

  get current(): NodeId {
    return this.named ?? this.names[this.position]
  }

  /**
   * Advances to the next server in round-robin order. It continues from where the client was before any redirect to a leader, so that
   * outdated redirects cannot trap it in a cycle.
   */
  goOn(): void {
    const { named, names } = this
    this.named = this.referrer = undefined
    this.position = (this.position + 1) % names.length
    if (this.current === named) this.position = (this.position + 1) % names.length
  }

  /** Switches to a server that has not been tried, preferably `leader`. Returns false if there is none. */
  avoid(asked: readonly NodeId[], leader: NodeId | undefined): boolean {
    const isRedirect = leader !== undefined && !asked.includes(leader)
    this.referrer = isRedirect ? asked.at(-1) : undefined
    if (isRedirect) this.named = leader
    else if (this.names.every((name) => asked.includes(name))) return false
    else while (asked.includes(this.current)) this.goOn()
    return true
  }

  turnTo(server: NodeId): void {
    this.named = this.names.includes(server) ? undefined : server
    if (this.named === undefined) this.position = this.names.indexOf(server)
  }
}

type CallerSettings = Required<Pick<CallersOptions, 'timeout' | 'pauseAfterError' | 'retries'>>

class Caller implements ClientProcess {
  readonly [WITHOUT_STATE] = true
  readonly [SERVER_CHOICE_KEY]: ServerChoice
  declare hasGivenUp: boolean

  constructor(
    private readonly env: ClientEnv,
    servers: readonly NodeId[],
    private readonly options: CallerSettings,
  ) {
    // Outside the simulator, `env.nodes('client')` may not include this client.
    const first = servers.length === 1 ? 0 : Math.max(0, env.nodes('client').indexOf(env.id)) % servers.length
    this[SERVER_CHOICE_KEY] = new ServerChoice(servers, first)
    // Reports list the enumerable fields of a process as its state.
    Object.defineProperty(this, 'hasGivenUp', { value: false, writable: true })
  }

  async invoke(request: unknown, serial: number): Promise<void> {
    const { env, options, [SERVER_CHOICE_KEY]: servers } = this
    const { timeout, pauseAfterError } = options
    const id = formatOperationId(env.id, serial)
    let left = options.retries
    let hadNoEffect = true
    this.hasGivenUp = false
    servers.referrer = undefined
    // Each attempt tries servers until one does not throw a `Refusal`, or all have thrown one.
    for (let refused: NodeId[] = []; ;)
      try {
        return this.end(request, 'ok', await env.call(servers.current, request, { timeout, id }))
      } catch (error) {
        if (!(error instanceof CallTimeoutError || error instanceof RemoteError)) throw error
        const { refusal, from } = error as RemoteError
        this.hasGivenUp ||= error instanceof CallTimeoutError
        hadNoEffect &&= refusal?.isCertain === true
        if (refusal !== undefined && servers.avoid((refused = [...refused, from]), refusal.leader)) continue
        refused = []
        servers.goOn()
        // Pause before ending the operation, because the next request begins as soon as this one has ended.
        if (pauseAfterError > 0) await env.sleep(pauseAfterError)
        if (left-- === 0) return this.end(request, hadNoEffect ? 'fail' : 'info', error.message)
      }
  }

  protected end(_input: unknown, outcome: CompletedOperation['outcome'], output: unknown): void {
    this.env[outcome](output)
  }
}

/** A client whose requests depend on its earlier responses. */
class CallerWithPrepareHook extends Caller {
  private earlier: readonly CompletedOperation[] = []
  private failure: { readonly error: unknown } | undefined

  constructor(
    env: ClientEnv,
    servers: readonly NodeId[],
    settings: CallerSettings,
    private readonly prepare: NonNullable<CallersOptions['prepare']>,
  ) {
    super(env, servers, settings)
  }

  /** Calls the user's `prepare`. This runs outside a handler, so an error is stored for `invoke` to throw. */
  [PREPARE_INPUT](request: unknown): unknown {
    try {
      const prepared: unknown = this.prepare(request, [...this.earlier])
      if (prepared === undefined && request !== undefined)
        throw new TypeError('callers: prepare has returned undefined; expected the request')
      seal(prepared)
      return prepared
    } catch (error) {
      this.failure = { error }
      return request
    }
  }

  override async invoke(request: unknown, serial: number): Promise<void> {
    if (this.failure !== undefined) throw this.failure.error
    return super.invoke(request, serial)
  }

  protected override end(input: unknown, outcome: CompletedOperation['outcome'], output: unknown): void {
    this.earlier = [...this.earlier.slice(1 - MAX_EARLIER_OPERATIONS), { input, outcome, output }]
    super.end(input, outcome, output)
  }
}
