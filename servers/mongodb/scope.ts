import type { Timestamp } from 'bson'
import type { Collation } from './collation.js'
import { type Document, keyOf } from './values.js'

/** The clock and the random numbers of a server. */
export interface Surroundings {
  /** Returns the wall clock, ms since 1970. */
  readonly now: () => number
  /** Returns a new timestamp, which is later than all before. */
  readonly timestamp: () => Timestamp
  /** Returns a number from 0 up to 1, determined by the seed. */
  readonly random: () => number
  /** Returns a number from 0 up to 1 that depends only on the seed and the text. The same data therefore have the same order throughout a run. */
  readonly lot: (text: string) => number
}

/** A variable of expressions. Operators such as `$map` change its value. */
export interface Variable {
  value: unknown
}

/** The values that a filter, an update or an expression may use beside its document. */
export interface Scope {
  /** Undefined for the filter of an index, which depends only on the document. */
  readonly server?: Surroundings
  readonly collation?: Collation | undefined
  readonly variables?: Readonly<Record<string, Variable>>
}

export type Expression = (document: Document) => unknown

/** Returns the values without repetitions. */
export function distinct(values: readonly unknown[], { collation }: Scope): unknown[] {
  const seen = new Map<string, unknown>()
  for (const value of values) {
    const key = keyOf(value, collation?.fold)
    if (!seen.has(key)) seen.set(key, value)
  }
  return [...seen.values()]
}

/** Returns items in the order that the seed gives to their keys. MongoDB keeps groups and sets in hash tables. */
export const shuffled = <T>(items: readonly T[], key: (item: T) => string, { server }: Scope): T[] =>
  items
    .map((item) => ({ item, lot: server?.lot(key(item)) ?? 0 }))
    .sort((a, b) => a.lot - b.lot)
    .map(({ item }) => item)
