import {
  CallTimeoutError,
  type ClientEnv,
  type ClientProcess,
  type Env,
  type NodeId,
  RemoteError,
} from 'seedbed'
import {
  Context,
  failure,
  type Failure,
  isUnknown,
  type RequestName,
  REQUESTS_OF_A_LIFE,
  type Result,
  type ServiceMessage,
  type ServiceRequest,
} from './context.js'
import type { Service } from './service.js'
import { asTestMistake, InputError } from '../../src/engine/input/input-error.js'
import { timeOrInfinity } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readOptions } from '../common/read-options.js'

/** Work on behalf of a request, usually a call. @internal */
export type Operation<T = any> = (context: Context) => Promise<Result<T>>

/** A layer around an operation, such as a retry, a breaker or a timeout. It keeps its state between calls. @public */
export type Policy = <T>(next: Operation<T>) => Operation<T>

/**
 * Combines several policies, the outermost first. `compose(retry, breaker, timeout)` asks the breaker before each attempt, and
 * each attempt has its own timeout. The usual order, from outside to inside: fallback, retry, circuit breaker, rate limiter,
 * bulkhead, hedging, timeout.
 *
 * @example
 * ```ts
 * import { compose, success, type Policy } from 'seedbed/protocols/service'
 * const said: string[] = []
 * const saying = (word: string): Policy => (next) => (context) => {
 *   said.push(word)
 *   return next(context)
 * }
 * await compose(saying('outer'), saying('inner'))(async () => success(1))(null as never)
 * said // => ['outer', 'inner']
 * ```
 * @public
 */
export function compose(...policies: readonly Policy[]): Policy {
  return (next) => policies.reduceRight((inner, policy) => policy(inner), next)
}

/** The value that a method returns to its caller. */
type Brought<R> =
  Awaited<R> extends infer A
    ? A extends { readonly ok: true; readonly value: infer V }
      ? V
      : Exclude<A, Failure>
    : never

/** The methods of a service as its callers see them. Every call can fail, which its result shows. @public */
export type Remote<S extends Service> = {
  readonly [
    K in Exclude<keyof S, keyof Service | 'start' | 'timeout'> as S[K] extends (...given: any) => unknown
      ? K
      : never
  ]: S[K] extends (input: infer I, ...rest: any) => infer R
    ? (input: I, context: Context) => Promise<Result<Brought<R>>>
    : never
}

/** Options of a `remote`. @public */
export interface RemoteOptions {
  /** How long each call may take, ms. The remaining time of the context also limits it. */
  readonly timeout: number
  /** A policy around each call; see `compose`. Each attempt of a retry has the whole timeout. Default: none. */
  readonly through?: Policy
}

const RULES: rule.OptionRules<RemoteOptions> = {
  timeout: rule.required(timeOrInfinity),
  through: { ...rule.func, expected: 'a policy, such as breaker.policy' },
}

/** The last request number of each incarnation of a node. */
const sent = new WeakMap<Env, RequestName>()

function nextName(env: Env): RequestName {
  const last = sent.get(env) ?? REQUESTS_OF_A_LIFE * env.random('service/life').int(0, 2 ** 32 - 1)
  sent.set(env, last + 1)
  return last + 1
}

/**
 * Returns the methods of a service that runs on another node.
 *
 * @example
 * ```ts
 * import type { Env } from 'seedbed'
 * import { Context, remote, Service } from 'seedbed/protocols/service'
 * class Greeter extends Service {
 *   async greet(name: string) {
 *     return `hello, ${name}`
 *   }
 * }
 * class Visitor {
 *   constructor(private readonly env: Env) {}
 *   async start() {
 *     const greeter = remote<Greeter>(this.env, 'n2', { timeout: 100 })
 *     const greeting = await greeter.greet('n1', Context.background(this.env))
 *     this.env.log(greeting.ok ? greeting.value : greeting.code)
 *   }
 * }
 * ```
 * @public
 */
export function remote<S extends Service>(env: Env, to: NodeId, options: RemoteOptions): Remote<S> {
  const { timeout, through = (next) => next } = readOptions<RemoteOptions>('remote', options, RULES)
  const methodOf = (method: string) => (input: unknown, context: Context) =>
    through((within) => request(env, to, method, input, within, timeout))(context)
  const unknown = new Proxy({} as Remote<S>, {
    get(_target, method: string, methods: object) {
      // `await` looks for a method `then`, which must not become a remote call.
      if (method === 'then') return undefined
      const value = methodOf(method)
      Object.defineProperty(methods, method, { value })
      return value
    },
  })
  // Methods are stored after their first use, which makes later calls faster.
  return Object.create(unknown) as Remote<S>
}

/** Calls a method of a service. Use `remote` unless the name of the method is only known at run time. @internal */
export function request(
  env: Env,
  to: NodeId,
  method: string,
  input: unknown,
  context: Context,
  timeout: number,
): Promise<Result<unknown>> {
  const { ended } = context
  if (ended !== undefined) return Promise.resolve(ended)
  const remaining = Math.min(timeout, context.remaining)
  if (remaining === Infinity) {
    const problem = `the call of ${method} has the timeout Infinity, and its context has no deadline. Set one of them.`
    throw asTestMistake(new InputError('timeout', problem))
  }
  const name = nextName(env)
  const message: ServiceRequest = { type: 'service/request', name, method, input, remaining }
  return new Promise((resolve, reject) => {
    const stop = context.onCancel((cancelled) => {
      env.send(to, { type: 'service/cancel', name })
      resolve(cancelled)
    })
    env.call<Result<unknown>>(to, message, { timeout: remaining }).then(
      (result) => {
        stop()
        resolve(result)
      },
      (error: Error) => {
        stop()
        if (error instanceof CallTimeoutError) resolve(failure('deadline-exceeded'))
        else if (error instanceof RemoteError) resolve(failure('internal', error.message))
        else reject(error)
      },
    )
  })
}

/**
 * A client of services. A subclass performs each operation, and the history records the result. If it is unknown whether a failed
 * request was carried out, the operation has an unknown outcome.
 *
 * @example
 * ```ts
 * import type { ClientEnv } from 'seedbed'
 * import { remote, Service, ServiceClient, type Context } from 'seedbed/protocols/service'
 * class Stock extends Service {
 *   async take({ count }: { count: number }) {
 *     return count
 *   }
 * }
 * class Customer extends ServiceClient<{ count: number }> {
 *   private readonly stock = remote<Stock>(this.env, 'n1', { timeout: 200 })
 *   protected perform(input: { count: number }, context: Context) {
 *     return this.stock.take(input, context)
 *   }
 * }
 * ```
 * @public
 */
export abstract class ServiceClient<I = any> implements ClientProcess<ServiceMessage, I> {
  constructor(protected readonly env: ClientEnv) {}

  /** Carries out an operation. */
  protected abstract perform(input: I, context: Context, id: number): Promise<Result<unknown>>

  async invoke(input: I, id: number): Promise<void> {
    const result = await this.perform(input, Context.background(this.env), id)
    if (result.ok) this.env.ok(result.value)
    else if (isUnknown(result)) this.env.info(result.code)
    else this.env.fail(result.reason)
  }
}

/** Calls another node. Returns undefined if no answer arrives in time; the request may still have been carried out. @public */
export async function ask<R>(
  env: Env,
  to: NodeId,
  request: unknown,
  timeout: number,
): Promise<R | undefined> {
  try {
    return await env.call<R>(to, request, { timeout })
  } catch (error) {
    if (error instanceof CallTimeoutError) return undefined
    throw error
  }
}
