import type { Operation } from '../../history/operation.js'
import type { CollectionView } from '../model.js'
import { formatHistoryValue, sameValue, mentionFailedWrite } from '../values.js'
import type { Decision } from './result.js'

/**
 * An element's insertion and removal, and the periods in which they can take effect. An element is inserted before it is removed, so each
 * operation limits the period of the other.
 */
export interface ElementLifetime {
  readonly element: unknown
  readonly put: Operation
  /** The removal, such as a dequeue, that returned the element; absent if there is none. */
  readonly take?: Operation
  readonly putFrom: number
  readonly putTo: number
  /** The earliest time at which the element's removal can take effect; Infinity if it is never removed. */
  readonly takeFrom: number
  readonly takeTo: number
}

/** A history of a collection in which each element is put at most once. */
export interface CollectionHistory {
  /** Elements that were certainly inserted. */
  readonly passages: readonly ElementLifetime[]
  /** Removals that found the collection empty. */
  readonly empty: readonly Operation[]
  /** Removals with unknown outcome. Each may have taken an element that no other operation returned. */
  readonly unanswered: readonly Operation[]
}

/**
 * Pairs insertions with removals.
 *
 * @returns a violation if an element was removed twice, or without having been inserted; `undefined` if elements are not unique or are
 * objects, or if a removal completed without a response
 */
export function collectLifetimes(
  operations: readonly Operation[],
  view: CollectionView,
): CollectionHistory | Decision | undefined {
  const puts = new Map<unknown, Operation>()
  const takes: Operation[] = []
  const empty: Operation[] = []
  const unanswered: Operation[] = []
  for (const operation of operations as readonly Operation<unknown, unknown>[]) {
    const { input, output, outcome, invoked, completed } = operation
    if (outcome === 'fail') continue
    if (outcome === 'ok' && completed! < invoked) return undefined
    const kind = view.kind(input)
    if (kind === 'put') {
      const element = view.element(input)
      if (!isPrimitiveElement(element, view) || puts.has(element)) return undefined
      puts.set(element, operation)
    } else if (kind !== 'take') return undefined
    else if (outcome !== 'ok') unanswered.push(operation)
    else if (output === undefined) return undefined
    else if (output === null) empty.push(operation)
    else takes.push(operation)
  }
  const taken = new Map<unknown, Operation>()
  for (const take of takes) {
    const put = puts.get(take.output)
    const other = taken.get(take.output)
    const name = formatHistoryValue(take.output)
    if (!put) {
      const failed = operations.find(
        ({ input }) => view.kind(input) === 'put' && sameValue(view.element(input), take.output),
      )
      return createViolation(
        [take],
        `${name} was removed without ever being inserted${mentionFailedWrite(failed)}`,
      )
    }
    if (other)
      return createViolation([put, other, take], `${name} was removed twice after a single insertion`)
    if (take.completed! < put.invoked)
      return createViolation([put, take], `${name} was removed before its insertion began`)
    taken.set(take.output, take)
  }
  const passages: ElementLifetime[] = []
  for (const [element, put] of puts) {
    const take = taken.get(element)
    // An element whose insertion has an unknown outcome, and that no operation returned, is treated as never inserted.
    if (take || put.outcome === 'ok') passages.push(createLifetime(element, put, take))
  }
  return { passages, empty, unanswered }
}

function createLifetime(element: unknown, put: Operation, take: Operation | undefined): ElementLifetime {
  const returned = put.outcome === 'ok' ? put.completed! : Infinity
  return {
    element,
    put,
    ...(take && { take }),
    putFrom: put.invoked,
    putTo: take ? Math.min(returned, take.completed!) : returned,
    takeFrom: take ? Math.max(take.invoked, put.invoked) : Infinity,
    takeTo: take ? take.completed! : Infinity,
  }
}

/** Returns whether an element suits the fast queue algorithms: it is comparable with `===`, and is not `null`, which means "empty". */
function isPrimitiveElement(element: unknown, { order }: CollectionView): boolean {
  if (order === 'smallest') return typeof element === 'number' && !Number.isNaN(element)
  return element !== undefined && element !== null && typeof element !== 'object'
}

/** Returns the verdict "not linearizable", with the operations in `conflict` as the evidence. */
export function createViolation(conflict: Iterable<Operation>, reason?: string): Decision {
  return {
    verdict: 'violation',
    steps: 0,
    order: () => [],
    conflict: [...new Set(conflict)].sort((a, b) => a.id - b.id),
    ...(reason !== undefined && { reason }),
  }
}

/** Returns the insertions and removals of the given elements. */
export function listOperations(passages: readonly ElementLifetime[]): Operation[] {
  return passages.flatMap(({ put, take }) => (take ? [put, take] : [put]))
}

/** An open time interval during which the collection is never empty. */
export interface NonEmptyPeriod {
  readonly from: number
  to: number
  readonly passages: ElementLifetime[]
}

/**
 * Returns the periods in which the collection cannot be empty, in order. An element is certainly in the collection between the latest
 * moment of its insertion and the earliest moment of its removal, both excluded. Periods that only touch are not joined, because the
 * collection may be empty at that moment.
 */
export function findNonEmptyPeriods(passages: readonly ElementLifetime[]): NonEmptyPeriod[] {
  const found: NonEmptyPeriod[] = []
  const stays = passages.filter(({ putTo, takeFrom }) => putTo < takeFrom).sort((a, b) => a.putTo - b.putTo)
  for (const passage of stays) {
    const last = found.at(-1)
    if (last && passage.putTo < last.to) {
      last.to = Math.max(last.to, passage.takeFrom)
      last.passages.push(passage)
    } else found.push({ from: passage.putTo, to: passage.takeFrom, passages: [passage] })
  }
  return found
}

/**
 * For each removal that returned "empty", finds a time during the call at which the collection can have been empty. If one has no such
 * time, returns the conflicting operations instead.
 */
export function findEmptyTimes(
  empty: readonly Operation[],
  full: readonly NonEmptyPeriod[],
): { moments: Map<Operation, number> } | { conflict: Operation[]; reason: string } {
  const moments = new Map<Operation, number>()
  let s = -1
  for (const operation of [...empty].sort((a, b) => a.invoked - b.invoked)) {
    const { invoked, completed } = operation
    while (s + 1 < full.length && full[s + 1].from < invoked) s++
    const moment = s === -1 ? invoked : Math.max(invoked, full[s].to)
    if (moment > completed!) {
      const during = full[s].passages.filter(
        ({ putTo, takeFrom }) => putTo <= completed! && takeFrom >= invoked,
      )
      const present = during.find(({ putTo, takeFrom }) => putTo < invoked && takeFrom > completed!)
      const what = present ? formatHistoryValue(present.element) : 'always something'
      return {
        conflict: [operation, ...listOperations(present ? [present] : during)],
        reason: `a removal returned nothing, although ${what} was present`,
      }
    }
    moments.set(operation, moment)
  }
  return { moments }
}

/** The moment at which an operation takes effect. Effects at the same moment are ordered by `phase`, then by `rank`. */
export interface LinearizationPoint {
  readonly at: number
  readonly phase: number
  readonly rank: number
  readonly operation: Operation
}

/**
 * Tie-breakers for operations that take effect at the same instant. Removals of stored elements come first, then elements that are
 * inserted and removed at once, then insertions of elements that stay.
 */
export const REMOVE_PHASE = 0
export const INSERT_THEN_REMOVE_PHASE = 1
export const INSERT_PHASE = 2

/** Returns the operations sorted by their linearization points. */
export function sortByEffectTime(effects: readonly LinearizationPoint[]): Operation[] {
  return [...effects]
    .sort((a, b) => a.at - b.at || a.phase - b.phase || a.rank - b.rank)
    .map(({ operation }) => operation)
}
