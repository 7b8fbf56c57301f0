import type { Env, NodeId, Process, Makes, ProcessFactory } from 'seedbed'
import type { Put, RegisterRequest } from 'seedbed/protocols/register'
import * as rule from '../common/option-rules.js'
import { positiveTime } from '../common/number-limits.js'
import { readyFactory } from '../common/ready-factory.js'
import {
  type AbdMessage,
  compareTimestamps,
  type Held,
  type ReplicaMessage,
  type StampedValue,
  type Stored,
  type Timestamp,
} from './messages.js'
import { AbdReplica } from './replica.js'

/** Options of `abdRegister`. @public */
export interface AbdOptions {
  /** The time after which a server repeats a request to replicas that have not answered, ms. Default: 50. */
  readonly resend?: number
  /**
   * Whether a read ends after its first phase if a majority already holds the newest value. Default: false, as in the papers:
   * every read stores the value that it has found.
   */
  readonly oneRoundReads?: boolean
}

/** The first phase of an operation: a majority reports its values. @internal */
export interface Querying {
  readonly client: NodeId
  readonly request: RegisterRequest
  readonly answers: Map<NodeId, StampedValue>
}

/** The second phase of an operation: a majority stores a value. @internal */
export interface Storing {
  readonly client: NodeId
  readonly request: RegisterRequest
  readonly held: StampedValue
  readonly holders: Set<NodeId>
}

/**
 * A register on several servers, without consensus and without clocks (H. Attiya, A. Bar-Noy, D. Dolev, "Sharing Memory Robustly
 * in Message-Passing Systems", 1995), for several writers (N. Lynch, A. Shvartsman, "Robust Emulation of Shared Memory Using
 * Dynamic Quorum-Acknowledged Broadcasts", 1997). Each server is a replica, and carries out the operations of its clients.
 * @public
 */
export class AbdRegister extends AbdReplica implements Process<AbdMessage> {
  /** The operations in their first phase, by name. */
  querying = new Map<string, Querying>()
  /** The operations in their second phase, by name. */
  storing = new Map<string, Storing>()

  constructor(
    env: Env<AbdMessage>,
    protected readonly settings: Required<AbdOptions>,
  ) {
    super(env)
  }

  /** All replicas. The server itself comes first, so that its own disk has a write before any other server gets it. */
  protected get replicas(): readonly NodeId[] {
    return [this.env.id, ...this.env.peers]
  }

  protected get majority(): number {
    return Math.floor(this.replicas.length / 2) + 1
  }

  start(): void {
    this.restore()
  }

  receive(message: AbdMessage, from: NodeId): void {
    if (message.type === 'put' || message.type === 'get') this.handleRequest(message, from)
    else if (message.type === 'query') this.handleQuery(message, from)
    else if (message.type === 'held') this.handleHeld(message, from)
    else if (message.type === 'store') this.handleStore(message, from)
    else if (message.type === 'stored') this.handleStored(message, from)
  }

  protected handleRequest(request: RegisterRequest, client: NodeId): void {
    const operation = `${client}/${request.id}`
    const inProgress = this.querying.has(operation) || this.storing.has(operation)
    if (inProgress || this.isRepeated(request, client)) return this.env.note('asked-again', { operation })
    if (this.isIdle) this.env.setTimer('resend', this.settings.resend)
    this.query(operation, { client, request, answers: new Map() })
  }

  /**
   * Returns whether a request is a repeated write. Carrying it out twice would restore a value that another write has replaced.
   */
  protected isRepeated({ type, id }: RegisterRequest, client: NodeId): boolean {
    return type === 'put' && id <= (this.writes[client] ?? -1)
  }

  protected query(operation: string, querying: Querying): void {
    this.querying.set(operation, querying)
    this.tellReplicas({ type: 'query', operation })
  }

  protected handleHeld({ operation, held }: Held, from: NodeId): void {
    const querying = this.querying.get(operation)
    if (querying === undefined) return
    querying.answers.set(from, held)
    if (querying.answers.size < this.majority) return
    this.querying.delete(operation)
    this.majorityAnswered(operation, querying)
  }

  /**
   * Continues an operation after its first phase. Any two majorities share a replica, so one of these answers has the value of
   * the last completed write.
   */
  protected majorityAnswered(operation: string, { client, request, answers }: Querying): void {
    const newest = newestOf([...answers.values()])
    if (request.type === 'put') return this.write(operation, request, client, newest.timestamp)
    if (this.isStored(newest, answers)) return this.answer(request, client, newest)
    if (!allHold(newest, answers)) this.env.note('written-back', { operation })
    this.store(operation, { client, request, held: newest, holders: new Set() })
  }

  protected write(operation: string, request: Put, client: NodeId, newest: Timestamp): void {
    const { id, value } = request
    // A write that the client has given up may end its first phase after a later write.
    this.writes = { ...this.writes, [client]: Math.max(id, this.writes[client] ?? -1) }
    const held = { timestamp: this.nextTimestamp(newest), value }
    this.store(operation, { client, request, held, holders: new Set() })
  }

  /**
   * Returns a timestamp above those of the majority, and above all that this server has given to other writes in the meantime.
   */
  protected nextTimestamp(newest: Timestamp): Timestamp {
    return { counter: Math.max(newest.counter, this.held.timestamp.counter) + 1, server: this.env.id }
  }

  /** Returns whether a majority is known to hold the newest value, so that every later read will find it. */
  protected isStored(newest: StampedValue, answers: ReadonlyMap<NodeId, StampedValue>): boolean {
    return this.settings.oneRoundReads && allHold(newest, answers)
  }

  /**
   * Starts the second phase. Reads also store their value before they return it, so that later reads do not return an older one.
   */
  protected store(operation: string, storing: Storing): void {
    this.storing.set(operation, storing)
    this.tellReplicas({ type: 'store', operation, held: storing.held })
  }

  protected handleStored({ operation, timestamp }: Stored, from: NodeId): void {
    const storing = this.storing.get(operation)
    if (storing === undefined || compareTimestamps(timestamp, storing.held.timestamp) !== 0) return
    this.addHolder(operation, storing, from)
  }

  protected addHolder(operation: string, storing: Storing, replica: NodeId): void {
    storing.holders.add(replica)
    if (storing.holders.size < this.majority) return
    this.storing.delete(operation)
    this.answer(storing.request, storing.client, storing.held)
  }

  protected answer({ type, id }: RegisterRequest, client: NodeId, { timestamp, value }: StampedValue): void {
    this.env.note('answered', { operation: `${client}/${id}`, timestamp })
    this.env.send(client, type === 'put' ? { type: 'putOk', id } : { type: 'getOk', id, value })
  }

  /** Repeats messages that may have been lost. Duplicates have no effect. */
  timeout(_name: string): void {
    for (const [operation, { answers }] of this.querying)
      for (const replica of this.replicas)
        if (!answers.has(replica)) this.tell(replica, { type: 'query', operation })
    for (const [operation, { held, holders }] of this.storing)
      for (const replica of this.replicas)
        if (!holders.has(replica)) this.tell(replica, { type: 'store', operation, held })
    if (!this.isIdle) this.env.setTimer('resend', this.settings.resend)
  }

  protected get isIdle(): boolean {
    return this.querying.size + this.storing.size === 0
  }

  protected tellReplicas(message: ReplicaMessage): void {
    for (const replica of this.replicas) this.tell(replica, message)
  }
}

function allHold({ timestamp }: StampedValue, answers: ReadonlyMap<NodeId, StampedValue>): boolean {
  return [...answers.values()].every((held) => compareTimestamps(held.timestamp, timestamp) === 0)
}

function newestOf(values: readonly StampedValue[]): StampedValue {
  return values.reduce((newest, one) =>
    compareTimestamps(one.timestamp, newest.timestamp) > 0 ? one : newest,
  )
}

/**
 * Makes servers of a register that can be read and written while a majority of them is up.
 *
 * @param server - a subclass of `AbdRegister` that changes a rule
 * @throws InputError when `resend` is not a valid time
 *
 * @example
 * ```ts
 * import { abdRegister } from 'seedbed/protocols/abd-register'
 * const server = abdRegister({ oneRoundReads: true })
 * ```
 * @public
 */
export const abdRegister = readyFactory(
  'abdRegister',
  (
    options: AbdOptions = {},
    server: typeof AbdRegister = AbdRegister,
  ): ProcessFactory<AbdMessage> & Makes<AbdRegister> => {
    const settings = { resend: 50, oneRoundReads: false, ...options }
    return (env: Env<AbdMessage>) => new server(env, settings)
  },
  { options: { resend: positiveTime, oneRoundReads: rule.boolean } },
)
