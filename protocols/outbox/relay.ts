import type { Env, Process, ProcessFactory } from 'seedbed'
import { ask } from '../service/remote.js'
import { positiveTime } from '../common/number-limits.js'
import { readyFactory } from '../common/ready-factory.js'
import type { Changes, OutboxRow, RelayRequest } from './database.js'
import type { OrderPlaced } from './inbox.js'

/** Options of `outboxRelay`. Times in ms. @public */
export interface OutboxRelayOptions {
  /** The pause between two reads. Default: 50. */
  readonly interval?: number
  /** The timeout of a request. Default: 100. */
  readonly timeout?: number
}

/** Polls the outbox of `orders`, and sends each committed row to `shipping` until that has accepted it. @public */
export class OutboxRelay implements Process {
  constructor(
    protected readonly env: Env,
    protected readonly options: Required<OutboxRelayOptions>,
  ) {}

  async start(): Promise<void> {
    for (;;) {
      await this.relay()
      await this.env.sleep(this.options.interval)
    }
  }

  protected async relay(): Promise<void> {
    const rows = (await this.query<readonly OutboxRow[]>({ type: 'unsent' })) ?? []
    const accepted = await Promise.all(rows.map((row) => this.publish(row)))
    const ids = rows.filter((_, i) => accepted[i]).map(({ id }) => id)
    // If this request is lost, the rows are sent again.
    if (ids.length > 0) await this.query({ type: 'sent', ids })
  }

  /** Sends a row. Returns whether the consumer has accepted it. */
  protected async publish({ id, order }: OutboxRow): Promise<boolean> {
    const message: OrderPlaced = { message: `row-${id}`, order }
    return (await ask(this.env, 'shipping', message, this.options.timeout)) === 'taken'
  }

  protected query<R>(request: RelayRequest): Promise<R | undefined> {
    return ask<R>(this.env, 'orders', request, this.options.timeout)
  }
}

/** The file with the name of the replication slot, and the end of its snapshot. */
const SLOT = 'slot'

/**
 * Reads committed rows from the log of the database, like Debezium, instead of polling the table. If its replication slot is missing, or
 * begins after its snapshot, it creates another one and sends a snapshot first.
 * @public
 */
export class ChangeCapture extends OutboxRelay {
  protected override async relay(): Promise<void> {
    const [slot, snapshot] = this.env.disk.recover(SLOT) as [string?, number?]
    const changes =
      slot === undefined ? null : await this.query<Changes | null>({ type: 'changes', slot, snapshot })
    if (changes === null) return this.replaceSlot()
    if (slot === undefined || changes === undefined || changes.rows.length === 0) return
    if (await this.publishAll(changes.rows)) await this.query({ type: 'advance', slot, to: changes.to })
  }

  /** Creates a slot. Uses it only after the snapshot has been sent, because the slot contains only later rows. */
  protected async replaceSlot(): Promise<void> {
    const { disk } = this.env
    const slot = `${this.env.id}-${this.env.random('slots').int(0, 1e9)}`
    const snapshot = await this.query<Changes>({ type: 'create-slot', slot })
    if (snapshot === undefined || !(await this.publishAll(this.rowsToSend(snapshot)))) return
    disk.replace(SLOT, [slot, snapshot.to])
    disk.flush()
  }

  /** Returns the rows to send when a slot is created. Some of them may have been sent before. */
  protected rowsToSend({ rows }: Changes): readonly OutboxRow[] {
    return rows
  }

  private async publishAll(rows: readonly OutboxRow[]): Promise<boolean> {
    const accepted = await Promise.all(rows.map((row) => this.publish(row)))
    return accepted.every((each) => each)
  }
}

/**
 * Creates a relay for an outbox. Its class is `OutboxRelay` or `ChangeCapture`.
 *
 * @example
 * ```ts
 * import { ChangeCapture, outboxRelay } from 'seedbed/protocols/outbox'
 * const relay = outboxRelay({ interval: 20 }, ChangeCapture)
 * ```
 * @public
 */
export const outboxRelay = readyFactory(
  'outboxRelay',
  (options: OutboxRelayOptions = {}, relay: typeof OutboxRelay = OutboxRelay): ProcessFactory => {
    const filled = { interval: 50, timeout: 100, ...options }
    return (env: Env) => new relay(env, filled)
  },
  { options: { interval: positiveTime, timeout: positiveTime } },
)
