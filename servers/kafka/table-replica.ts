import type { LogEntry } from 'seedbed/protocols/partitioned-log'
import { KafkaReplica } from './replica.js'

type Json = LogEntry['value']

interface Row {
  readonly key: string
  /** Null removes the row. */
  readonly value: Json
}

/** A broker's copy of a partition with the state of a coordinator, as rows by key. It corresponds to `__consumer_offsets` and `__transaction_state`. */
export class TableReplica extends KafkaReplica {
  private readonly rows = new Map<string, Json>()
  /** The number of entries that are in `rows`. */
  private applied = 0

  /** Returns the newest committed value of a key. */
  get<T>(key: string): T | undefined {
    return this.all.get(key) as T | undefined
  }

  /** All committed rows. */
  get all(): ReadonlyMap<string, Json> {
    for (; this.applied < this.highWatermark; this.applied++) {
      const { key, value } = this.log.entries[this.applied].value as unknown as Row
      if (value === null) this.rows.delete(key)
      else this.rows.set(key, value)
    }
    return this.rows
  }

  /** Writes a row. Resolves to false if this broker is replaced as leader before the row is committed. */
  async put(key: string, value: unknown): Promise<boolean> {
    if (!this.leads) return false
    const row = { key, value } as { readonly key: string; readonly value: Json }
    return this.isCommitted(this.write({ value: row, sequence: 0 }, this.broker))
  }

  protected override truncate(end: number): void {
    super.truncate(end)
    if (end >= this.applied) return
    this.rows.clear()
    this.applied = 0
  }
}
