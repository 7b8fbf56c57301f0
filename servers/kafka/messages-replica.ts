import type { LogEntry } from 'seedbed/protocols/partitioned-log'
import { ProducerStates } from './producer-states.js'
import { KafkaReplica } from './replica.js'
import { batchesIn, headerOf, isSound, marker, placed } from './wire/batches.js'
import { errors } from './wire/errors.js'

/** A record batch, which is one entry of the replicated log. Kafka counts records, so an offset differs from the position of its entry. */
export interface Batch {
  /** The offset of its first record. */
  readonly base: number
  /** The offset after its last record. */
  readonly next: number
  readonly bytes: string
}

export const batchOf = ({ value }: LogEntry): Batch => value as unknown as Batch

interface Appended {
  readonly error: number
  readonly baseOffset: number
}

const rejected = (error: number): Appended => ({ error, baseOffset: -1 })

/** A broker's copy of a partition with the messages of producers. */
export class MessagesReplica extends KafkaReplica {
  private readonly states = new ProducerStates()

  /** The offset up to which consumers can read. */
  get end(): number {
    return this.offsetAt(this.highWatermark)
  }

  /** The offset before which all transactions have ended. */
  get stableEnd(): number {
    return this.offsetAt(this.stablePlace)
  }

  get start(): number {
    return 0
  }

  /** Appends the batch of a producer. With `acks` -1, it waits until all replicas in sync have it. */
  async produce(records: string, acks: number): Promise<Appended> {
    const [batch, ...more] = batchesIn(records)
    if (batch === undefined || more.length > 0 || !isSound(batch)) return rejected(errors.CORRUPT_MESSAGE)
    if (batch.length > this.maxBytes) return rejected(errors.MESSAGE_TOO_LARGE)
    if (acks === -1 && !this.isSafe) return rejected(errors.NOT_ENOUGH_REPLICAS)
    const known = this.producers.check(headerOf(batch))
    if (known !== undefined && 'error' in known) return rejected(known.error)
    const place = known?.place ?? this.add(batch)
    if (acks === -1 && !(await this.isCommitted(place))) return rejected(errors.NOT_LEADER_OR_FOLLOWER)
    return { error: errors.NONE, baseOffset: this.offsetAt(place) }
  }

  /** Ends the transaction of a producer in this partition. Resolves to false if this broker is replaced as leader before. */
  async endTransaction(producerId: number, epoch: number, commits: boolean, time: number): Promise<boolean> {
    if (!this.leads) return false
    const isOpen = this.producers.isOpen(producerId)
    return this.isCommitted(isOpen ? this.add(marker(producerId, epoch, commits, time)) : this.log.end - 1)
  }

  /** Returns the aborted transactions that a reader from this offset on must skip. */
  abortedFrom(offset: number): readonly { readonly producerId: number; readonly firstOffset: number }[] {
    return this.producers.abortedFrom(this.placeOf(offset))
  }

  /**
   * Returns batches from an offset on: at least one, if there is one.
   *
   * @param isolated - whether to stop at the first open transaction
   */
  batchesFrom(offset: number, maxBytes: number, isolated: boolean): string {
    const { entries } = this.log
    const end = isolated ? this.stablePlace : this.highWatermark
    let bytes = ''
    for (let place = this.placeOf(offset); place < end; place++) {
      const batch = batchOf(entries[place]).bytes
      if (bytes !== '' && bytes.length + batch.length > maxBytes) break
      bytes += batch
    }
    return bytes
  }

  /** Returns the batches from a position on that an isolated consumer can read, and the position after them. */
  visibleFrom(from: number): { readonly batches: readonly string[]; readonly end: number } {
    const end = Math.max(from, this.stablePlace)
    const all = this.log.entries.slice(from, end).map((entry) => batchOf(entry).bytes)
    return { batches: all.filter((bytes, i) => this.producers.isVisible(headerOf(bytes), from + i)), end }
  }

  /** Returns the first offset whose message is not older than a time, with the time of its batch. */
  since(time: number): { readonly offset: number; readonly timestamp: number } | undefined {
    const committed = this.log.entries.slice(0, this.highWatermark)
    const found = committed.find((entry) => headerOf(batchOf(entry).bytes).timestamp >= time)
    return found && { offset: batchOf(found).base, timestamp: headerOf(batchOf(found).bytes).timestamp }
  }

  private get producers(): ProducerStates {
    return this.states.follow(this.log.entries)
  }

  private get stablePlace(): number {
    return this.producers.stable(this.highWatermark)
  }

  protected override truncate(end: number): void {
    super.truncate(end)
    this.states.reset()
  }

  protected add(batch: string): number {
    const base = this.offsetAt(this.log.end)
    const bytes = placed(batch, base, this.state.epoch)
    const value = { base, next: headerOf(bytes).next, bytes }
    return this.write({ value, sequence: 0 }, this.broker)
  }

  protected override countIn(entry: LogEntry): number {
    const { base, next } = batchOf(entry)
    return next - base
  }

  /** Returns the offset at which an entry begins, or will begin. */
  protected offsetAt(place: number): number {
    const { entries } = this.log
    if (place < entries.length) return batchOf(entries[place]).base
    return entries.length === 0 ? 0 : batchOf(entries.at(-1)!).next
  }

  /** Returns the position of the entry that contains an offset. */
  protected placeOf(offset: number): number {
    const { entries } = this.log
    let [from, to] = [0, entries.length]
    while (from < to) {
      const middle = (from + to) >> 1
      if (batchOf(entries[middle]).next <= offset) from = middle + 1
      else to = middle
    }
    return from
  }
}
