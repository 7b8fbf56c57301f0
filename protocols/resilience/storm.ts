import { exponential, type Env, type ProcessFactory, type Servers } from 'seedbed'
import { fixed, Retry, RetryBudget } from 'seedbed/protocols/retry'
import {
  Context,
  deploy,
  openLoop,
  poisson,
  remote,
  Service,
  type ServiceOptions,
} from 'seedbed/protocols/service'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'

/** The measures against a retry storm, of the clients and of the server. @internal */
export interface StormOptions {
  /** Whether retries have a budget of a tenth of the requests. */
  readonly budget: boolean
  /** Whether the server rejects requests when its queue is full, and drops those that have timed out. */
  readonly shedding: boolean
  /** The number of requests per second. */
  readonly load: number
}

const RULES: rule.OptionRules<StormOptions> = {
  budget: rule.boolean,
  shedding: rule.boolean,
  load: rule.required(rule.numberWhere('a positive, finite number', (load) => load > 0 && load < Infinity)),
}

/** The server can handle 50 requests a second. This is well above the load, but far below four times the load. */
export const STORM_PLACES = 4
const SERVICE_TIME = 80
const TIMEOUT = 500
const ATTEMPTS = 4

/** Noted as `ended` when a request of a user has ended. @internal */
export interface StormNote {
  readonly ok: boolean
}

/** Users who send requests at random times, whatever the state of the server, with up to four attempts each. @internal */
export class Crowd extends Service {
  private readonly retry: Retry
  private readonly shop = remote<Shop>(this.env, 'n2', { timeout: TIMEOUT })

  constructor(
    env: Env,
    private readonly options: StormOptions,
  ) {
    super(env)
    const budget = options.budget ? { budget: new RetryBudget({ ratio: 0.1, reserve: 5 }) } : {}
    this.retry = new Retry(env, { attempts: ATTEMPTS, backoff: fixed(50), ...budget })
  }

  start(): Promise<void> {
    const order = this.retry.policy((context) => this.shop.order(null, context))
    return openLoop(this.env, { arrivals: poisson(this.options.load) }, async () => {
      this.env.note('asked')
      const { ok } = await order(Context.background(this.env))
      this.env.note('ended', { ok } satisfies StormNote)
    })
  }
}

/** The server. Its queue is first come, first served, and has no limit unless `shedding` is set. @internal */
export class Shop extends Service {
  constructor(env: Env, shedding: boolean) {
    const queue: ServiceOptions = shedding ? { queue: 2 * STORM_PLACES } : { shedExpired: false }
    super(env, { concurrency: STORM_PLACES, serviceTime: exponential(SERVICE_TIME), ...queue })
  }

  order(_input: null): boolean {
    return true
  }
}

/** Replacements for the services, for mutants. */
interface StormClasses {
  readonly crowd?: typeof Crowd
  readonly shop?: typeof Shop
}

/** The processes of both nodes. */
export const stormServer = readyFactory(
  'storm',
  (options: StormOptions, { crowd = Crowd, shop = Shop }: StormClasses = {}): ProcessFactory =>
    deploy({
      crowd: (env: Env) => new crowd(env, options),
      shop: (env: Env) => new shop(env, options.shedding),
    }).servers.process,
  { options: RULES, usual: { budget: true, shedding: true, load: 32 }, classes: ['crowd', 'shop'] },
)

/** Runs the crowd on n1 and the shop on n2. @internal */
export function storm(options: StormOptions): Servers {
  return { count: 2, quorum: 2, process: stormServer(options) }
}
