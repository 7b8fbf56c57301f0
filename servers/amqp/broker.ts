import type { Peer, PeerHandler } from 'seedbed/server'
import { Connection, type ConnectionHost } from './connection.js'
import type { Message } from './message.js'
import type { Progress, Storage, StoredEntry } from './storage.js'
import { VirtualHost, type Host } from './virtual-host.js'

/** The functions of the node that a broker uses. */
export interface Machine {
  /** The wall clock, ms. */
  now(): number
  /** Returns a number from 0 up to 1, determined by the seed. */
  random(): number
  after(ms: number, act: () => void): { close(): unknown }
  /** Adds a line to the log of the node. */
  log(text: string): void
  /** Records what became of a message, for checks. */
  note(kind: string, data: unknown): void
}

/** The settings of `rabbitmq.conf`. */
export interface BrokerSettings {
  readonly port: number
  /** Seconds. */
  readonly heartbeat: number
  /** Milliseconds. */
  readonly consumerTimeout: number
  readonly vhosts: readonly string[]
}

/** One incarnation of a broker. */
export class Broker implements ConnectionHost, Host {
  readonly heartbeat: number
  readonly consumerTimeout: number
  readonly replies = new Map<string, (message: Message) => void>()
  private readonly vhosts: ReadonlyMap<string, VirtualHost>
  private readonly begun: string
  private made = 0
  private hasNewDefinitions = false
  private later: (() => void)[] = []
  private notes: (readonly [kind: string, data: unknown])[] = []

  constructor(
    private readonly machine: Machine,
    { heartbeat, consumerTimeout, vhosts }: BrokerSettings,
    private readonly storage: Storage,
  ) {
    this.heartbeat = heartbeat
    this.consumerTimeout = consumerTimeout
    this.vhosts = new Map(vhosts.map((name) => [name, new VirtualHost(name, this)]))
    this.begun = Math.floor(machine.random() * 2 ** 48).toString(36)
  }

  /** Loads the queues from the disk. */
  start(): void {
    const { definitions, entries } = this.storage.read()
    const byQueue = new Map<string, StoredEntry[]>()
    for (const entry of entries) {
      const found = byQueue.get(entry.queue)
      if (found === undefined) byQueue.set(entry.queue, [entry])
      else found.push(entry)
    }
    for (const one of definitions) this.vhosts.get(one.vhost)?.restore(one, byQueue)
    this.machine.log('Server startup complete')
  }

  accept(peer: Peer): PeerHandler {
    return new Connection(peer, this)
  }

  /** Runs at the end of each event, before the answers are sent. */
  settle(): void {
    // An action may add another one.
    for (const act of this.later) act()
    this.later = []
    if (this.hasNewDefinitions)
      this.storage.define([...this.vhosts.values()].map(({ definitions }) => definitions))
    this.hasNewDefinitions = false
    this.storage.flush()
    const { notes } = this
    if (notes.length === 0) return
    this.notes = []
    for (const [kind, data] of notes) this.machine.note(`seedbed/rabbitmq-${kind}`, data)
  }

  /** Returns the IDs of all messages, by virtual host and queue. */
  get contents(): Readonly<Record<string, VirtualHost['contents']>> {
    return Object.fromEntries([...this.vhosts].map(([name, { contents }]) => [name, contents]))
  }

  now(): number {
    return this.machine.now()
  }

  random(): number {
    return this.machine.random()
  }

  after(ms: number, act: () => void): { close(): unknown } {
    return this.machine.after(ms, act)
  }

  log(text: string): void {
    this.machine.log(text)
  }

  vhost(name: string): VirtualHost | undefined {
    return this.vhosts.get(name)
  }

  unique(): string {
    return `${this.begun}-${++this.made}`
  }

  atEndOfEvent(act: () => void): void {
    this.later.push(act)
  }

  reply(message: Message): void {
    this.replies.get(message.stored.routingKey)?.(message)
  }

  define(): void {
    this.hasNewDefinitions = true
  }

  store(entry: StoredEntry, isQuorum: boolean): void {
    this.storage.add(entry, isQuorum)
  }

  change(queue: string, position: number, progress: Progress): void {
    this.storage.change({ queue, position, ...progress })
  }

  remove(queue: string, position: number, isQuorum: boolean): void {
    this.storage.remove(queue, position, isQuorum)
  }

  note(kind: string, data: Readonly<Record<string, unknown>>): void {
    this.notes.push([kind, data])
  }
}
