import { type Env, type Makes, type ProcessFactory, Refusal } from 'seedbed'
import { readyFactory } from '../common/ready-factory.js'
import { UNKNOWN_COMMAND } from '../common/unknown-command.js'
import { Gossip, type GossipOptions, gossipSettings, GOSSIP_RULES } from './gossip.js'
import type { BroadcastRequest, Message } from './messages.js'
import { includes, joined, tick, type VectorClock } from './vector-clock.js'

/** Returns the name of a message: its origin and its number there. @internal */
export function messageName({ origin, clock }: Message): string {
  return `${origin}/${clock[origin]}`
}

/**
 * Broadcast in causal order, so that no server delivers an answer before its question (K. Birman, A. Schiper, P. Stephenson,
 * "Lightweight Causal and Atomic Group Multicast", 1991, §5.1). Messages spread by gossip. A message that arrives too early waits
 * for the messages that it follows from.
 * @public
 */
export class CausalBroadcast extends Gossip<Message> {
  /** The messages in the order of their delivery. */
  readonly delivered: Message[] = []
  /** Messages that arrived before a message that they follow from. */
  protected readonly waiting = new Map<string, Message>()

  override start(): void {
    for (const message of this.env.disk.recover<Message>('delivered')) this.apply(message)
    super.start()
  }

  serve(request: BroadcastRequest): string {
    if (request?.f !== 'broadcast' && request?.text === undefined)
      throw new Refusal(`${UNKNOWN_COMMAND}broadcast`)
    return this.broadcast(request.text)
  }

  protected broadcast(text: string): string {
    const message: Message = { origin: this.env.id, clock: tick(this.clock, this.env.id), text }
    this.deliver(message)
    return messageName(message)
  }

  protected nameOf(message: Message): string {
    return messageName(message)
  }

  protected learn(message: Message): boolean {
    if (this.knows(message)) return false
    this.waiting.set(messageName(message), message)
    if (!this.canBeDelivered(message)) this.env.note('waits', messageName(message))
    this.deliverWaiting()
    return true
  }

  protected knows(message: Message): boolean {
    const { origin, clock } = message
    return (this.clock[origin] ?? 0) >= clock[origin] || this.waiting.has(messageName(message))
  }

  protected deliverWaiting(): void {
    let next: Message | undefined
    while ((next = [...this.waiting.values()].find((message) => this.canBeDelivered(message)))) {
      this.waiting.delete(messageName(next))
      this.deliver(next)
    }
  }

  /** Returns whether all messages have been delivered that the origin had delivered before this one. */
  protected canBeDelivered({ origin, clock }: Message): boolean {
    return includes(this.clock, { ...clock, [origin]: clock[origin] - 1 })
  }

  protected deliver(message: Message): void {
    this.record(message)
    this.apply(message)
    this.heat(message)
  }

  /**
   * Writes a message to disk before any other server gets it. A server that lost its count in a crash would use numbers twice.
   */
  protected record(message: Message): void {
    this.env.disk.append('delivered', message)
    this.env.disk.flush()
  }

  private apply(message: Message): void {
    const { origin, clock } = message
    this.delivered.push(message)
    this.clock = joined(this.clock, { [origin]: clock[origin] })
  }

  protected missing(clock: VectorClock): readonly Message[] {
    return this.delivered.filter(({ origin, clock: own }) => own[origin] > (clock[origin] ?? 0))
  }
}

/**
 * Makes servers that broadcast the texts of clients to all servers, in causal order.
 *
 * @param server - a subclass of `CausalBroadcast` that changes a rule
 * @throws InputError for invalid options
 *
 * @example
 * ```ts
 * import { causalBroadcast } from 'seedbed/protocols/gossip'
 * const server = causalBroadcast({ rumours: 50, interest: 3 })
 * ```
 * @public
 */
export const causalBroadcast = readyFactory(
  'causalBroadcast',
  (
    options: GossipOptions = {},
    server: typeof CausalBroadcast = CausalBroadcast,
  ): ProcessFactory & Makes<CausalBroadcast> => {
    const settings = gossipSettings(options)
    return (env: Env) => new server(env, settings)
  },
  { options: GOSSIP_RULES },
)
