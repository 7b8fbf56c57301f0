import { type Env, type Makes, type ProcessFactory, Refusal } from 'seedbed'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import { UNKNOWN_COMMAND } from '../common/unknown-command.js'
import {
  type Crdt,
  lwwRegister,
  type LwwRegister,
  orMap,
  type OrMap,
  orSet,
  type OrSet,
  pnCounter,
  type PNCounter,
  type Site,
} from './crdts.js'
import { Gossip, type GossipOptions, gossipSettings, type GossipSettings, GOSSIP_RULES } from './gossip.js'
import { includes, joined, tick, type VectorClock } from './vector-clock.js'

/** A request that changes nothing. The answer is the value at the replica that gets it. @internal */
export interface ReadRequest {
  readonly f: 'read'
}

/**
 * The data of replicas: a type with a `merge`, and the requests of clients.
 *
 * @typeParam R - requests that change a copy, as plain data
 * @public
 */
export interface Replicated<S = any, V = any, R = any> extends Crdt<S, V> {
  /** Returns whether a replica may carry out a request, given its own copy. Default: always. */
  permits?(copy: S, request: R): boolean
  update(copy: S, request: R, site: Site): S
}

/** A replica's copy, and the clock of the updates that it contains. @internal */
export interface Copy<S> {
  readonly clock: VectorClock
  readonly state: S
}

/** The answer of a replica to a request that its copy does not permit. @internal */
export const REFUSED = 'refused'

/**
 * A replica of a CRDT (RR-7506, §2.2.1). It answers from its own copy without asking others. Complete copies spread by gossip,
 * and are merged on arrival.
 * @public
 */
export class CrdtReplica<S = any, V = any, R = any> extends Gossip<Copy<S>> {
  state: S

  constructor(
    env: Env,
    settings: GossipSettings,
    protected readonly type: Replicated<S, V, R>,
  ) {
    super(env, settings)
    this.state = type.empty
  }

  get value(): V {
    return this.type.value(this.state)
  }

  override start(): void {
    for (const { clock, state } of this.env.disk.recover<Copy<S>>('copy')) {
      this.clock = clock
      this.state = state
    }
    super.start()
  }

  serve(request: R | ReadRequest): V | typeof REFUSED | Promise<V | typeof REFUSED> {
    if ((request as ReadRequest | null)?.f === 'read') return this.value
    if (this.type.permits?.(this.state, request as R) === false) return REFUSED
    this.update(request as R)
    return this.value
  }

  protected update(request: R): void {
    const clock = tick(this.clock, this.env.id)
    // A CRDT such as `gCounter` defines no requests.
    if (this.type.update === undefined && this.carryOut === CrdtReplica.prototype.carryOut)
      throw new Refusal(`${UNKNOWN_COMMAND}read (the type has no function update)`)
    this.env.note('update', { replica: this.env.id, clock, request })
    this.keep({ clock, state: this.carryOut(request) })
  }

  protected carryOut(request: R): S {
    return this.type.update(this.state, request, this.site)
  }

  protected get site(): Site {
    return { replica: this.env.id, time: this.time }
  }

  /**
   * Returns a logical time, which is later than that of all updates known here (L. Lamport, 1978) and independent of the wall
   * clock.
   */
  protected get time(): number {
    return Object.values(this.clock).reduce((sum, count) => sum + count, 1)
  }

  protected nameOf(): string {
    return 'copy'
  }

  protected learn({ clock, state }: Copy<S>): boolean {
    if (includes(this.clock, clock)) return false
    this.keep({ clock: joined(this.clock, clock), state: this.merge(this.state, state) })
    return true
  }

  protected merge(mine: S, theirs: S): S {
    return this.type.merge(mine, theirs)
  }

  /** Stores a copy on disk before any other server gets it. */
  private keep(copy: Copy<S>): void {
    this.env.disk.replace('copy', [copy])
    this.env.disk.flush()
    this.clock = copy.clock
    this.state = copy.state
    this.heat(copy)
  }

  protected missing(clock: VectorClock): readonly Copy<S>[] {
    return includes(clock, this.clock) ? [] : [{ clock: this.clock, state: this.state }]
  }
}

/** `CrdtReplica`, or a subclass for one type of data. @internal */
export type ReplicaClass = new (env: Env, settings: GossipSettings, type: any) => CrdtReplica

/** Options of `replicas`. @public */
export interface ReplicaOptions extends GossipOptions {
  /** The type of data. */
  readonly type: Replicated
}

const RULES: rule.OptionRules<ReplicaOptions> = {
  ...GOSSIP_RULES,
  type: rule.required({
    expected: 'an object with a function merge, such as account',
    accepts: (type) => typeof (type as Partial<Replicated> | null)?.merge === 'function',
  }),
}

/**
 * Makes replicas of a CRDT.
 *
 * @param server - a subclass of `CrdtReplica` that changes a rule
 * @throws InputError for invalid options
 *
 * @example
 * ```ts
 * import { account, replicas } from 'seedbed/protocols/gossip'
 * const server = replicas({ type: account })
 * ```
 * @public
 */
export const replicas = readyFactory(
  'replicas',
  (
    { type, ...options }: ReplicaOptions,
    server: ReplicaClass = CrdtReplica,
  ): ProcessFactory & Makes<CrdtReplica> => {
    const settings = gossipSettings(options)
    return (env: Env) => new server(env, settings, type)
  },
  { options: RULES },
)

/** Deposits or withdraws money. @internal */
export interface AccountRequest {
  readonly f: 'add' | 'withdraw'
  readonly value: number
}

/**
 * An account: a counter that can rise and fall. A replica refuses a withdrawal that its own copy does not cover. Two replicas can
 * still pay out the same money.
 * @public
 */
export const account: Replicated<PNCounter, number, AccountRequest> = {
  ...pnCounter,
  permits(copy, request) {
    // A type that copies this one and replaces `update` may have more operations.
    if (this?.update === account.update && !['add', 'withdraw'].includes(request?.f))
      throw new Refusal(`${UNKNOWN_COMMAND}add, withdraw, read`)
    return request.f === 'add' || request.value <= pnCounter.value(copy)
  },
  update: (copy, { f, value }, { replica }) =>
    f === 'add' ? pnCounter.increment(copy, replica, value) : pnCounter.decrement(copy, replica, value),
}

/** A copy of a shopping list. Each part is a CRDT. @internal */
export interface ShoppingList {
  readonly title: LwwRegister
  readonly shoppers: OrSet
  readonly items: OrMap
}

/** The contents of the list as people see it. @internal */
export interface ShoppingListValue {
  readonly title: string | null
  readonly shoppers: readonly string[]
  /** The amount of each item. */
  readonly items: Readonly<Record<string, string>>
}

/** The changes that people make. @internal */
export type ShoppingListRequest =
  | { readonly f: 'name'; readonly value: string }
  | { readonly f: 'join' | 'leave'; readonly key: string }
  | { readonly f: 'put'; readonly key: string; readonly value: string }
  | { readonly f: 'remove'; readonly key: string }

/**
 * A list that several people can edit, even without a network: a register, a set and a map. Its parts are merged separately.
 * @public
 */
export const shoppingList: Replicated<ShoppingList, ShoppingListValue, ShoppingListRequest> = {
  empty: { title: lwwRegister.empty, shoppers: orSet.empty, items: orMap.empty },
  value: ({ title, shoppers, items }) => ({
    title: lwwRegister.value(title),
    shoppers: orSet.value(shoppers),
    items: orMap.value(items),
  }),
  merge: (a, b) => ({
    title: lwwRegister.merge(a.title, b.title),
    shoppers: orSet.merge(a.shoppers, b.shoppers),
    items: orMap.merge(a.items, b.items),
  }),
  update(list, request, site) {
    const { title, shoppers, items } = list
    switch (request?.f) {
      case 'name':
        return { ...list, title: lwwRegister.write(title, request.value, site.time) }
      case 'join':
        return { ...list, shoppers: orSet.add(shoppers, request.key, site.replica) }
      case 'leave':
        return { ...list, shoppers: orSet.remove(shoppers, request.key) }
      case 'put':
        return { ...list, items: orMap.put(items, request.key, request.value, site) }
      case 'remove':
        return { ...list, items: orMap.remove(items, request.key) }
      default:
        throw new Refusal(`${UNKNOWN_COMMAND}name, join, leave, put, remove, read`)
    }
  },
}
