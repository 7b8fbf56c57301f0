import { fail, refuse } from './errors.js'
import { isNumber } from './numbers.js'
import { compare, compareLists } from './order.js'
import { type Scope, shuffled } from './scope.js'
import { type Document, isDocument, isIndex, reached } from './values.js'

/** The fields of a sort, each with 1 or -1. */
export type Order = readonly (readonly [path: string, direction: number])[]

export function orderOf(given: unknown = {}): Order {
  if (!isDocument(given)) fail(15_973, 'the $sort key specification must be an object')
  return Object.entries(given).map(([path, direction]) => {
    if (isDocument(direction)) refuse('a sort by $meta')
    if (!isNumber(direction)) fail(15_974, `Illegal key in $sort specification: ${path}`)
    if (Math.abs(Number(direction)) !== 1)
      fail(15_975, '$sort key ordering must be 1 (for ascending) or -1 (for descending)')
    if (path !== '$natural') namesOf(path)
    return [path, Number(direction)]
  })
}

/** Splits the path of a field in a sort, a projection or an expression. */
export function namesOf(path: string): string[] {
  if (path === '') fail(40_352, 'FieldPath cannot be constructed with empty string')
  if (path.endsWith('.')) fail(40_353, "FieldPath must not end with a '.'.")
  const names = path.split('.')
  if (names.includes('')) fail(15_998, 'FieldPath field names may not be empty strings.')
  if (names.some((name) => /^\$(?!(id|ref|db)$)/.test(name)))
    fail(16_410, "FieldPath field names may not start with '$'. Consider using $getField or $setField.")
  return names
}

/** Returns the values that an index has for a field: the elements of arrays, null if it is missing, and undefined for an empty array. */
export function keysAt(document: Document, path: string): unknown[] {
  const names = path.split('.')
  // A place in an array is not missing just because the documents in that array have no such field.
  const present = reached(document, names).filter((value) => value !== undefined || !names.some(isIndex))
  const found = present.flatMap((value): unknown[] =>
    !Array.isArray(value) ? [value ?? null] : value.length === 0 ? [undefined] : value,
  )
  return found.length === 0 ? [null] : found
}

/** Returns the value that comes first in this direction. */
export const foremost = (values: readonly unknown[], direction: number, { collation }: Scope): unknown =>
  values.reduce((best, value) => (compare(value, best, collation) * direction < 0 ? value : best))

/** A sort by `_id` alone compares arrays as a whole. They can occur there after `$group`. */
export const sortKeys = (document: Document, order: Order, scope: Scope): unknown[] =>
  order.length === 1 && order[0][0] === '_id'
    ? [document._id ?? null]
    : order.map(([path, direction]) => foremost(keysAt(document, path), direction, scope))

export const compareKeys = (
  a: readonly unknown[],
  b: readonly unknown[],
  order: Order,
  { collation }: Scope,
): number => compareLists(a, b, (x, y, index) => compare(x, y, collation) * order[index][1])

/** The most documents that MongoDB sorts by insertion, which keeps the order of ties. */
const FEW = 16

/**
 * Sorts documents in memory, and returns the first `limit` ones. As in MongoDB, equal inputs give equal results, but ties keep no order.
 *
 * With a limit, MongoDB keeps the best documents in a heap. The order of ties then depends on the limit, so pages overlap.
 * In half of the seeds, these ties come as from the heap of MongoDB 8.0. The seed orders all others.
 */
export function sorted(
  documents: readonly Document[],
  order: Order,
  scope: Scope,
  limit = Infinity,
): readonly Document[] {
  const usesHeap = limit > 1 && documents.length >= limit
  const isSeeded = usesHeap ? (scope.server?.lot('ties') ?? 0) >= 0.5 : limit > 1 && documents.length > FEW
  const size = Math.min(limit, documents.length)
  const given = isSeeded
    ? shuffled([...documents.keys()], (index) => `${size} ${index}`, scope).map((index) => documents[index])
    : documents
  const keyed = given.map((document) => ({ document, keys: sortKeys(document, order, scope) }))
  type Keyed = (typeof keyed)[number]
  const byKeys = (a: Keyed, b: Keyed): number => compareKeys(a.keys, b.keys, order, scope)
  const best = usesHeap && !isSeeded ? smallest(keyed, limit, (a, b) => byKeys(a, b) < 0) : keyed.sort(byKeys)
  return best.slice(0, limit).map(({ document }) => document)
}

/** Returns the smallest items in their order. It uses a binary heap that sinks a gap to a leaf, and lets the new item rise from there. */
function smallest<T>(items: readonly T[], count: number, isLess: (a: T, b: T) => boolean): T[] {
  const heap = items.slice(0, count)
  const rise = (item: T, gap: number, top: number): void => {
    for (; gap > top && isLess(heap[(gap - 1) >> 1], item); gap = (gap - 1) >> 1)
      heap[gap] = heap[(gap - 1) >> 1]
    heap[gap] = item
  }
  const sink = (item: T, top: number, size: number): void => {
    let gap = top
    for (let left = 2 * gap + 1; left < size; left = 2 * gap + 1) {
      const child = left + 1 < size && !isLess(heap[left + 1], heap[left]) ? left + 1 : left
      heap[gap] = heap[child]
      gap = child
    }
    rise(item, gap, top)
  }
  const moveLargestTo = (last: number): void => {
    const item = heap[last]
    heap[last] = heap[0]
    sink(item, 0, last)
  }
  for (let top = (count >> 1) - 1; top >= 0; top--) sink(heap[top], top, count)
  for (const item of items.slice(count)) {
    if (!isLess(item, heap[0])) continue
    moveLargestTo(count - 1)
    rise(item, count - 1, 0)
  }
  for (let last = count - 1; last > 0; last--) moveLargestTo(last)
  return heap
}
