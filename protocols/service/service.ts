import { SHOWN_AS } from '../common/shown-as.js'
import {
  Context,
  failure,
  type Failure,
  isResult,
  type Result,
  type ServiceMessage,
  type ServiceRequest,
  success,
} from './context.js'
import { createProcess } from 'seedbed/kernel'
import { queued, toMillis } from '../../src/engine/kernel/internal.js'
import type { Env, Latency, NodeId, Process, ProcessFactory, Servers } from 'seedbed'
import { type Sampler, samplerOf } from 'seedbed/network'
import { latency, type OptionRules } from '../common/option-rules.js'
import { readOptions } from '../common/read-options.js'
import { CONCURRENCY_RULES } from '../common/service-rules.js'

/** The limits of a `ConcurrencyLimit`. @public */
export interface ConcurrencyLimits {
  /** The number of requests that may run at the same time. Default: no limit. */
  readonly concurrency?: number
  /** The number of requests that may wait. Further ones are rejected. Default: no limit. */
  readonly queue?: number
  /** Which waiting request is next: the oldest or the newest. Default: `fifo`. */
  readonly discipline?: 'fifo' | 'lifo'
  /** Whether a request that its caller no longer wants is dropped, in the queue or at work. Default: true. */
  readonly shedExpired?: boolean
}

interface Waiting {
  readonly context: Context
  admit(refusal: Failure | undefined): void
}

/**
 * Limits how many requests run and wait at the same time, and rejects the rest. A server uses it as its queue, a caller as a
 * bulkhead.
 * @internal
 */
export class ConcurrencyLimit {
  /** The number of running requests. */
  running = 0
  private readonly waiting: Waiting[] = []
  private head = 0

  constructor(readonly limits: ConcurrencyLimits = {}) {}

  /** The number of waiting requests. */
  get queued(): number {
    return this.waiting.length - this.head
  }

  /** @internal */
  [SHOWN_AS](): object {
    return { running: this.running, queued: this.queued }
  }

  /**
   * Waits for a place. Call `leave` when the work is done.
   *
   * @returns undefined if there is a place at once; otherwise a promise of undefined, or of the reason for a rejection
   */
  enter(context: Context): Failure | undefined | Promise<Failure | undefined> {
    const { concurrency = Infinity, queue = Infinity } = this.limits
    if (this.running < concurrency) {
      this.running++
      return undefined
    }
    if (this.queued >= queue) return failure('rejected', 'queue-full')
    return new Promise((admit) => this.waiting.push({ context, admit }))
  }

  /** Frees a place and admits the next request. */
  leave(): void {
    for (let next = this.next(); next !== undefined; next = this.next()) {
      const refusal = this.refusal(next.context)
      next.admit(refusal)
      if (refusal === undefined) return
    }
    this.running--
  }

  /** Returns why a request is dropped although it is its turn or it is running; undefined if it is not. */
  refusal(context: Context): Failure | undefined {
    return this.limits.shedExpired === false ? undefined : context.ended
  }

  private next(): Waiting | undefined {
    if (this.queued === 0) return undefined
    if (this.limits.discipline === 'lifo') return this.waiting.pop()
    const next = this.waiting[this.head++]
    // Removed entries are cleared when they are more than half, which keeps long queues fast.
    if (this.head > 32 && this.head * 2 > this.waiting.length) {
      this.waiting.splice(0, this.head)
      this.head = 0
    }
    return next
  }
}

/** Options of a service. @public */
export interface ServiceOptions extends ConcurrencyLimits {
  /** The duration of the work on each request, ms. The request holds its place for that time. Default: 0. */
  readonly serviceTime?: Latency
}

const RULES: OptionRules<ServiceOptions> = { ...CONCURRENCY_RULES, serviceTime: latency }

type Handler = (input: unknown, context: Context) => unknown

/**
 * A service. Others call the public methods of its subclasses with `remote`. A method gets its input and the context of the
 * request, and returns a value or a `Result`. An error that it throws becomes an `internal` error, and a bug such as a TypeError
 * fails the run. With a limited `concurrency`, requests wait for a place, and are rejected when the queue is full.
 *
 * @example
 * ```ts
 * import type { Env } from 'seedbed'
 * import { failure, Service } from 'seedbed/protocols/service'
 * class Stock extends Service {
 *   private left = 10
 *   constructor(env: Env) {
 *     super(env, { concurrency: 2, queue: 100 })
 *   }
 *   async take({ count }: { count: number }) {
 *     if (count > this.left) return failure('failed', 'out of stock')
 *     this.left -= count
 *     return this.left
 *   }
 * }
 * ```
 * @public
 */
export abstract class Service implements Process<ServiceMessage> {
  static {
    // They would fill the steps of reports, and reading them is slow.
    Reflect.defineProperty(this, Symbol.for('seedbed.hidesPrivateFields'), { value: true })
  }

  /** The running and waiting requests. */
  readonly admission: ConcurrencyLimit
  // These fields are truly private, because callers could call any visible method, and all other names belong to subclasses.
  readonly #workTime: Sampler | undefined
  readonly #inProgress = new Map<NodeId, Map<number, Context>>()

  constructor(
    protected readonly env: Env,
    options: ServiceOptions = {},
  ) {
    const settings = readOptions('Service', options, RULES, true)
    this.admission = new ConcurrencyLimit(settings)
    this.#workTime = settings.serviceTime && samplerOf(settings.serviceTime)
  }

  /**
   * Handles a cancellation. A subclass with its own messages must pass on all others. It is async so that the code that waits for
   * the cancelled request can continue.
   */
  async receive(message: ServiceMessage, from: NodeId): Promise<void> {
    if (message.type === 'service/cancel') this.#inProgressFor(from).get(this.keyOf(message))?.cancel()
  }

  /** Handles a request. It is one async function, because each `await` would slow down every request. */
  async serve(request: ServiceRequest, from: NodeId): Promise<Result<unknown>> {
    const context = this.contextOf(request)
    const key = this.keyOf(request)
    const inProgress = this.#inProgressFor(from)
    inProgress.set(key, context)
    const entering = this.admission.enter(context)
    let refusal: Failure | undefined
    if (entering instanceof Promise) {
      const taken = queued(this.env)
      refusal = await entering
      taken(refusal !== undefined)
    } else refusal = entering
    try {
      if (refusal !== undefined) return refusal
      const handler = this.#handlerOf(request.method)
      if (handler === undefined) return failure('unavailable', `there is no method "${request.method}"`)
      if (this.#workTime !== undefined) {
        await this.#work(this.#workTime, context)
        const late = this.admission.refusal(context)
        if (late !== undefined) return late
      }
      const output = await handler.call(this, request.input, context)
      return isResult(output) ? output : success(output)
    } finally {
      if (refusal === undefined) this.admission.leave()
      inProgress.delete(key)
    }
  }

  /** Returns the key by which a cancellation finds its request among those of the same caller. */
  protected keyOf({ name }: ServiceMessage): number {
    return name
  }

  /** Returns the context of a request, with the remaining time of the caller. */
  protected contextOf({ remaining = Infinity }: ServiceRequest): Context {
    return Context.background(this.env).within(remaining)
  }

  #inProgressFor(caller: NodeId): Map<number, Context> {
    let requests = this.#inProgress.get(caller)
    if (requests === undefined) this.#inProgress.set(caller, (requests = new Map<number, Context>()))
    return requests
  }

  #work(workTime: Sampler, context: Context): Promise<void> {
    const time = toMillis(workTime(this.env.random('service-time').next()))
    return this.admission.limits.shedExpired === false ? this.env.sleep(time) : context.sleep(time)
  }

  #handlerOf(method: string): Handler | undefined {
    if (method in Service.prototype || RESERVED.has(method)) return undefined
    const handler = (this as unknown as Record<string, unknown>)[method]
    return typeof handler === 'function' ? (handler as Handler) : undefined
  }
}

/** Methods that the environment calls. Other nodes must not call them. */
const RESERVED = new Set(['start', 'timeout', 'invoke', 'toView', 'toLabel'])

/** The nodes of several services. @internal */
export interface Deployment<Name extends string> {
  /** The servers of a scenario, with a group for each service. */
  readonly servers: Servers
  /** The node of each service. */
  readonly at: Readonly<Record<Name, NodeId>>
}

/**
 * Runs different services on the servers of a scenario: the first on n1, the second on n2, and so on.
 *
 * @example
 * ```ts
 * import { deploy, Service } from 'seedbed/protocols/service'
 * class Cart extends Service {}
 * class Orders extends Service {}
 * const shop = deploy({ cart: Cart, orders: Orders })
 * shop.at.orders // => 'n2'
 * ```
 * @public
 */
export function deploy<Name extends string>(
  services: Readonly<Record<Name, ProcessFactory>>,
): Deployment<Name> {
  const names = Object.keys(services) as Name[]
  const at = Object.fromEntries(names.map((name, index) => [name, `n${index + 1}`])) as Record<Name, NodeId>
  const factories = new Map(names.map((name) => [at[name], services[name]]))
  return {
    at,
    servers: {
      count: names.length,
      quorum: names.length,
      groups: at,
      process: (env: Env) => createProcess(factories.get(env.id)!, env),
    },
  }
}
