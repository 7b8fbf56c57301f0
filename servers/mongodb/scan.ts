/**
 * Finds the documents of a query in the order in which MongoDB meets them: that of an index if one fits, and otherwise that of insertion.
 * Indexes only decide this order. They do not make a query faster.
 */
import { fail } from './errors.js'
import { contains, type Index, isOrdered } from './indexes.js'
import type { Instance } from './instance.js'
import { isPattern } from './patterns.js'
import { conditionOf, conjuncts, demanded, isConditions, query } from './queries.js'
import { type Scope, shuffled } from './scope.js'
import { compareKeys, foremost, keysAt, type Order, sorted } from './sort.js'
import { recordOf, type View } from './store.js'
import { type Document, fieldOf, isDocument, keyOf, same } from './values.js'

export interface Search {
  readonly server: Instance
  readonly ns: string
  /** Returns the data that it sees; undefined for the newest ones. */
  readonly view: () => View | undefined
  readonly filter: Document
  readonly order: Order
  readonly hint: unknown
  readonly scope: Scope
}

interface Plan {
  readonly index?: Index
  /** The fields by which it meets the documents. Documents with equal values come in the order of insertion, or in its reverse. */
  readonly fields: Order
  readonly direction: number
  /** Whether this is the order that the query asks for. */
  readonly isSorted: boolean
}

/** Returns the conditions of a filter for which an index on a field can be used. */
const conditionsOn = (path: string, filter: Document): unknown[] =>
  conjuncts(filter).flatMap(([name, condition]): unknown[] => {
    if (name === path) return [condition]
    if (name === '$expr' && isDocument(condition)) {
      const [[operator, operands] = []] = Object.entries(condition)
      const [field, bound] = Array.isArray(operands) ? (operands as unknown[]) : []
      const isConstant =
        !isDocument(bound) && !Array.isArray(bound) && !(typeof bound === 'string' && bound.startsWith('$'))
      return /^\$(eq|gte?|lte?)$/.test(operator ?? '') && field === `$${path}` && isConstant
        ? [{ [operator!]: bound }]
        : []
    }
    if (name !== '$or') return []
    const $in = (condition as Document[]).map((branch) =>
      Object.keys(branch).length === 1 ? demanded(fieldOf(branch, path)) : undefined,
    )
    return $in.includes(undefined) ? [] : [{ $in }]
  })

/** Whether the filter limits a field to a list of values. */
const isFixed = (path: string, filter: Document): boolean =>
  conditionsOn(path, filter).some((one) =>
    isConditions(one) ? '$eq' in one || '$in' in one : !isPattern(one),
  )

const isBounded = (path: string, filter: Document): boolean =>
  conditionsOn(path, filter).some(
    (one) => !isConditions(one) || Object.keys(one).some((name) => !/^\$(size|bits)/.test(name)),
  )

function planWith(index: Index, { filter, order }: Search): Plan {
  const keys: Order = Object.entries(index.key).map(([path, direction]) => [
    path,
    Math.sign(Number(direction)),
  ])
  const wanted = order.filter(
    ([path]) => !(path in index.key && conditionsOn(path, filter).some((one) => demanded(one) !== undefined)),
  )
  const free = keys.filter(([path]) => wanted.some(([name]) => name === path) || !isFixed(path, filter))
  const direction = wanted.length > 0 && free.length > 0 ? wanted[0][1] * free[0][1] : 1
  const isSorted = wanted.every(
    ([path, sign], at) => free[at]?.[0] === path && free[at][1] * direction === sign,
  )
  if (!isSorted) return { index, fields: keys, direction: 1, isSorted }
  return {
    index,
    fields: [...wanted, ...keys.map(([path, sign]) => [path, sign * direction] as const)],
    direction,
    isSorted,
  }
}

/** Whether an index contains all documents that a filter can select, in the order of its collation. */
function isUsable(index: Index, { filter, scope }: Search): boolean {
  if (
    index.hidden === true ||
    !isOrdered(index) ||
    (index.name !== '_id_' && !same(index.collation, scope.collation?.options))
  )
    return false
  const excludesMissing = (path: string): boolean =>
    conditionsOn(path, filter).some((one) => !conditionOf(one, scope)([undefined]))
  if (index.sparse === true) return Object.keys(index.key).some(excludesMissing)
  return conjuncts(index.partialFilterExpression ?? {}).every(([path, needed]) =>
    conditionsOn(path, filter).some(
      (one) =>
        same(one, needed) ||
        (!path.startsWith('$') && demanded(one) !== undefined && conditionOf(needed, scope)([demanded(one)])),
    ),
  )
}

function planOf(search: Search): Plan {
  const { server, ns, filter, order, hint = {}, scope } = search
  const indexes = server.store.collections.get(ns)?.indexes ?? []
  const natural = order.find(([path]) => path === '$natural')
  if (natural !== undefined) return { fields: [], direction: natural[1], isSorted: true }
  const all: Plan = { fields: [], direction: 1, isSorted: order.length === 0 }
  if (isDocument(hint) && '$natural' in hint) return { ...all, direction: Number(hint.$natural) }
  if (!same(hint, {}) && indexes.length > 0) {
    const index =
      indexes.find(({ name, key, hidden }) => hidden !== true && (name === hint || same(key, hint))) ??
      fail(
        2,
        'error processing query: planner returned error :: caused by :: hint provided does not correspond to an existing index',
      )
    return isOrdered(index) ? planWith(index, search) : all
  }
  const rated = indexes
    .filter((index) => isUsable(index, search))
    .map((index) => {
      const plan = planWith(index, search)
      const bounded = [...Object.keys(index.key).map((path) => isBounded(path, filter)), false].indexOf(false)
      return { plan, rating: bounded + (plan.isSorted && order.length > 0 ? 1.5 : 0) }
    })
    .filter(({ rating }) => rating > 0)
  // MongoDB tries the candidates on the data and remembers the winner, so any of the best ones may be used.
  const best = shuffled(rated, ({ plan }) => `index ${ns} ${plan.index!.name}`, scope).sort(
    (a, b) => b.rating - a.rating,
  )
  return best[0]?.plan ?? all
}

/** The documents of a query, which can be read in several steps. Each step sees the writes since the previous one. */
export class Scan {
  private readonly plan: Plan
  private readonly isWanted
  private readonly collection
  /** The position of the last document that it has returned. */
  private last: readonly unknown[] | undefined

  /** @throws ServerError if the filter or the hint is invalid */
  constructor(private readonly search: Search) {
    this.isWanted = query(search.filter, search.scope)
    this.plan = planOf(search)
    this.collection = search.server.store.collections.get(search.ns)
  }

  /** Whether `rest` has the order that the query asks for. Otherwise all documents must be read and sorted first. */
  get isSorted(): boolean {
    return this.plan.isSorted
  }

  /** Returns the first documents, in the order that the query asks for. */
  first(limit = Infinity): readonly Document[] {
    if (!this.isSorted) return sorted([...this.rest()], this.search.order, this.search.scope, limit)
    const found: Document[] = []
    for (const document of this.rest()) if (found.push(document) >= limit) break
    return found
  }

  /** Returns the documents that now lie after the last one. One that a write has moved there comes again. */
  *rest(): Generator<Document> {
    const { server, ns, scope } = this.search
    const { index, fields, direction } = this.plan
    if (server.store.collections.get(ns) !== this.collection)
      fail(175, `collection dropped or renamed: ${ns}`)
    if (index !== undefined && !this.collection!.indexes.includes(index))
      fail(175, `index '${index.name}' dropped`)
    const order: Order = [...fields, ['$natural', direction]]
    const isAhead = (position: readonly unknown[]): boolean =>
      this.last === undefined || compareKeys(position, this.last, order, scope) > 0
    for (const { document, position } of this.positioned(order))
      if (isAhead(position) && (index === undefined || contains(index, document))) {
        this.last = position
        yield document
      }
  }

  private *positioned(
    order: Order,
  ): Generator<{ readonly document: Document; readonly position: readonly unknown[] }> {
    const { filter, scope } = this.search
    const { fields, direction } = this.plan
    if (fields.length === 0 && direction > 0) {
      for (const document of this.candidates())
        if (this.isWanted(document)) yield { document, position: [recordOf(document)] }
      return
    }
    const bounds = fields.map(([path]) => conditionsOn(path, filter).map((one) => conditionOf(one, scope)))
    const positionOf = (document: Document): unknown[] => [
      ...fields.map(([path, sign], at) => {
        const keys = keysAt(document, path)
        // Of the elements of an array, the scan meets only those within its bounds. A sort looks at all.
        const isBound = keys.length > 1 && !this.search.order.some(([name]) => name === path)
        const within = isBound ? keys.filter((key) => bounds[at].every((test) => test([[key]]))) : []
        return foremost(within.length > 0 ? within : keys, sign, scope)
      }),
      recordOf(document),
    ]
    yield* [...this.candidates()]
      .filter(this.isWanted)
      .map((document) => ({ document, position: positionOf(document) }))
      .sort((a, b) => compareKeys(a.position, b.position, order, scope))
  }

  private candidates(): Iterable<Document> {
    const { server, ns, view, filter, scope } = this.search
    const id = scope.collation === undefined ? demanded(filter._id) : undefined
    if (id === undefined) return server.store.stored(ns, view())
    const found = server.store.document(ns, keyOf(id), view())
    return found === undefined ? [] : [found]
  }
}
