import type { Env, NodeId, Process } from 'seedbed'
import type * as rule from '../common/option-rules.js'
import { finiteInteger, positiveTime } from '../common/number-limits.js'
import type { Difference, Digest, Feedback, GossipMessage, Remainder, Rumours } from './messages.js'
import type { VectorClock } from './vector-clock.js'

/** Options of gossip. @public */
export interface GossipOptions {
  /** The time between two rounds of rumours, ms. Default: 50. */
  readonly rumours?: number
  /** The time between two full comparisons with another server, ms. Default: 200. */
  readonly antiEntropy?: number
  /** A server drops a rumour when this many servers in a row already knew it. Default: 2. */
  readonly interest?: number
}

export const GOSSIP_RULES: rule.OptionRules<GossipOptions> = {
  rumours: positiveTime,
  antiEntropy: positiveTime,
  interest: finiteInteger(1),
}

/** Options with every default filled in. @internal */
export type GossipSettings = Required<GossipOptions>

/**
 * Fills in the defaults.
 *
 * @throws RangeError when an option makes no sense
 *
 * @example
 * ```ts
 * import { gossipSettings } from './gossip.js'
 * gossipSettings({ interest: 4 }) // => { rumours: 50, antiEntropy: 200, interest: 4 }
 * ```
 * @internal
 */
export function gossipSettings({
  rumours = 50,
  antiEntropy = 200,
  interest = 2,
}: GossipOptions = {}): GossipSettings {
  for (const [name, ms] of Object.entries({ rumours, antiEntropy }))
    if (!(ms > 0 && ms < Infinity))
      throw new RangeError(`${name} is ${ms}; it must be a number of ms above 0`)
  if (!(Number.isInteger(interest) && interest > 0))
    throw new RangeError(`interest is ${interest}; it must be a whole number from 1 on`)
  return { rumours, antiEntropy, interest }
}

/** An update that is still spread, and the number of servers in a row that already knew it. @internal */
export interface Rumour<U> {
  readonly update: U
  useless: number
}

/**
 * Spreads updates like an epidemic (A. Demers et al., "Epidemic Algorithms for Replicated Database Maintenance", PODC 1987).
 * Rumours are fast, but may die out before all servers have them. Anti-entropy is slow, but reaches every server. Subclasses
 * define the updates.
 *
 * @typeParam U - an update, as plain data
 * @public
 */
export abstract class Gossip<U> implements Process<GossipMessage<U>> {
  /** The number of known updates of each server. */
  clock: VectorClock = {}
  /** The rumours that are still spread, by name. */
  readonly hot = new Map<string, Rumour<U>>()

  constructor(
    protected readonly env: Env,
    protected readonly settings: GossipSettings,
  ) {}

  /** Returns the name of an update in feedback. */
  protected abstract nameOf(update: U): string
  /** Applies an update. Returns whether it was new. */
  protected abstract learn(update: U): boolean
  /** Returns the updates that a server with this clock lacks, in an order in which it can apply them. */
  protected abstract missing(clock: VectorClock): readonly U[]

  start(): void {
    if (this.env.peers.length === 0) return
    this.env.setTimer('rumours', this.settings.rumours)
    this.env.setTimer('anti-entropy', this.settings.antiEntropy)
  }

  timeout(name: string): void {
    if (name === 'rumours') {
      this.env.setTimer(name, this.settings.rumours)
      this.spreadRumours()
    } else {
      this.env.setTimer(name, this.settings.antiEntropy)
      this.compareWithSomebody()
    }
  }

  receive(message: GossipMessage<U>, from: NodeId): void {
    if (message.type === 'rumours') this.handleRumours(message, from)
    else if (message.type === 'feedback') this.handleFeedback(message)
    else if (message.type === 'digest') this.handleDigest(message, from)
    else if (message.type === 'difference') this.handleDifference(message, from)
    else this.handleRemainder(message)
  }

  /** Returns a random other server. */
  protected choosePartner(): NodeId {
    return this.env.random('partners').pick(this.env.peers)
  }

  /** Starts or restarts spreading an update. */
  protected heat(update: U): void {
    this.hot.set(this.nameOf(update), { update, useless: 0 })
  }

  /** Rumour mongering by push (§1.4). */
  protected spreadRumours(): void {
    const updates = [...this.hot.values()].map(({ update }) => update)
    if (updates.length > 0) this.env.send(this.choosePartner(), { type: 'rumours', updates })
  }

  protected handleRumours({ updates }: Rumours<U>, from: NodeId): void {
    const heard = updates.map((update) => ({ name: this.nameOf(update), news: this.learn(update) }))
    this.env.send(from, { type: 'feedback', heard })
  }

  /** Uses feedback and a counter (§1.4): a rumour that all others know is dropped. */
  protected handleFeedback({ heard }: Feedback): void {
    for (const { name, news } of heard) {
      const rumour = this.hot.get(name)
      if (rumour === undefined) continue
      rumour.useless = news ? 0 : rumour.useless + 1
      if (rumour.useless >= this.settings.interest) this.hot.delete(name)
    }
  }

  /** Anti-entropy by push and pull (§1.3). Afterwards both servers know all updates of either. */
  protected compareWithSomebody(): void {
    this.env.send(this.choosePartner(), { type: 'digest', clock: this.clock })
  }

  protected handleDigest({ clock }: Digest, from: NodeId): void {
    this.env.send(from, { type: 'difference', updates: this.missing(clock), clock: this.clock })
  }

  protected handleDifference({ updates, clock }: Difference<U>, from: NodeId): void {
    this.catchUp(updates)
    const lacking = this.missing(clock)
    if (lacking.length > 0) this.env.send(from, { type: 'remainder', updates: lacking })
  }

  protected handleRemainder({ updates }: Remainder<U>): void {
    this.catchUp(updates)
  }

  /** Applies updates that no rumour has delivered. They become rumours again (§1.5). */
  private catchUp(updates: readonly U[]): void {
    for (const update of updates) if (this.learn(update)) this.env.note('caught-up', this.nameOf(update))
  }
}
