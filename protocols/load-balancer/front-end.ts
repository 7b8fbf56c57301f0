import {
  type Env,
  exponential,
  type NodeId,
  type ProcessFactory,
  type RandomStream,
  type Workload,
} from 'seedbed'
import { fixed, Retry } from 'seedbed/protocols/retry'
import {
  Context,
  failure,
  openLoop,
  poisson,
  remote,
  type Result,
  Service,
  ServiceClient,
  type ServiceMessage,
  type ServiceRequest,
} from 'seedbed/protocols/service'
import { Balancer, type HostAddress } from './balancer.js'
import { type Picker, SlowStart } from './picker.js'
import { OUTLIER_RULES, OutlierDetector, outlierSettings, type OutlierOptions } from './outlier-detector.js'
import { type PickerName, pickers } from './pickers.js'
import { finiteTime, positiveTime, timeOrInfinity } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { unsupportedOperation } from '../common/operations.js'
import { readOptions } from '../common/read-options.js'
import { readyFactory } from '../common/ready-factory.js'

/** Options of a front end. Times in ms. @public */
export interface FrontEndOptions {
  readonly picker: PickerName
  /** How long one attempt may take. Default: 200. */
  readonly timeout?: number
  /** The number of attempts for each request. Default: 1. */
  readonly attempts?: number
  readonly outliers?: OutlierOptions
  /** Default: 0.5. */
  readonly panicThreshold?: number
  /** The time until a new server gets its full weight. Default: no slow start. */
  readonly slowStart?: number
  /** The number of requests that the front end makes itself, per second. They do not wait for each other. Default: none. */
  readonly load?: number
}

const FRONT_END_RULES: rule.OptionRules<FrontEndOptions> = {
  picker: rule.string,
  timeout: positiveTime,
  attempts: rule.integer(1),
  outliers: rule.objectOf(OUTLIER_RULES),
  panicThreshold: rule.fraction,
  slowStart: timeOrInfinity,
  load: rule.nonNegative,
}

/** Replacements for parts of a front end, for mutants. */
interface FrontEndClasses {
  readonly balancer?: typeof Balancer
  readonly picker?: new (random: RandomStream, options: any) => Picker
  readonly outliers?: typeof OutlierDetector
  readonly slowStart?: typeof SlowStart
}

/** A request of a user. @internal */
export interface Look {
  /** The IPv4 address of the user. */
  readonly address: string
}

/** An operation of `BrowsingClient`. @public */
export interface LookOperation extends Look {
  /** The time after which the user leaves and the request is cancelled, ms. Default: the user waits for the answer. */
  readonly patience?: number
}

/**
 * Returns the address of a user. A quarter of the requests comes through one proxy, half from fifty regular visitors, the rest
 * from anywhere.
 */
function anyAddress(random: RandomStream): string {
  const from = random.next()
  if (from < 0.25) return '192.0.2.1'
  if (from < 0.75) return `10.0.${random.int(1, 50)}.1`
  return `10.${random.int(0, 255)}.${random.int(0, 255)}.${random.int(1, 254)}`
}

/** A small table is filled quickly, and hosts change often here. */
const TABLE_SIZE = 1_009

/** Forwards the requests of its users to the servers behind it. @internal */
export class FrontEnd extends Service {
  private readonly board = new HostBoard(this.env)
  private readonly balancer: Balancer
  private readonly servers

  constructor(
    env: Env,
    private readonly options: FrontEndOptions,
    { balancer = Balancer, picker = pickers[options.picker], ...classes }: FrontEndClasses = {},
  ) {
    super(env)
    const { timeout = 200, attempts = 1, panicThreshold, outliers, slowStart } = options
    const { outliers: Detector = OutlierDetector, slowStart: Slow = SlowStart } = classes
    this.balancer = new balancer(env, this.board.read, {
      timeout,
      picker: new picker(env.random('picker'), { tableSize: TABLE_SIZE }),
      key: ({ address }: Look) => address,
      through: new Retry(env, { attempts, backoff: fixed(5) }).policy,
      panicThreshold,
      ...(outliers && { outliers: new Detector(env, outliers) }),
      ...(slowStart && { slowStart: new Slow({ window: slowStart }) }),
    })
    this.servers = this.balancer.methods<UpstreamServer>()
  }

  async start(): Promise<void> {
    const { load } = this.options
    if (load === undefined) return
    await openLoop(this.env, { arrivals: poisson(load) }, async () => {
      const { ok } = await this.look(
        { address: anyAddress(this.env.random('users')) },
        Context.background(this.env),
      )
      this.env.note('ended', { ok })
    })
  }

  override async receive(message: ServiceMessage | HereIAm, from: NodeId): Promise<void> {
    if (message.type === 'here-i-am') this.board.hear(from, message)
    else await super.receive(message, from)
  }

  look(look: Look, context: Context) {
    return this.servers.look(look, context)
  }
}

/** Makes front ends. `frontEnd.with({ picker: MyPicker })` changes one of the parts. @public */
export const frontEnd = readyFactory(
  'frontEnd',
  (options: FrontEndOptions, classes: FrontEndClasses = {}): ProcessFactory => {
    // A class of picker replaces the name.
    if (classes.picker === undefined)
      readOptions(
        'frontEnd',
        { picker: options.picker },
        { picker: rule.required(rule.oneOf(...Object.keys(pickers))) },
      )
    if (options.outliers) outlierSettings(options.outliers)
    return (env: Env) => new FrontEnd(env, options, classes)
  },
  {
    options: FRONT_END_RULES,
    usual: { picker: 'two-choices' },
    classes: ['balancer', 'picker', 'outliers', 'slowStart'],
  },
)

/** Sends all requests to the same front end. @internal */
export class BrowsingClient extends ServiceClient<LookOperation> {
  private readonly front = remote<FrontEnd>(this.env, this.frontEnd(), { timeout: 1_000 })

  protected perform(operation: LookOperation, background: Context) {
    if (operation?.address === undefined)
      throw unsupportedOperation('LookingClient', operation, '{ address, patience? }')
    const { address, patience } = operation
    if (patience === undefined) return this.front.look({ address }, background)
    const context = background.within(2 * patience)
    void this.env.sleep(patience).then(() => context.cancel('left'))
    return this.front.look({ address }, context)
  }

  private frontEnd(): string {
    const fronts = this.env.nodes('server').filter((id) => id.startsWith('front'))
    return fronts[this.env.nodes('client').indexOf(this.env.id) % fronts.length]
  }
}

/** Requests at random times from random addresses. Some users leave early. @internal */
export function looks(operations: number): Workload {
  return {
    draw: ({ random, duration }) =>
      Array.from({ length: operations }, () => Math.round(duration * random.next()))
        .sort((one, other) => one - other)
        .map((at) => ({
          at,
          input: { address: anyAddress(random), ...(random.chance(0.2) && { patience: random.int(2, 40) }) },
        })),
    probe: ({ random }) => ({ address: anyAddress(random) }),
  }
}

/** Options of a server behind the balancers. @internal */
export interface UpstreamServerOptions {
  /** The average time for a request, ms. Default: 20. */
  readonly serviceTime?: number
  /** The number of requests that it handles at once; also its weight. Default: 1. */
  readonly places?: number
  /** The length of its queue. Default: no limit. */
  readonly queue?: number
  /** The time after which it announces itself, ms. Default: 0. */
  readonly joinsAfter?: number
  /** When it answers every request with an error at once. Default: never. */
  readonly fails?: 'never' | 'at-times' | 'always'
}

const UPSTREAM_RULES: rule.OptionRules<UpstreamServerOptions> = {
  serviceTime: positiveTime,
  places: rule.integer(1),
  queue: rule.integer(0),
  joinsAfter: finiteTime,
  fails: rule.oneOf('never', 'at-times', 'always'),
}

/** A server behind the balancers. @internal */
export class UpstreamServer extends Service {
  private failing: boolean

  constructor(
    env: Env,
    private readonly options: UpstreamServerOptions = {},
  ) {
    const { serviceTime = 20, places: concurrency = 1, queue } = options
    super(env, { concurrency, queue, serviceTime: exponential(serviceTime) })
    this.failing = options.fails === 'always'
  }

  async start(): Promise<void> {
    if (this.options.fails === 'at-times') void this.failAtTimes()
    await this.env.sleep(this.options.joinsAfter ?? 0)
    const { places: weight = 1 } = this.options
    for (;;) {
      for (const front of this.frontEnds())
        this.env.send(front, { type: 'here-i-am', weight } satisfies HereIAm)
      await this.env.sleep(ANNOUNCE_EVERY)
    }
  }

  /** Errors are sent at once, because they cost no work. */
  override serve(request: ServiceRequest, from: NodeId): Promise<Result<unknown>> {
    return this.failing ? Promise.resolve(failure('unavailable', 'out of order')) : super.serve(request, from)
  }

  look(): NodeId {
    return this.env.id
  }

  private frontEnds(): readonly NodeId[] {
    return this.env.nodes('server').filter((id) => id.startsWith('front'))
  }

  private async failAtTimes(): Promise<void> {
    const random = this.env.random('failing')
    for (;;) {
      await this.env.sleep(random.int(500, 2_000))
      this.failing = true
      await this.env.sleep(random.int(500, 2_000))
      this.failing = false
    }
  }
}

/** Makes a server behind the balancers. @internal */
export const upstreamServer = (options: UpstreamServerOptions = {}): ProcessFactory => {
  const settings = readOptions('upstreamServer', options, UPSTREAM_RULES)
  return (env: Env) => new UpstreamServer(env, settings)
}

/** The regular announcement of a host. @internal */
export interface HereIAm {
  readonly type: 'here-i-am'
  readonly weight: number
}

/** The time between two announcements, and between two updates of the list, ms. */
export const ANNOUNCE_EVERY = 100

/** The silence after which a host is removed, ms. */
export const SILENCE = 600

/** A minimal registry: the hosts that have announced themselves lately. @internal */
export class HostBoard {
  private readonly announced = new Map<NodeId, { readonly weight: number; readonly at: number }>()
  private list: readonly HostAddress[] = []
  private readAt = -Infinity

  constructor(private readonly env: Env) {}

  hear(id: NodeId, { weight }: HereIAm): void {
    this.announced.set(id, { weight, at: this.env.uptime() })
  }

  /** Returns the present hosts. Each update has a random order, like the answers of DNS. */
  readonly read = (): readonly HostAddress[] => {
    const now = this.env.uptime()
    if (now - this.readAt < ANNOUNCE_EVERY) return this.list
    this.readAt = now
    const present = [...this.announced].filter(([, { at }]) => now - at < SILENCE)
    this.list = this.env.random('host-board').shuffle(present.map(([id, { weight }]) => ({ id, weight })))
    return this.list
  }
}
