import type { Env, NodeId } from 'seedbed'
import {
  failure,
  type Context,
  type Policy,
  type Remote,
  type Result,
  type Service,
} from 'seedbed/protocols/service'
import { request } from '../service/remote.js'
import type { ErrorCode } from '../service/context.js'
import type { OutlierDetector } from './outlier-detector.js'
import type { Picker, SlowStart, UpstreamHost } from './picker.js'
import { timeOrInfinity } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readOptions } from '../common/read-options.js'
import { withInputErrors } from '../common/ready-factory.js'

/** A host in the configuration or in a registry. @internal */
export interface HostAddress {
  readonly id: NodeId
  /** Default: 1. */
  readonly weight?: number
  /** Whether health checks pass. Default: true. */
  readonly healthy?: boolean
}

/**
 * The hosts of a service: a list, or a function that returns the current list. The function is called for each request; return
 * the same array while nothing has changed.
 * @internal
 */
export type HostSource = readonly (NodeId | HostAddress)[] | (() => readonly (NodeId | HostAddress)[])

/** Options of `balanced`. @public */
export interface BalancedOptions {
  /** How long each call may take, ms. The remaining time of the context also limits it. */
  readonly timeout: number
  /** Chooses the host. Each balancer needs its own picker. */
  readonly picker: Picker
  /** Returns the key of a request. Required by pickers that hash. */
  readonly key?: (input: any, method: string) => string
  /** Ejects failing hosts for a while. Default: none. */
  readonly outliers?: OutlierDetector
  /** Gives new hosts a small weight at first. Default: none. */
  readonly slowStart?: SlowStart
  /** If the share of healthy hosts is below this number, all hosts get requests (panic mode). Default: 0.5. */
  readonly panicThreshold?: number
  /** A policy around each call, such as a retry. Each attempt chooses a new host. Default: none. */
  readonly through?: Policy
}

const RULES: rule.OptionRules<BalancedOptions> = {
  timeout: rule.required(timeOrInfinity),
  picker: rule.required({ ...rule.object, expected: 'a Picker, such as new RoundRobin(random)' }),
  key: rule.func,
  outliers: rule.object,
  slowStart: rule.object,
  panicThreshold: rule.number,
  through: rule.func,
}

/** Noted as `balanced` when a balancer has chosen a host. @internal */
export interface BalancedNote {
  readonly picker: string
  readonly key: string
  /** Undefined when no host may get the request. */
  readonly host?: NodeId
  /** The hosts that it could choose from, before this request. */
  readonly hosts: readonly UpstreamHost[]
  /** All hosts, with their configured weights. */
  readonly members: readonly { readonly id: NodeId; readonly weight: number; readonly healthy: boolean }[]
  /** The time by the monotonic clock of the node, ms. */
  readonly at: number
}

/** Noted as `balanced-ended` when a call has ended. @internal */
export interface BalancedEndNote {
  readonly host: NodeId
  readonly code: ErrorCode | 'ok'
}

/** A host of the list. @internal */
export interface Member extends UpstreamHost {
  weight: number
  active: number
  configured: Required<HostAddress>
  /** The time at which it joined; -Infinity for the hosts of the first list. */
  readonly joined: number
}

/** Spreads the calls of one process over the hosts of a service. Use `balanced` unless you want to override a rule. @internal */
export class Balancer {
  private readonly byId = new Map<NodeId, Member>()
  private members: readonly Member[] = []
  private hosts: readonly Member[] = []
  private seen: readonly (NodeId | HostAddress)[] | undefined

  constructor(
    protected readonly env: Env,
    private readonly source: HostSource,
    protected readonly options: BalancedOptions,
  ) {
    const { picker, key, panicThreshold = 0.5 } = options
    if (picker.byKey === true && key === undefined)
      throw new TypeError(`the picker ${picker.name} goes by keys: give the option key`)
    if (!(panicThreshold >= 0 && panicThreshold <= 1))
      throw new RangeError(`panicThreshold is ${panicThreshold}; it must be from 0 to 1`)
  }

  /** Returns the methods of the service that its hosts run. */
  methods<S extends Service>(): Remote<S> {
    const { through = (next) => next } = this.options
    const methodOf = (method: string) => (input: unknown, context: Context) =>
      through((within) => this.call(method, input, within))(context)
    // `await` looks for a method `then`, which must not become a remote call.
    return new Proxy({} as Remote<S>, {
      get: (_target, method: string) => (method === 'then' ? undefined : methodOf(method)),
    })
  }

  /** Returns whether all hosts get requests because too few are healthy to carry the load. */
  protected panics(healthy: number, all: number): boolean {
    const { panicThreshold = 0.5 } = this.options
    return healthy / all < panicThreshold
  }

  /**
   * Returns whether a result counts as a failure of the host. A rejection by the service itself does not, nor does a cancelled
   * call.
   */
  protected isFailure(result: Result<unknown>): boolean {
    return !result.ok && result.code !== 'failed' && result.code !== 'cancelled'
  }

  protected async call(method: string, input: unknown, context: Context): Promise<Result<unknown>> {
    const { ended } = context
    if (ended !== undefined) return ended
    const host = this.pick(this.options.key?.(input, method) ?? '')
    if (host === undefined) return failure('unavailable', 'no host')
    const began = this.env.uptime()
    host.active++
    try {
      const result = await request(this.env, host.id, method, input, context, this.options.timeout)
      this.ended(host, result, began)
      return result
    } finally {
      host.active--
    }
  }

  protected ended(host: Member, result: Result<unknown>, began: number): void {
    const at = this.env.uptime()
    const failed = this.isFailure(result)
    const note: BalancedEndNote = { host: host.id, code: result.ok ? 'ok' : result.code }
    this.env.note('balanced-ended', note)
    this.options.picker.ended?.(host, { at, took: at - began, failed })
    if (this.isAnswer(result)) this.options.outliers?.answered(host.id, failed)
  }

  /** Returns whether a result says anything about the host. A cancelled call is neither a success nor a failure. */
  protected isAnswer(result: Result<unknown>): boolean {
    return result.ok || result.code !== 'cancelled'
  }

  private pick(key: string): Member | undefined {
    const { picker } = this.options
    const at = this.env.uptime()
    this.lookUp(at)
    const healthy = this.members.filter((member) => this.isHealthy(member))
    const hosts = this.settled(this.panics(healthy.length, this.members.length) ? this.members : healthy)
    const host = hosts.length === 0 ? undefined : picker.pick(hosts, { key, at, members: this.members })
    const note: BalancedNote = {
      picker: picker.name,
      key,
      host: host?.id,
      hosts: hosts.map(shown),
      members: this.members.map((member) => ({ ...member.configured, healthy: healthy.includes(member) })),
      at,
    }
    this.env.note('balanced', note)
    return host as Member | undefined
  }

  private isHealthy({ id, configured }: Member): boolean {
    return configured.healthy && this.options.outliers?.isEjected(id) !== true
  }

  /** Returns the previous array if the hosts are the same, so that pickers can reuse data that they have computed for it. */
  private settled(hosts: readonly Member[]): readonly Member[] {
    const same = hosts.length === this.hosts.length && hosts.every((host, i) => host === this.hosts[i])
    if (!same) this.hosts = hosts
    return this.hosts
  }

  /** Updates the members from the list, and their weights from the time. */
  private lookUp(at: number): void {
    const { source } = this
    const list = typeof source === 'function' ? source() : source
    if (list !== this.seen) this.update(list, this.members.length === 0 ? -Infinity : at)
    this.seen = list
    const { slowStart } = this.options
    for (const member of this.members)
      member.weight = member.configured.weight * (slowStart?.share(at - member.joined) ?? 1)
  }

  /** Updates the members. Hosts that stay on the list keep their position and their state. */
  private update(list: readonly (NodeId | HostAddress)[], joined: number): void {
    const addresses = new Map(list.map((host) => complete(host)).map((host) => [host.id, host]))
    for (const id of [...this.byId.keys()]) if (!addresses.has(id)) this.byId.delete(id)
    for (const [id, configured] of addresses) {
      const known = this.byId.get(id)
      if (known === undefined) this.byId.set(id, { id, weight: 1, active: 0, configured, joined })
      else known.configured = configured
    }
    this.members = [...this.byId.values()]
    this.options.outliers?.follow([...this.byId.keys()])
  }
}

/**
 * Fills in the defaults of a host.
 *
 * @throws RangeError when a weight is not above 0
 */
function complete(host: NodeId | HostAddress): Required<HostAddress> {
  const { id, weight = 1, healthy = true } = typeof host === 'string' ? { id: host } : host
  if (!(weight > 0 && weight < Infinity))
    throw new RangeError(`the weight of ${id} is ${weight}; it must be above 0`)
  return { id, weight, healthy }
}

const shown = ({ id, weight, active }: UpstreamHost): UpstreamHost => ({ id, weight, active })

/**
 * Returns the methods of a service that runs on several nodes, like `remote` for one node. Each call chooses a host.
 *
 * @example
 * ```ts
 * import type { Env } from 'seedbed'
 * import { balanced, OutlierDetector, TwoChoices } from 'seedbed/protocols/load-balancer'
 * import { Context, Service } from 'seedbed/protocols/service'
 * class Greeter extends Service {
 *   async greet(name: string) {
 *     return `hello, ${name}`
 *   }
 * }
 * class Visitor {
 *   constructor(private readonly env: Env) {}
 *   async start() {
 *     const greeter = balanced<Greeter>(this.env, ['n2', 'n3', 'n4'], {
 *       timeout: 100,
 *       picker: new TwoChoices(this.env.random('picker')),
 *       outliers: new OutlierDetector(this.env, { alwaysEjectOne: true }),
 *     })
 *     const greeting = await greeter.greet('n1', Context.background(this.env))
 *     this.env.log(greeting.ok ? greeting.value : greeting.code)
 *   }
 * }
 * ```
 * @throws TypeError when the picker needs keys and `key` is missing; RangeError when an option makes no sense
 * @public
 */
export function balanced<S extends Service>(
  env: Env,
  hosts: HostSource,
  options: BalancedOptions,
): Remote<S> {
  const rules = options?.picker?.byKey === true ? { ...RULES, key: rule.required(rule.func) } : RULES
  const settings = readOptions('balanced', options, rules)
  return withInputErrors('balanced', () => new Balancer(env, hosts, settings)).methods<S>()
}
