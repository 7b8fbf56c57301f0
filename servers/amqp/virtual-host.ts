import { deadLetter, isInCycle } from './dead-letters.js'
import { AmqpError } from './errors.js'
import { type Binding, Exchange, type ExchangeOptions, isExchangeType } from './exchange.js'
import { Message } from './message.js'
import { decodeTable, encodeTable } from './protocol/table.js'
import { type Death, Queue, type QueueHost } from './queue.js'
import { type QueueOptions, settingsOf } from './queue-options.js'
import { QuorumQueue } from './quorum-queue.js'
import type { Entry } from './ready.js'
import type { Definitions, Progress, StoredEntry } from './storage.js'

/** The functions of the broker that a virtual host uses. */
export interface Host {
  now(): number
  after(ms: number, act: () => void): { close(): unknown }
  /** Returns a text that no other call has returned, also before a restart. */
  unique(): string
  /** Calls `act` at the end of the current event. */
  atEndOfEvent(act: () => void): void
  /** Writes the durable exchanges, queues and bindings. */
  define(): void
  store(entry: StoredEntry, isQuorum: boolean): void
  change(queue: string, position: number, progress: Progress): void
  remove(queue: string, position: number, isQuorum: boolean): void
  /** Records what became of a message, for checks. */
  note(kind: string, data: Readonly<Record<string, unknown>>): void
}

const PREDECLARED: readonly (readonly [string, ExchangeOptions['type']])[] = [
  ['', 'direct'],
  ['amq.direct', 'direct'],
  ['amq.fanout', 'fanout'],
  ['amq.topic', 'topic'],
  ['amq.headers', 'headers'],
  ['amq.match', 'headers'],
  ['amq.rabbitmq.trace', 'topic'],
]

/** The exchanges, queues and bindings of a virtual host. */
export class VirtualHost implements QueueHost {
  readonly exchanges = new Map<string, Exchange>()
  readonly queues = new Map<string, Queue>()

  constructor(
    readonly name: string,
    private readonly host: Host,
  ) {
    for (const [exchange, type] of PREDECLARED)
      this.exchanges.set(
        exchange,
        new Exchange(exchange, {
          type,
          durable: true,
          autoDelete: false,
          internal: exchange === 'amq.rabbitmq.trace',
          arguments: new Map(),
        }),
      )
  }

  /** Returns how error messages name a queue or an exchange. */
  describe(kind: 'queue' | 'exchange', name: string): string {
    return `${kind} '${name}' in vhost '${this.name}'`
  }

  /** @throws AmqpError when it does not exist */
  exchange(name: string): Exchange {
    const exchange = this.exchanges.get(name)
    if (exchange === undefined) throw new AmqpError('NOT_FOUND', `no ${this.describe('exchange', name)}`)
    return exchange
  }

  addExchange(name: string, options: ExchangeOptions): void {
    this.exchanges.set(name, new Exchange(name, options))
    if (options.durable) this.host.define()
  }

  deleteExchange({ name, options }: Exchange): void {
    this.exchanges.delete(name)
    this.unbindAll('exchange', name)
    if (options.durable) this.host.define()
  }

  addQueue(name: string, options: QueueOptions, owner?: object): Queue {
    const queue = this.create(name, this.host.unique(), options, owner)
    if (options.durable && !options.exclusive) this.host.define()
    return queue
  }

  /** Returns the number of messages that were in the queue. */
  deleteQueue(queue: Queue): number {
    if (this.queues.get(queue.name) !== queue) return 0
    const count = queue.messageCount
    for (const { message } of queue.entries)
      this.host.note('died', { message: message.stored.id, queue: queue.name, reason: 'deleted', to: [] })
    this.queues.delete(queue.name)
    this.unbindAll('queue', queue.name)
    if (queue.options.durable && !queue.options.exclusive) this.host.define()
    queue.deleted()
    // The client that deletes the queue gets its answer first.
    this.host.atEndOfEvent(() => queue.cancelConsumers())
    return count
  }

  bind(exchange: Exchange, binding: Binding): void {
    exchange.bind(binding)
    if (exchange.options.durable) this.host.define()
  }

  unbind(exchange: Exchange, binding: Binding): void {
    const before = exchange.bindings.length
    exchange.unbind(binding)
    if (exchange.bindings.length === before) return
    if (exchange.options.durable) this.host.define()
    if (exchange.options.autoDelete && exchange.bindings.length === 0) this.deleteExchange(exchange)
  }

  /** Returns the queues that receive a message. */
  route(message: Message, from: Exchange): readonly Queue[] {
    const keys = [...message.visibleKeys, ...(message.stored.hiddenKeys ?? [])]
    const found = new Set<Queue>()
    const visited = new Set<Exchange>()
    const visit = (exchange: Exchange): void => {
      if (visited.has(exchange)) return
      visited.add(exchange)
      if (exchange.name === '') {
        for (const key of keys) this.addTo(found, key)
        return
      }
      const bindings = exchange.matching(message, keys)
      for (const { to, destination } of bindings) {
        const next = this.exchanges.get(destination)
        if (to === 'queue') this.addTo(found, destination)
        else if (next !== undefined) visit(next)
      }
      const { alternate } = exchange
      const other =
        bindings.length === 0 && alternate !== undefined ? this.exchanges.get(alternate) : undefined
      if (other !== undefined) visit(other)
    }
    visit(from)
    return [...found]
  }

  now(): number {
    return this.host.now()
  }

  after(ms: number, act: () => void): { close(): unknown } {
    return this.host.after(ms, act)
  }

  stored(queue: Queue, { message, position, expires }: Entry): void {
    const isQuorum = queue instanceof QuorumQueue
    if (!isDurable(queue) || !(isQuorum || message.isPersistent)) return
    this.host.store(
      { queue: queue.id, position, message: message.stored, ...(expires !== undefined && { expires }) },
      isQuorum,
    )
  }

  changed(queue: Queue, { position }: Entry, progress: Progress): void {
    this.host.change(queue.id, position, progress)
  }

  removed(queue: Queue, { position }: Entry): void {
    this.host.remove(queue.id, position, queue instanceof QuorumQueue)
  }

  unused(queue: Queue): void {
    this.deleteQueue(queue)
  }

  died(queue: Queue, entry: Entry, reason: Death, accepted?: Set<string>): boolean {
    const { message } = entry
    const { deadLetterExchange: name, deadLetterRoutingKey: routingKey } = queue.settings
    const exchange = name === undefined ? undefined : this.exchanges.get(name)
    const letter =
      exchange && deadLetter(entry, queue.name, reason, { exchange: exchange.name, routingKey }, this.now())
    const routed = exchange === undefined ? [] : this.route(letter!, exchange)
    const targets = routed.filter((target) => reason === 'rejected' || !isInCycle(letter!, target.name))
    const to = targets.map((target) => target.name)
    const note = (): void =>
      this.host.note('died', { message: message.stored.id, queue: queue.name, reason, to })
    if (accepted === undefined) note()
    const taken = accepted ?? new Set()
    for (const target of targets)
      if (!taken.has(target.id) && target.publish(letter!, queue)) taken.add(target.id)
    const isDone = targets.length > 0 && targets.every(({ id }) => taken.has(id))
    if (accepted !== undefined && isDone) note()
    return isDone
  }

  /** Returns the IDs of all messages in its queues, also of those that were delivered but not acknowledged. */
  get contents(): Readonly<Record<string, readonly string[]>> {
    const queues = [...this.queues.values()]
    return Object.fromEntries(
      queues.map(({ name, entries }) => [name, entries.map(({ message }) => message.stored.id)]),
    )
  }

  /** Returns everything that survives a restart, except messages. */
  get definitions(): Definitions {
    const exchanges = [...this.exchanges.values()].filter(({ options }) => options.durable)
    const queues = [...this.queues.values()].filter(isDurable)
    const survives = ({ to, destination }: Binding): boolean =>
      to === 'queue'
        ? queues.some(({ name }) => name === destination)
        : exchanges.some(({ name }) => name === destination)
    return {
      vhost: this.name,
      exchanges: exchanges
        .filter(({ name }) => !PREDECLARED.some(([known]) => known === name))
        .map(({ name, options: { type, autoDelete, internal, arguments: given } }) => ({
          name,
          type,
          autoDelete,
          internal,
          arguments: encodeTable(given),
        })),
      queues: queues.map(({ name, id, options }) => ({
        name,
        id,
        autoDelete: options.autoDelete,
        arguments: encodeTable(options.arguments),
      })),
      bindings: exchanges.flatMap(({ name, bindings }) =>
        bindings
          .filter(survives)
          .map((binding) => ({ source: name, ...binding, arguments: encodeTable(binding.arguments) })),
      ),
    }
  }

  /** Declares everything that was found on the disk. */
  restore(
    { exchanges, queues, bindings }: Definitions,
    entries: ReadonlyMap<string, readonly StoredEntry[]>,
  ): void {
    for (const { name, type, arguments: given, ...flags } of exchanges)
      if (isExchangeType(type))
        this.exchanges.set(
          name,
          new Exchange(name, { ...flags, type, durable: true, arguments: decodeTable(given) }),
        )
    for (const { name, id, autoDelete, arguments: given } of queues) {
      const options = { durable: true, exclusive: false, autoDelete, arguments: decodeTable(given) }
      const queue = this.create(name, id, options)
      for (const entry of entries.get(id) ?? []) queue.restore(new Message(entry.message), entry)
    }
    for (const { source, arguments: given, ...binding } of bindings)
      this.exchanges.get(source)?.bind({ ...binding, arguments: decodeTable(given) })
    for (const queue of this.queues.values()) queue.restored()
  }

  private create(name: string, id: string, options: QueueOptions, owner?: object): Queue {
    const settings = settingsOf(this.describe('queue', name), options)
    const Kind = settings.type === 'quorum' ? QuorumQueue : Queue
    const queue = new Kind(name, id, options, owner, this, settings)
    this.queues.set(name, queue)
    return queue
  }

  private addTo(found: Set<Queue>, name: string): void {
    const queue = this.queues.get(name)
    if (queue !== undefined) found.add(queue)
  }

  private unbindAll(to: Binding['to'], destination: string): void {
    for (const exchange of this.exchanges.values())
      for (const binding of exchange.bindings)
        if (binding.to === to && binding.destination === destination) this.unbind(exchange, binding)
  }
}

const isDurable = ({ options }: Queue): boolean => options.durable && !options.exclusive
