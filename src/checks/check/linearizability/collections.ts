import type { Operation } from '../../history/operation.js'
import type { Model } from '../model.js'
import type { Decision } from './result.js'
import {
  type LinearizationPoint,
  findEmptyTimes,
  collectLifetimes,
  sortByEffectTime,
  listOperations,
  INSERT_THEN_REMOVE_PHASE,
  type ElementLifetime,
  type CollectionHistory,
  INSERT_PHASE,
  type NonEmptyPeriod,
  findNonEmptyPeriods,
  REMOVE_PHASE,
  createViolation,
} from './element-lifetimes.js'
import { describeFifoViolation, assignPendingRemovals, searchPendingRemovals } from './pending-removals.js'
import Heap from 'mnemonist/heap.js'

/**
 * Checks linearizability of a queue, stack, bag or priority queue into which every element is inserted at most once.
 *
 * @returns `undefined` if elements repeat, or if removals with unknown outcome have too many possible effects
 */
export function decideCollection(
  operations: readonly Operation[],
  { collection }: Model,
  budget: number,
): Decision | undefined {
  if (!collection) return undefined
  const gathered = collectLifetimes(operations, collection)
  if (!gathered || 'verdict' in gathered) return gathered
  switch (collection.order) {
    case 'first-in-first-out':
    case 'any': {
      const inOrder = collection.order === 'first-in-first-out'
      const placed = assignPendingRemovals(gathered, inOrder)
      if ('verdict' in placed) return placed
      return inOrder ? decideFirstInFirstOut(placed) : decideBagOrPriorityQueue(placed, false)
    }
    case 'last-in-first-out':
      return searchPendingRemovals(gathered, budget, decideLastInFirstOut)
    case 'smallest':
      return searchPendingRemovals(gathered, budget, (passages) => decideBagOrPriorityQueue(passages, true))
  }
}

/**
 * Checks linearizability of a first-in first-out queue, in O(n log n), by the absence of bad patterns (Henzinger, Sezgin, Vafeiadis: *Aspect-oriented
 * linearizability proofs*, CONCUR 2013): two elements that were removed in the opposite order of their insertion, and a response "empty"
 * although the queue cannot have been empty at any time during the operation.
 */
function decideFirstInFirstOut({ passages, empty }: CollectionHistory): Decision {
  const early = findFifoViolation(passages)
  if (early) return createViolation(listOperations(early), describeFifoViolation(...early))
  const free = findEmptyTimes(empty, findNonEmptyPeriods(passages))
  if ('conflict' in free) return createViolation(free.conflict, free.reason)
  return { verdict: 'ok', steps: 0, order: () => linearizeQueue(passages, free.moments) }
}

/** Finds a FIFO violation: an element that was enqueued before another one, but dequeued after it or never. */
function findFifoViolation(
  passages: readonly ElementLifetime[],
): [ElementLifetime, ElementLifetime] | undefined {
  const byReturn = [...passages].sort((a, b) => a.putTo - b.putTo)
  const byCall = [...passages].sort((a, b) => a.putFrom - b.putFrom)
  // The element that was dequeued last, among all that were enqueued so far.
  let latest: ElementLifetime | undefined
  let r = 0
  for (const after of byCall) {
    for (; r < byReturn.length && byReturn[r].putTo < after.putFrom; r++) {
      if (!latest || byReturn[r].takeFrom > latest.takeFrom) latest = byReturn[r]
    }
    if (latest && after.takeTo < latest.takeFrom) return [latest, after]
  }
  return undefined
}

/**
 * Returns a linearization of a valid queue history. The elements are sorted to agree with the real-time order of both their enqueues and
 * their dequeues, and each operation takes effect as early as possible. A dequeue that returned "empty" is treated as an element that is
 * inserted and removed at the same moment.
 */
function linearizeQueue(
  passages: readonly ElementLifetime[],
  moments: ReadonlyMap<Operation, number>,
): Operation[] {
  const found = [...moments].map(([operation, at]): ElementLifetime => ({
    element: null,
    put: operation,
    putFrom: at,
    putTo: at,
    takeFrom: at,
    takeTo: at,
  }))
  const effects: LinearizationPoint[] = []
  let putAt = -Infinity
  let takeAt = -Infinity
  for (const [rank, { put, take, putFrom, takeFrom }] of sortInQueueOrder([
    ...passages,
    ...found,
  ]).entries()) {
    putAt = Math.max(putAt, putFrom)
    takeAt = Math.max(takeAt, takeFrom, putAt)
    effects.push({ at: putAt, phase: rank, rank: 0, operation: put })
    if (take) effects.push({ at: takeAt, phase: rank, rank: 1, operation: take })
  }
  return sortByEffectTime(effects)
}

/** Sorts the elements: each comes before those that must be inserted or removed after it. */
function sortInQueueOrder(passages: readonly ElementLifetime[]): ElementLifetime[] {
  const byPutFrom = [...passages].sort((a, b) => a.putFrom - b.putFrom)
  const byPutTo = [...passages].sort((a, b) => a.putTo - b.putTo)
  const byTakeTo = [...passages].sort((a, b) => a.takeTo - b.takeTo)
  const placed = new Set<ElementLifetime>()
  const ready = new Heap<ElementLifetime>((a, b) =>
    a.takeFrom < b.takeFrom ? -1 : a.takeFrom > b.takeFrom ? 1 : 0,
  )
  let next = 0
  let firstPut = 0
  let firstTake = 0
  while (placed.size < passages.length) {
    while (placed.has(byPutTo[firstPut])) firstPut++
    while (placed.has(byTakeTo[firstTake])) firstTake++
    while (next < byPutFrom.length && byPutFrom[next].putFrom <= byPutTo[firstPut].putTo)
      ready.push(byPutFrom[next++])
    const passage = ready.pop()
    // Unreachable: any cycle in the order of elements implies a cycle of two, which `findFifoViolation` has ruled out.
    if (!passage || passage.takeFrom > byTakeTo[firstTake].takeTo)
      throw new Error('the elements of a queue without bad patterns have no order')
    placed.add(passage)
  }
  return [...placed]
}

/**
 * Checks linearizability of a stack. The worst case is O(n²), for deep stacks (after Abdulla and others: *Efficient linearizability monitoring*, PLDI 2025,
 * and Lee and Mathur: *Efficient decrease-and-conquer linearizability monitoring*, 2025).
 *
 * An element that can be pushed and popped at the same moment does not affect the others. The history is split at every moment at which the
 * stack can be empty. Within a period in which it cannot be empty, one element must be at the bottom all the time. If an element can be, it
 * is chosen, and the elements above it form a smaller problem of the same kind. If none can be, there is no legal order.
 */
function decideLastInFirstOut({ passages, empty }: CollectionHistory, budget: number): Decision {
  const whole = findNonEmptyPeriods(passages)
  const free = findEmptyTimes(empty, whole)
  if ('conflict' in free) return createViolation(free.conflict, free.reason)
  const effects: LinearizationPoint[] = []
  /** The work stack. An item is a period in which the stack is never empty, or the pop of its bottom elements. */
  const work: (NonEmptyPeriod | { readonly pop: readonly ElementLifetime[]; readonly at: number })[] = [
    ...whole,
  ].reverse()
  let looked = 0
  for (let item = work.pop(); item; item = work.pop()) {
    if ('pop' in item) {
      for (const { take } of [...item.pop].reverse())
        if (take) effects.push({ at: item.at, phase: REMOVE_PHASE, rank: effects.length, operation: take })
      continue
    }
    const { from, to } = item
    looked += item.passages.length
    // Checking one element counts as a sixteenth of a step of the general search.
    if (looked >>> 4 > budget) return { verdict: 'unknown', steps: looked >>> 4, order: () => [] }
    const bottom = item.passages.filter(({ putFrom, takeTo }) => putFrom <= from && takeTo >= to)
    if (bottom.length === 0) return { ...createViolation(listOperations(item.passages)), steps: looked >>> 4 }
    for (const { put } of bottom)
      effects.push({ at: from, phase: INSERT_PHASE, rank: effects.length, operation: put })
    work.push({ pop: bottom, at: to })
    const above = new Set(bottom)
    work.push(...findNonEmptyPeriods(item.passages.filter((passage) => !above.has(passage))).reverse())
  }
  return {
    verdict: 'ok',
    steps: looked >>> 4,
    order: () =>
      sortByEffectTime([
        ...effects,
        ...linearizeOverlappingPushPops(passages),
        ...linearizeEmptyRemovals(free.moments),
      ]),
  }
}

/** Returns linearization points for the elements whose push and pop overlap in time. Both take effect at the same instant. */
function linearizeOverlappingPushPops(passages: readonly ElementLifetime[]): LinearizationPoint[] {
  return passages.flatMap((passage, i) =>
    passage.putTo < passage.takeFrom
      ? []
      : listOperations([passage]).map((operation, end) => ({
          at: passage.takeFrom,
          phase: INSERT_THEN_REMOVE_PHASE,
          rank: 2 * i + end,
          operation,
        })),
  )
}

function linearizeEmptyRemovals(moments: ReadonlyMap<Operation, number>): LinearizationPoint[] {
  return [...moments].map(([operation, at]) => ({ at, phase: INSERT_THEN_REMOVE_PHASE, rank: -1, operation }))
}

/**
 * Checks linearizability of a collection that gives out its smallest element, or any element, in O(n log n) (after Lee and Mathur: *Efficient
 * decrease-and-conquer linearizability monitoring*, 2025).
 *
 * An element can be removed only if no smaller one is in the collection, and larger elements do not affect smaller ones. Therefore,
 * beginning with the smallest element, each is inserted as late and removed as early as possible. While it is stored, no larger element
 * can be removed, and no operation can find the collection empty. For a bag, only the second restriction applies.
 */
function decideBagOrPriorityQueue({ passages, empty }: CollectionHistory, smallest: boolean): Decision {
  const moments = new EmptyTimeIndex(passages, empty)
  const effects: LinearizationPoint[] = []
  const add = (at: number, phase: number, operation: Operation): void => {
    effects.push({ at, phase, rank: effects.length, operation })
  }
  const ascending = smallest
    ? [...passages].sort((a, b) => (a.element as number) - (b.element as number))
    : passages
  for (const [i, passage] of ascending.entries()) {
    const { put, take, putTo, takeFrom, takeTo } = passage
    const out = smallest ? moments.firstFree(takeFrom) : takeFrom
    if (out > takeTo) return createViolation(listOperationsUpTo(takeTo, ascending.slice(0, i + 1)))
    const into = Math.min(putTo, out)
    moments.close(into, out)
    add(into, into < out ? INSERT_PHASE : INSERT_THEN_REMOVE_PHASE, put)
    if (take) add(out, into < out ? REMOVE_PHASE : INSERT_THEN_REMOVE_PHASE, take)
  }
  for (const operation of empty) {
    const at = moments.firstFree(operation.invoked)
    if (at > operation.completed!)
      return createViolation([operation, ...listOperationsUpTo(operation.completed!, ascending)])
    add(at, INSERT_THEN_REMOVE_PHASE, operation)
  }
  return { verdict: 'ok', steps: 0, order: () => sortByEffectTime(effects) }
}

/** Returns the insertions and removals of all elements whose insertion was invoked by `moment`. */
function listOperationsUpTo(moment: number, passages: readonly ElementLifetime[]): Operation[] {
  return listOperations(passages.filter(({ putFrom }) => putFrom <= moment))
}

/** Finds the next time at which the collection can be empty, given the intervals in which the elements handled so far are stored. */
class EmptyTimeIndex {
  private readonly at: Float64Array
  private readonly index = new Map<number, number>()
  /** Union-find links: for each time, an equal or later one that is closer to the next unblocked time. */
  private readonly onward: Int32Array

  constructor(passages: readonly ElementLifetime[], empty: readonly Operation[]) {
    const times = new Set([Infinity])
    for (const { putTo, takeFrom } of passages) times.add(putTo).add(takeFrom)
    for (const { invoked } of empty) times.add(invoked)
    this.at = Float64Array.from(times).sort()
    this.at.forEach((time, i) => this.index.set(time, i))
    this.onward = Int32Array.from(this.at.keys())
  }

  firstFree(time: number): number {
    return this.at[this.find(this.index.get(time)!)]
  }

  /** Marks the collection as non-empty at all times strictly between `from` and `to`. */
  close(from: number, to: number): void {
    const end = this.index.get(to)!
    for (let i = this.find(this.index.get(from)! + 1); i < end; i = this.find(i)) this.onward[i] = i + 1
  }

  private find(i: number): number {
    const { onward } = this
    while (onward[i] !== i) {
      onward[i] = onward[onward[i]]
      i = onward[i]
    }
    return i
  }
}
