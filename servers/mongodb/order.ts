import type { Binary, ObjectId, Timestamp } from 'bson'
import type { Collation } from './collation.js'
import { compareNumbers, type Numeric } from './numbers.js'
import { type Document, keyOf, typeOf } from './values.js'

/** MongoDB's order of types. */
const RANKS: Readonly<Record<string, number>> = Object.fromEntries(
  'minKey missing null int,long,double,decimal string,symbol object array binData objectId bool date timestamp regex javascript maxKey'
    .split(' ')
    .flatMap((types, rank) => types.split(',').map((type) => [type, rank])),
)

export const rankOf = (value: unknown): number => RANKS[typeOf(value)]

/** Compares as the bytes of UTF-8 do, in which surrogate pairs come last. */
function compareTexts(a: string, b: string): number {
  if (a === b) return 0
  let at = 0
  while (a.charCodeAt(at) === b.charCodeAt(at)) at++
  return (a.codePointAt(at) ?? -1) - (b.codePointAt(at) ?? -1)
}

/** Compares two values in MongoDB's order. */
export function compare(a: unknown, b: unknown, collation?: Collation): number {
  if (typeof a === 'string' && typeof b === 'string') return (collation?.compare ?? compareTexts)(a, b)
  const rank = rankOf(a)
  if (rank !== rankOf(b)) return rank - rankOf(b)
  switch (rank) {
    case RANKS.int:
      return compareNumbers(a as Numeric, b as Numeric)
    case RANKS.bool:
    case RANKS.date:
      return Number(a) - Number(b)
    case RANKS.array:
      return compareLists(a as unknown[], b as unknown[], (x, y) => compare(x, y, collation))
    case RANKS.object:
      return compareLists(
        Object.entries(a as Document),
        Object.entries(b as Document),
        ([name, x], [other, y]) =>
          rankOf(x) - rankOf(y) || compareTexts(name, other) || compare(x, y, collation),
      )
    case RANKS.objectId:
      return Buffer.compare((a as ObjectId).id, (b as ObjectId).id)
    case RANKS.timestamp:
      return (a as Timestamp).compare(b as Timestamp)
    case RANKS.binData: {
      const [x, y] = [a, b] as Binary[]
      return x.length() - y.length() || x.sub_type - y.sub_type || Buffer.compare(x.value(), y.value())
    }
    default:
      return compareTexts(keyOf(a), keyOf(b))
  }
}

export function compareLists<T>(
  a: readonly T[],
  b: readonly T[],
  compareItems: (a: T, b: T, index: number) => number,
): number {
  for (let index = 0; index < a.length && index < b.length; index++) {
    const difference = compareItems(a[index], b[index], index)
    if (difference !== 0) return difference
  }
  return a.length - b.length
}
