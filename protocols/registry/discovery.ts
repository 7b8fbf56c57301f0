import type { Env, NodeId } from 'seedbed'
import type { HealthAnswer, ServiceInstance } from './messages.js'
import { Context, remote } from 'seedbed/protocols/service'
import type { RegistryCatalogue } from './catalogue.js'
import { checkTimes } from './options.js'
import { nameSource, type NameSource } from './name-resolver.js'
import { positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readOptions } from '../common/read-options.js'

/** A change of the instances of a service. An instance with a new address or weight is in both lists. @internal */
export interface DiscoveryChange {
  /** All instances that can be called now, in the order of their ids. */
  readonly instances: readonly ServiceInstance[]
  readonly added: readonly ServiceInstance[]
  readonly removed: readonly ServiceInstance[]
}

/** The node of an instance, and its share of the calls. @internal */
export interface DiscoveredHost {
  readonly id: NodeId
  readonly weight: number
}

/**
 * The callable instances of one service, as a client knows them. Return `run()` from the `start` of the client's process. The
 * list may be out of date: it does not change while the registry does not answer.
 * @public
 */
export abstract class Discovery {
  private known: readonly ServiceInstance[] = []
  private addresses: readonly DiscoveredHost[] = []
  private readonly listeners = new Set<(change: DiscoveryChange) => void>()

  constructor(
    protected readonly env: Env,
    readonly service: string,
  ) {}

  /** Keeps the list up to date as long as the process lives. */
  abstract run(): Promise<void>

  /** The instances, in the order of their ids. */
  get instances(): readonly ServiceInstance[] {
    return this.known
  }

  /**
   * The nodes of these instances, for `balanced` of `seedbed/protocols/load-balancer`. The array stays the same until something
   * changes.
   */
  get hosts(): readonly DiscoveredHost[] {
    return this.addresses
  }

  /**
   * Calls `listener` whenever the list has changed.
   *
   * @returns a function that removes the listener
   */
  onChange(listener: (change: DiscoveryChange) => void): () => void {
    this.listeners.add(listener)
    return () => void this.listeners.delete(listener)
  }

  protected update(found: readonly ServiceInstance[]): void {
    const instances = [...found].sort((one, other) => (one.id < other.id ? -1 : 1))
    const added = missingIn(this.known, instances)
    const removed = missingIn(instances, this.known)
    if (added.length + removed.length === 0) return
    this.known = instances
    this.addresses = instances.map(({ address, weight }) => ({ id: address, weight }))
    for (const listener of this.listeners) listener({ instances, added, removed })
  }
}

const missingIn = (list: readonly ServiceInstance[], of: readonly ServiceInstance[]): ServiceInstance[] =>
  of.filter((one) => !list.some((other) => isSame(one, other)))

/** Returns whether two entries lead to the same calls. A change from `passing` to `warning` makes no difference to callers. */
const isSame = (one: ServiceInstance, other: ServiceInstance): boolean =>
  one.id === other.id && one.address === other.address && one.weight === other.weight

/** Options of a `WatchDiscovery`. Times in ms. @public */
export interface WatchDiscoveryOptions {
  /** The node of the catalogue. Default: `catalogue`. */
  readonly catalogue?: NodeId
  /** The pause before the next query when the catalogue has not answered. Default: 50. */
  readonly wait?: number
  /** After how long it asks again when the catalogue has not answered. Default: 50. */
  readonly retry?: number
}

export const WATCH_RULES: rule.OptionRules<WatchDiscoveryOptions> = {
  catalogue: rule.string,
  wait: positiveTime,
  retry: positiveTime,
}

/** How much longer than its wait a query may take before it fails, ms. */
const GRACE = 100

/**
 * Learns of changes by blocking queries. Each query waits for a state that is newer than the last answer.
 *
 * @throws RangeError when an option makes no sense
 *
 * @example
 * ```ts
 * import type { Env } from 'seedbed'
 * import { WatchDiscovery } from 'seedbed/protocols/registry'
 * class Caller {
 *   readonly web: WatchDiscovery
 *   constructor(env: Env) {
 *     this.web = new WatchDiscovery(env, 'web')
 *     this.web.onChange(({ added, removed }) => env.log(`${added.length} came, ${removed.length} went`))
 *   }
 *   start() {
 *     return this.web.run()
 *   }
 * }
 * ```
 * @public
 */
export class WatchDiscovery extends Discovery {
  /** The index of the last answer. */
  protected index = 0
  private readonly catalogue
  private readonly settings: Required<WatchDiscoveryOptions>

  constructor(env: Env, service: string, options: WatchDiscoveryOptions = {}) {
    super(env, service)
    this.settings = {
      catalogue: 'catalogue',
      wait: 3_000,
      retry: 50,
      ...readOptions('WatchDiscovery', options, WATCH_RULES, new.target !== WatchDiscovery),
    }
    const { catalogue, wait, retry } = this.settings
    checkTimes({ wait, retry })
    this.catalogue = remote<RegistryCatalogue>(env, catalogue, { timeout: wait * (1 + 1 / 16) + GRACE })
  }

  async run(): Promise<void> {
    const { wait, retry } = this.settings
    for (;;) {
      const query = { service: this.service, index: this.nextIndex(), wait }
      const answer = await this.catalogue.health(query, Context.background(this.env))
      if (answer.ok) this.accept(answer.value)
      else await this.env.sleep(retry)
    }
  }

  protected nextIndex(): number {
    return this.index
  }

  /**
   * Accepts an answer even if its index is lower than the last one. After a crash the catalogue continues from an older state and
   * counts on from there. For the same reason, instances can differ although the index is the same.
   */
  protected accept({ index, instances }: HealthAnswer): void {
    this.env.note('watched', { service: this.service, index })
    this.index = index
    this.update(instances)
  }
}

/** Options of a `DnsDiscovery`. Times in ms. @public */
export interface DnsDiscoveryOptions {
  /** The node to ask: a resolver or the catalogue. Default: `catalogue`. */
  readonly server?: NodeId
  /** The shortest time between two queries, even if the TTL is shorter. Default: 50. */
  readonly refresh?: number
  /** How long it waits for an answer. Default: 100. */
  readonly timeout?: number
}

export const DNS_RULES: rule.OptionRules<DnsDiscoveryOptions> = {
  server: rule.string,
  refresh: positiveTime,
  timeout: positiveTime,
}

/**
 * Learns of changes by DNS: it asks again when the TTL of the last answer is over.
 *
 * @throws RangeError when an option makes no sense
 *
 * @example
 * ```ts
 * import type { Env } from 'seedbed'
 * import { DnsDiscovery } from 'seedbed/protocols/registry'
 * class Caller {
 *   readonly web: DnsDiscovery
 *   constructor(env: Env) {
 *     this.web = new DnsDiscovery(env, 'web', { server: 'resolver' })
 *   }
 *   start() {
 *     return this.web.run()
 *   }
 * }
 * ```
 * @public
 */
export class DnsDiscovery extends Discovery {
  private readonly source: NameSource
  private readonly refresh: number

  constructor(env: Env, service: string, options: DnsDiscoveryOptions = {}) {
    super(env, service)
    const {
      server = 'catalogue',
      refresh = 50,
      timeout = 100,
    } = readOptions('DnsDiscovery', options, DNS_RULES, new.target !== DnsDiscovery)
    checkTimes({ refresh, timeout })
    this.refresh = refresh
    this.source = nameSource(env, server, timeout)
  }

  async run(): Promise<void> {
    for (;;) {
      const found = await this.source(this.service, Context.background(this.env))
      if (found.ok) this.update(found.value.instances)
      await this.env.sleep(Math.max(found.ok ? found.value.ttl : 0, this.refresh))
    }
  }
}
