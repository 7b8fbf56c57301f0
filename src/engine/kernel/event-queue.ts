import Heap from 'mnemonist/heap.js'
import type { Micros } from './time.js'

interface QueueEntry {
  time: Micros
  readonly sequence: number
  readonly slot: number
}

const compareEntries = (one: QueueEntry, other: QueueEntry): number =>
  one.time - other.time || one.sequence - other.sequence

/**
 * A priority queue of numbers, ordered by time and sequence number.
 *
 * @deprecated Worlds use `Scheduler`.
 * @internal
 */
export class EventQueue {
  private places = new Heap<QueueEntry>(compareEntries)

  /** @param _capacity - has no effect */
  constructor(_capacity?: number) {}

  get size(): number {
    return this.places.size
  }

  /** The time of the first event, or Infinity when there is none. */
  get nextTime(): Micros {
    return this.places.peek()?.time ?? Infinity
  }

  push(time: Micros, sequence: number, slot: number): void {
    this.places.push({ time, sequence, slot })
  }

  /** Removes the earliest event, and returns the `slot` number that it was pushed with. The queue must not be empty. */
  pop(): number {
    return this.places.pop()!.slot
  }

  /** Changes the times of events. Calls `timeOf` for each waiting event. */
  reschedule(timeOf: (slot: number, time: Micros) => Micros): void {
    const places = this.places.toArray()
    for (const place of places) place.time = timeOf(place.slot, place.time)
    this.places = Heap.from(places, compareEntries)
  }
}
