import type { LogEntry } from 'seedbed/protocols/partitioned-log'
import { commitsIn, headerOf, type BatchHeader } from './wire/batches.js'
import { errors } from './wire/errors.js'

/** The number of batches of a producer that a broker remembers: `max.in.flight.requests.per.connection` may be at most 5. */
const REMEMBERED = 5
/** Sequence numbers begin again after this one. */
const LAST_SEQUENCE = 2 ** 31

interface Producer {
  readonly epoch: number
  /** The position of its newest entry, if that has ended a transaction. */
  readonly marker?: number
  readonly recent: readonly { readonly first: number; readonly last: number; readonly place: number }[]
}

interface Aborted {
  readonly producerId: number
  readonly firstOffset: number
  /** The position of its first entry. */
  readonly from: number
  /** The position of the entry that has ended the transaction. */
  readonly place: number
}

/** The idempotent producers and the transactions of a partition, derived from its log. */
export class ProducerStates {
  private readonly producers = new Map<number, Producer>()
  /** The first entry of each open transaction, by producer. */
  private readonly open = new Map<number, { readonly place: number; readonly offset: number }>()
  private aborted: Aborted[] = []
  private seen = 0

  /** Reads the entries that are new since the last call. */
  follow(entries: readonly LogEntry[]): this {
    for (; this.seen < entries.length; this.seen++) {
      const { bytes } = entries[this.seen].value as { readonly bytes: string }
      const header = headerOf(bytes)
      if (header.producerId >= 0) this.take(header, this.seen, header.isControl && commitsIn(bytes))
    }
    return this
  }

  /** Forgets everything after the log was cut. */
  reset(): void {
    this.producers.clear()
    this.open.clear()
    this.aborted = []
    this.seen = 0
  }

  /** Returns the position of a batch that is in the log already, an error for a gap or an old epoch, or undefined for a new batch. */
  check(batch: BatchHeader): { readonly place: number } | { readonly error: number } | undefined {
    const { producerId, producerEpoch, sequence, base, next } = batch
    const known = this.producers.get(producerId)
    if (producerId < 0 || known === undefined) return undefined
    if (producerEpoch < known.epoch) return { error: errors.INVALID_PRODUCER_EPOCH }
    const last = lastOf(sequence, next - base)
    if (producerEpoch > known.epoch || known.recent.length === 0)
      return sequence === 0 ? undefined : { error: errors.OUT_OF_ORDER_SEQUENCE_NUMBER }
    const again = known.recent.find((one) => one.first === sequence && one.last === last)
    if (again !== undefined) return again
    const expected = (known.recent.at(-1)!.last + 1) % LAST_SEQUENCE
    return sequence === expected ? undefined : { error: errors.OUT_OF_ORDER_SEQUENCE_NUMBER }
  }

  isOpen(producerId: number): boolean {
    return this.open.has(producerId)
  }

  /** Returns the position of the producer's newest entry, if that has ended a transaction. */
  markerOf(producerId: number): number | undefined {
    return this.producers.get(producerId)?.marker
  }

  /** Returns whether the end of a transaction is new. Coordinators repeat it until they get an answer. */
  needsMarker(producerId: number, epoch: number): boolean {
    const known = this.producers.get(producerId)
    if (known === undefined || epoch > known.epoch) return true
    return epoch === known.epoch && known.marker === undefined
  }

  /** Returns the position before which all transactions have ended. */
  stable(end: number): number {
    return Math.min(end, ...[...this.open.values()].map(({ place }) => place))
  }

  /** Returns whether consumers see a batch: it is not part of an open or aborted transaction. */
  isVisible({ producerId, isTransactional, isControl }: BatchHeader, place: number): boolean {
    if (!isTransactional) return !isControl
    if (isControl || place >= (this.open.get(producerId)?.place ?? Infinity)) return false
    return !this.aborted.some(
      (one) => one.producerId === producerId && one.from <= place && place < one.place,
    )
  }

  /** Returns the aborted transactions with messages from a position on. */
  abortedFrom(place: number): readonly Aborted[] {
    return this.aborted.filter((one) => one.place >= place)
  }

  private take(header: BatchHeader, place: number, commits: boolean): void {
    const { producerId, producerEpoch: epoch, base, next, sequence } = header
    const known = this.producers.get(producerId)
    if (header.isControl) {
      const begun = this.open.get(producerId)
      if (begun !== undefined && !commits)
        this.aborted.push({ producerId, firstOffset: begun.offset, from: begun.place, place })
      this.open.delete(producerId)
      this.producers.set(producerId, {
        epoch,
        marker: place,
        recent: known?.epoch === epoch ? known.recent : [],
      })
      return
    }
    if (header.isTransactional && !this.open.has(producerId))
      this.open.set(producerId, { place, offset: base })
    const recent = known?.epoch === epoch ? known.recent.slice(1 - REMEMBERED) : []
    const last = lastOf(sequence, next - base)
    this.producers.set(producerId, { epoch, recent: [...recent, { first: sequence, last, place }] })
  }
}

const lastOf = (first: number, count: number): number => (first + count - 1) % LAST_SEQUENCE
