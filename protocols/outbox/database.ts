import { type Env, exponential, type Process, type ProcessFactory } from 'seedbed'
import { toMillis } from '../../src/engine/kernel/internal.js'
import { samplerOf } from 'seedbed/network'
import { Journal } from 'seedbed/protocols/journal'
import { positiveTime } from '../common/number-limits.js'
import { readyFactory } from '../common/ready-factory.js'

/** Requests a transaction that places an order. @internal */
export interface PlaceOrder {
  readonly type: 'place'
  /** A unique ID, chosen by the client. */
  readonly order: string
  /** Whether the payment is declined. Then the transaction aborts. */
  readonly declined?: boolean
  /** The age at which a broker may ask for the outcome, ms. Only for half messages. Default: that of the broker. */
  readonly immunity?: number
  /** The duration of the transaction, ms. Only for half messages. Default: a random time. */
  readonly takes?: number
}

/** The answer to a client. @internal */
export type Placed = { readonly placed: string } | { readonly refused: string }

/** A row of the outbox: the event of a committed order. @internal */
export interface OutboxRow {
  readonly id: number
  readonly order: string
}

/** The requests of relays to the database. @internal */
export type RelayRequest =
  | { readonly type: 'unsent' }
  | { readonly type: 'sent'; readonly ids: readonly number[] }
  | { readonly type: 'create-slot'; readonly slot: string }
  /** `snapshot` is the end of the snapshot that the relay has sent for this slot. */
  | { readonly type: 'changes'; readonly slot: string; readonly snapshot?: number }
  | { readonly type: 'advance'; readonly slot: string; readonly to: number }

/** Rows from the log of the database, and the position after the last one. @internal */
export interface Changes {
  readonly rows: readonly OutboxRow[]
  readonly to: number
}

/** An entry of the log of the database. Everything in one entry is one transaction. @internal */
export interface DatabaseEntry {
  readonly order?: string
  readonly row?: OutboxRow
  /** Rows that a relay has marked as sent. */
  readonly sent?: readonly number[]
}

/** Options of `outboxDatabase`. @public */
export interface OutboxDatabaseOptions {
  /** The mean duration of a transaction, ms. The durations have an exponential distribution. Default: 20. */
  readonly transaction?: number
}

/**
 * A service with its database. A transaction inserts an order together with a row in the outbox (C. Richardson, "Microservices
 * Patterns", 2018, section 3.3).
 * @public
 */
export class OutboxDatabase implements Process<PlaceOrder | RelayRequest> {
  readonly orders = new Set<string>()
  readonly outbox: OutboxRow[] = []
  readonly sent = new Set<number>()
  /** The position of each replication slot in the outbox. A standby has no slots, so a failover loses them. */
  protected readonly slots = new Map<string, number>()
  /** The position at which each slot was last created. */
  private readonly slotStarts = new Map<string, number>()
  protected readonly log: Journal<DatabaseEntry>
  private lastId = 0
  private readonly duration: (drawn: number) => number

  constructor(
    protected readonly env: Env,
    protected readonly options: Required<OutboxDatabaseOptions>,
  ) {
    this.log = new Journal(env.disk, 'orders', (entry) => this.apply(entry))
    this.duration = samplerOf(exponential(options.transaction))
  }

  start(): void | Promise<void> {
    this.log.open()
  }

  serve(request: PlaceOrder | RelayRequest): unknown {
    switch (request.type) {
      case 'place':
        return this.place(request)
      case 'unsent':
        return this.unsent()
      case 'sent':
        return this.log.commit({ sent: request.ids })
      case 'create-slot':
        this.slotStarts.set(request.slot, this.outbox.length)
        return this.createSlot(request.slot)
      case 'changes':
        // A late copy of `create-slot` creates the slot again. It then lacks the rows since the relay's snapshot.
        if ((this.slotStarts.get(request.slot) ?? 0) > (request.snapshot ?? Infinity)) return null
        return this.changes(request.slot)
      case 'advance':
        return void this.slots.set(request.slot, request.to)
    }
  }

  protected async place({ order, declined }: PlaceOrder): Promise<Placed> {
    const { env } = this
    // As in PostgreSQL, a row gets its ID when it is inserted, not when its transaction commits.
    const id = ++this.lastId
    await env.sleep(toMillis(this.duration(env.random('transactions').next())))
    if (declined) return { refused: order }
    // The request may have arrived twice.
    if (!this.orders.has(order)) this.commit(order, { id, order })
    return { placed: order }
  }

  protected commit(order: string, row: OutboxRow): void {
    this.log.commit({ order, row })
  }

  /** Returns the rows for a relay that polls. */
  protected unsent(): readonly OutboxRow[] {
    return this.outbox.filter(({ id }) => !this.sent.has(id))
  }

  /** Creates a replication slot at the present end of the log. Returns a snapshot of all earlier rows. */
  protected createSlot(slot: string): Changes {
    const to = this.outbox.length
    this.slots.set(slot, to)
    return { rows: [...this.outbox], to }
  }

  /** Returns the rows after the position of a slot, or null if there is no such slot. */
  protected changes(slot: string): Changes | null {
    const from = this.slots.get(slot)
    return from === undefined ? null : { rows: this.outbox.slice(from), to: this.outbox.length }
  }

  protected apply({ order, row, sent = [] }: DatabaseEntry): void {
    if (order !== undefined) this.orders.add(order)
    if (row !== undefined) {
      this.outbox.push(row)
      this.lastId = Math.max(this.lastId, row.id)
    }
    for (const id of sent) this.sent.add(id)
  }
}

/**
 * Creates a service whose database has an outbox.
 *
 * @example
 * ```ts
 * import { outboxDatabase } from 'seedbed/protocols/outbox'
 * const orders = outboxDatabase({ transaction: 50 })
 * ```
 * @public
 */
export const outboxDatabase = readyFactory(
  'outboxDatabase',
  (options: OutboxDatabaseOptions = {}, database: typeof OutboxDatabase = OutboxDatabase): ProcessFactory => {
    const filled = { transaction: 20, ...options }
    return (env: Env) => new database(env, filled)
  },
  { options: { transaction: positiveTime } },
)
