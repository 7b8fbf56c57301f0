import { RandomStream } from '../../../engine/kernel/index.js'
import {
  addEntry,
  copyFields,
  type Collection,
  createEmptyLike,
  isCollection,
  listEntries,
  listFields,
} from './object-parts.js'
import type { Snapshots } from './snapshots.js'

/**
 * Detects whether the iteration order of fields, Maps and Sets affects behaviour. States that differ only in this order count as one, which
 * saves most states of a protocol that collects votes. That is sound only if the order is irrelevant, so handlers and properties are also
 * run on an order-reversed copy of each state, and the results are compared.
 */
export class IterationOrderDetector {
  /** Whether a handler or a property has given a different result for a state with reversed iteration order. */
  orderMatters = false
  private readonly known = new WeakMap<object, unknown>()

  constructor(private readonly snapshots: Snapshots) {}

  /** Sets `orderMatters` if the reversed iteration order gives a different result. */
  compare(result: unknown, inReverse: () => unknown): void {
    try {
      this.orderMatters ||= inReverse() !== result
    } catch {
      this.orderMatters = true
    }
  }

  /** Returns a cached deep copy with fields, Maps and Sets in reverse order. The value must be immutable. */
  of<T>(value: T): T {
    if (typeof value !== 'object' || value === null) return value
    if (!this.known.has(value)) this.known.set(value, this.copy(value))
    return this.known.get(value) as T
  }

  /** Returns a deep copy in which fields, Map entries and Set items are in reverse order. */
  copy<T>(value: T, seen = new Map<object, unknown>()): T {
    const { snapshots } = this
    if (typeof value !== 'object' || value === null) return value
    if (snapshots.isConstant(value) || value instanceof RandomStream) return value
    if (seen.has(value)) return seen.get(value) as T
    const copy = createEmptyLike(value)
    seen.set(value, copy)
    const part = (item: unknown): unknown => this.copy(item, seen)
    if (isCollection(value))
      for (const [key, item] of listEntries(value).reverse())
        addEntry(copy as Collection, part(key), part(item))
    copyFields(value, copy, listFields(value).reverse(), part)
    if (Object.isFrozen(value)) Object.freeze(copy)
    if (snapshots.knowsImmutable(value)) snapshots.isImmutable(copy)
    return copy as T
  }
}
