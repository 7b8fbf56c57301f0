import type { ValueKeyEncoder } from './keys.js'
import type { Snapshots } from './snapshots.js'

/** A message in transit. */
export interface Envelope {
  readonly index: number
  readonly from: number
  readonly to: number
  readonly message: unknown
}

/** The memory of a message with its actions, apart from its contents. */
const MESSAGE_BYTES = 600

/** All messages that were ever sent. Each is stored once. */
export class MessageTable {
  readonly all: Envelope[] = []
  private readonly known = new Map<string, number>()

  constructor(
    private readonly keys: ValueKeyEncoder,
    private readonly snapshots: Snapshots,
  ) {}

  /** Interns a message between two nodes, and returns its index. */
  number(from: number, to: number, message: unknown): number {
    if (typeof message === 'object' && message !== null) this.snapshots.isImmutable(message)
    const key = `${from}>${to}:${this.keys.of(message)}`
    let index = this.known.get(key)
    if (index === undefined) {
      index = this.all.length
      this.known.set(key, index)
      this.keys.countEntry(key, MESSAGE_BYTES)
      this.all.push({ index, from, to, message })
    }
    return index
  }
}

/** The messages in flight, as sorted indexes into `MessageTable.all`. An index is repeated for each copy in flight. Immutable. */
export type InFlightIndexes = readonly number[]

/** Adds a message to a copy of the messages in flight. If the network is a set, a message that is already in flight is not added again. */
export function addInFlight(flight: InFlightIndexes, message: number, asSet: boolean): InFlightIndexes {
  let at = flight.length
  while (at > 0 && flight[at - 1] > message) at--
  if (asSet && at > 0 && flight[at - 1] === message) return flight
  return [...flight.slice(0, at), message, ...flight.slice(at)]
}

/** Returns the messages in flight, minus one copy of this message. */
export function removeInFlight(flight: InFlightIndexes, message: number): InFlightIndexes {
  const at = flight.indexOf(message)
  return at < 0 ? flight : [...flight.slice(0, at), ...flight.slice(at + 1)]
}
