import { type Env, exponential, type ProcessFactory, type Servers, type Workload, type View } from 'seedbed'
import {
  compose,
  type Context,
  deploy,
  failure,
  type Policy,
  remote,
  type Result,
  Service,
  ServiceClient,
  success,
} from 'seedbed/protocols/service'
import type { ErrorCode } from '../service/context.js'
import { Bulkhead } from 'seedbed/protocols/bulkhead'
import { CircuitBreaker, type CircuitBreakerOptions, standard } from 'seedbed/protocols/circuit-breaker'
import { Hedging } from 'seedbed/protocols/hedging'
import { RateLimiter } from 'seedbed/protocols/rate-limiter'
import { fullJitter, Retry, RetryBudget, type RetryOptions } from 'seedbed/protocols/retry'
import * as rule from '../common/option-rules.js'
import { unsupportedOperation } from '../common/operations.js'
import { allServers, readyFactory } from '../common/ready-factory.js'

/** A request to the backend. @internal */
export interface Work {
  readonly n: number
  /** Whether the object does not exist. The backend then answers with a rejection, which is not a failure. */
  readonly missing: boolean
}

/** The service behind the gateway. It has a few places and a short queue, and suffers the faults. @public */
export class Backend extends Service {
  constructor(env: Env) {
    super(env, { concurrency: 4, queue: 4, serviceTime: exponential(4) })
  }

  /** Answers a request. It may run twice without harm. */
  async look({ n, missing }: Work) {
    return missing ? failure('failed', 'there is no such thing') : n
  }
}

/** The options of the gateway's breaker. The numbers are small, so that a short run reaches all states. @internal */
export const breakerOptions: CircuitBreakerOptions = {
  ...standard,
  window: { kind: 'count', size: 10 },
  minimumCalls: 5,
  // Shorter than a call may take, so that some calls from before the breaker opened are answered when it tries again.
  openFor: 40,
  probes: 2,
  halfOpenFor: 400,
}

/** @internal */
export const retryLimits = { attempts: 4, base: 4, most: 40, ratio: 0.2, reserve: 5 }
/** @internal */
export const rateLimits = { rate: 200, burst: 20 }
/** @internal */
export const bulkheadLimits = { concurrency: 6, queue: 10 }
/** @internal */
export const hedgingLimits = { copies: 2, after: 12 }
/** How long one call to the backend may take, ms. @internal */
export const CALL_TIMEOUT = 60

/**
 * A service that calls the backend through all policies. One method creates each policy, so that a mutant can replace it.
 * @public
 */
export class Gateway extends Service {
  /** The policies, from the outermost one on. Checks read their limits here. */
  readonly ownPolicies = {
    retry: this.makeRetry(),
    breaker: this.makeBreaker(),
    rateLimiter: this.makeRateLimiter(),
    bulkhead: this.makeBulkhead(),
    hedging: this.makeHedging(),
  }
  private readonly backend = remote<Backend>(this.env, 'n2', {
    timeout: this.callTimeout(),
    through: this.createCallPolicy(),
  })

  toView(): View {
    return this.ownPolicies.breaker.toView()
  }

  look(work: Work, context: Context) {
    return this.backend.look(work, context)
  }

  /** Returns the policy through which the backend is called. @internal */
  protected createCallPolicy(): Policy {
    return compose(...Object.values(this.ownPolicies).map(({ policy }) => policy))
  }

  protected callTimeout(): number {
    return CALL_TIMEOUT
  }

  protected makeRetry(): Retry {
    return new Retry(this.env, this.retryOptions())
  }

  protected retryOptions(): RetryOptions {
    const { attempts, base, most, ratio, reserve } = retryLimits
    return { attempts, backoff: fullJitter({ base, most }), budget: new RetryBudget({ ratio, reserve }) }
  }

  protected makeBreaker(): CircuitBreaker {
    return new CircuitBreaker(this.env, breakerOptions)
  }

  protected makeRateLimiter(): RateLimiter {
    return new RateLimiter(this.env, rateLimits)
  }

  protected makeBulkhead(): Bulkhead {
    return new Bulkhead(this.env, bulkheadLimits)
  }

  protected makeHedging(): Hedging {
    return new Hedging(this.env, hedgingLimits)
  }
}

/** Replacements for the services, for mutants. */
interface GatewayClasses {
  readonly gateway?: new (env: Env) => Gateway
  readonly backend?: new (env: Env) => Backend
}

/** Options of `behindGateway`. */
interface GatewayOptions {
  /** Whether the gateway uses its breaker and no other policy. Default: false. */
  readonly breakerOnly?: boolean
}

const withBreakerOnly = (gateway: new (env: Env) => Gateway): new (env: Env) => Gateway =>
  class PlainGateway extends gateway {
    /** Tells checks that the limits of the other policies do not apply. */
    get isBreakerOnly(): boolean {
      return true
    }

    protected override createCallPolicy(): Policy {
      return this.ownPolicies.breaker.policy
    }
  }

/** The processes of both nodes. */
export const gatewayServer = readyFactory(
  'behindGateway',
  (
    { breakerOnly }: GatewayOptions = {},
    { gateway = Gateway, backend = Backend }: GatewayClasses = {},
  ): ProcessFactory =>
    deploy({ gateway: breakerOnly ? withBreakerOnly(gateway) : gateway, backend }).servers.process,
  { quorum: allServers, options: { breakerOnly: rule.boolean }, classes: ['gateway', 'backend'] },
)

/** Runs a gateway on n1 and its backend on n2. With `breakerOnly`, the gateway uses no other policy. @public */
export function behindGateway(
  gateway?: GatewayClasses['gateway'],
  backend?: GatewayClasses['backend'],
  options: GatewayOptions = {},
): Servers & { process: ProcessFactory } {
  const subclasses = {
    gateway: gateway === Gateway ? undefined : gateway,
    backend: backend === Backend ? undefined : backend,
  }
  return { count: 2, quorum: 2, process: gatewayServer(options, subclasses) }
}

/** The requests that a visitor sends at once, and how long it waits for them, ms. @internal */
export interface Visit {
  readonly works: readonly Work[]
  readonly patience: number
}

/** Noted as `visit` when a visitor gets a result. @internal */
export interface VisitNote {
  readonly code: ErrorCode | 'ok'
  /** Whether the visitor still waited for it. */
  readonly wanted: boolean
}

/** Sends several requests to the gateway at once, and cancels them when they take too long. @internal */
export class Visitor extends ServiceClient<Visit> {
  private readonly gateway = remote<Gateway>(this.env, 'n1', { timeout: 400 })

  protected async perform(visit: Visit, background: Context): Promise<Result<unknown>> {
    if (!Array.isArray(visit?.works) || visit.works.length === 0 || visit.patience === undefined)
      throw unsupportedOperation('Visitor', visit, '{ works: [{ n, missing }, …], patience }')
    const { works, patience } = visit
    const context = background.within(400)
    this.env.sleep(patience).then(
      () => context.cancel('left'),
      () => undefined,
    )
    const results = await Promise.all(works.map((work: Work) => this.look(work, context)))
    const brought = results.filter(({ ok }) => ok).length
    return brought > 0 ? success(brought) : results[0]
  }

  private async look(work: Work, context: Context): Promise<Result<unknown>> {
    const result = await this.gateway.look(work, context)
    const note: VisitNote = { code: result.ok ? 'ok' : result.code, wanted: context.ended === undefined }
    this.env.note('visit', note)
    return result
  }
}

/** The number of rushes, in which all visitors come at once, and the share of visits in a rush. */
const RUSHES = 3
const RUSHED = 0.4

/**
 * Visits at random times, some of them in a rush. Some visits have many requests, some ask for objects that do not exist, and
 * some visitors are impatient. Each request has a unique number, so that checks can follow it from node to node.
 * @internal
 */
export function visits(operations: number): Workload {
  return {
    draw: ({ random, duration }) =>
      Array.from({ length: operations }, () => ({
        at: Math.round(
          duration * (random.chance(RUSHED) ? random.int(1, RUSHES) / (RUSHES + 1) : random.next()),
        ),
        input: {
          works: Array.from({ length: random.int(1, 6) }, () => ({
            n: random.int(1, 1e9),
            missing: random.chance(0.3),
          })),
          patience: random.chance(0.2) ? random.int(5, 40) : 400,
        },
      })).sort((one, other) => one.at - other.at),
    probe: () => ({ works: [{ n: 0, missing: false }], patience: 400 }),
  }
}
