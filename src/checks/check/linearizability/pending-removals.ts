import type { Operation } from '../../history/operation.js'
import { formatHistoryValue } from '../values.js'
import type { Decision } from './result.js'
import {
  listOperations,
  type ElementLifetime,
  type CollectionHistory,
  findNonEmptyPeriods,
  createViolation,
} from './element-lifetimes.js'

/** An element that left the collection although no removal returned it. It was gone at time `by`, as `shownBy` proves. */
interface MissingElement {
  readonly passage: ElementLifetime
  readonly by: number
  readonly shownBy: ElementLifetime | Operation
}

/** A removal that returned "empty", and the linearization point chosen for it. */
interface EmptyRemovalPoint {
  readonly at: number
  readonly operation: Operation
}

/**
 * Assigns each element that must have been removed without a response to a removal with unknown outcome, in O(n log n).
 *
 * An element must have been removed if a later one was removed from a queue, or if the collection was found empty. A removal with unknown
 * outcome may take effect at any moment after its invocation. Therefore the one invoked first gets the element with the earliest deadline,
 * and so on. If this fails for an element, there are too few removals for the elements with deadlines up to then. An operation that found
 * the collection empty is placed as early as possible, when the fewest elements had been inserted.
 *
 * @param inOrder whether elements are removed in the order of their insertion
 * @returns the collection with these removals in their places, or a violation
 */
export function assignPendingRemovals(
  gathered: CollectionHistory,
  inOrder: boolean,
): CollectionHistory | Decision {
  const { passages, empty, unanswered } = gathered
  if (unanswered.length === 0) return gathered
  const removals = [...unanswered].sort((a, b) => a.invoked - b.invoked)
  const seen = passages.filter(({ take }) => take)
  const unseen = passages.filter(({ take }) => !take).sort((a, b) => a.putTo - b.putTo)
  const taken = new Map<ElementLifetime, Operation>()
  const take = (missing: readonly MissingElement[]): Decision | undefined => {
    for (const [i, { passage, by }] of missing.entries()) {
      const removal = removals[i] as Operation | undefined
      if (!removal || removal.invoked > by) return reportTooFewRemovals(gathered, missing.slice(0, i + 1))
      taken.set(passage, removal)
    }
    return undefined
  }
  const ordered = inOrder ? seen : []
  // Checks the FIFO order first, so that a FIFO violation is reported in preference to a wrong "empty" response.
  const overtaking = take(findMissingElements(unseen, ordered, []))
  if (overtaking) return overtaking
  const moments = findEmptyRemovalPoints(empty, seen, unseen, removals)
  if ('verdict' in moments) return moments
  const violation = take(findMissingElements(unseen, ordered, moments))
  if (violation) return violation
  const placed = passages.map((passage) => {
    const take = taken.get(passage)
    if (!take) return passage
    return { ...passage, take, takeFrom: Math.max(take.invoked, passage.putFrom), takeTo: Infinity }
  })
  return { passages: placed, empty, unanswered: [] }
}

/** Returns the elements that removals with unknown outcome must have taken, sorted by deadline. */
function findMissingElements(
  unseen: readonly ElementLifetime[],
  ordered: readonly ElementLifetime[],
  moments: readonly EmptyRemovalPoint[],
): MissingElement[] {
  const byPut = [...ordered].sort((a, b) => a.putFrom - b.putFrom)
  // Suffix minimum: for each index, the element at or after it that was removed first.
  const firstOut = [...byPut]
  for (let i = byPut.length - 2; i >= 0; i--)
    if (firstOut[i + 1].takeTo <= firstOut[i].takeTo) firstOut[i] = firstOut[i + 1]
  const missing = unseen.flatMap((passage): MissingElement[] => {
    const { putTo } = passage
    const after = firstOut[countLeadingMatches(byPut, ({ putFrom }) => putFrom <= putTo)] as
      | ElementLifetime
      | undefined
    const found = moments[countLeadingMatches(moments, ({ at }) => at <= putTo)] as
      | EmptyRemovalPoint
      | undefined
    if (after && !(found && found.at < after.takeTo)) return [{ passage, by: after.takeTo, shownBy: after }]
    return found ? [{ passage, by: found.at, shownBy: found.operation }] : []
  })
  return missing.sort((a, b) => a.by - b.by)
}

/** Returns, for each "empty" response, the earliest time at which the collection can have been empty. */
function findEmptyRemovalPoints(
  empty: readonly Operation[],
  seen: readonly ElementLifetime[],
  unseen: readonly ElementLifetime[],
  removals: readonly Operation[],
): EmptyRemovalPoint[] | Decision {
  const full = findNonEmptyPeriods(seen)
  const moments: EmptyRemovalPoint[] = []
  let at = -Infinity
  for (const operation of [...empty].sort((a, b) => a.invoked - b.invoked)) {
    if (at < operation.invoked) at = firstEmpty(operation.invoked)
    if (at > operation.completed!) return reportNeverEmpty(operation, [...seen, ...unseen], removals)
    moments.push({ at, operation })
  }
  return moments

  function firstEmpty(from: number): number {
    for (let moment = from; ;) {
      const stretch = full[countLeadingMatches(full, (one) => one.to <= moment)] as
        | (typeof full)[0]
        | undefined
      const left = countLeadingMatches(unseen, ({ putTo }) => putTo < moment)
      const next = Math.max(
        stretch && stretch.from < moment ? stretch.to : moment,
        left === 0 ? moment : (removals[left - 1]?.invoked ?? Infinity),
      )
      if (next <= moment || next === Infinity) return next
      moment = next
    }
  }
}

function reportNeverEmpty(
  operation: Operation,
  passages: readonly ElementLifetime[],
  removals: readonly Operation[],
): Decision {
  const until = operation.completed!
  const alreadyPut = passages.filter(({ putTo }) => putTo <= until)
  const possible = removals.filter(({ invoked }) => invoked <= until)
  const left = alreadyPut.filter(({ take, putTo }) => !take && putTo < operation.invoked)
  const reason =
    left.length > possible.length
      ? `a removal returned nothing, although ${formatElements(left)} had been inserted and not removed${describePendingRemovals(possible)}`
      : 'a removal returned nothing, although more elements had been inserted than can have been removed'
  return createViolation([operation, ...listOperations(alreadyPut), ...possible], reason)
}

/** Returns a violation: more elements have disappeared by some time than the removals with unknown outcome can explain. */
function reportTooFewRemovals(
  { passages, empty, unanswered }: CollectionHistory,
  missing: readonly MissingElement[],
): Decision {
  const { by, passage, shownBy } = missing.at(-1)!
  const possible = unanswered.filter(({ invoked }) => invoked <= by)
  const overtaking = missing.flatMap((one) => ('put' in one.shownBy ? [one.shownBy] : []))
  const reason =
    missing.length === 1 && 'put' in shownBy
      ? describeFifoViolation(passage, shownBy)
      : overtaking.length === missing.length
        ? `${formatElements(missing.map((one) => one.passage))} remained in the queue, although later elements were removed${describePendingRemovals(possible)}`
        : `a removal returned nothing, although ${formatElements(missing.map((one) => one.passage))} had been inserted and not removed${describePendingRemovals(possible)}`
  if (overtaking.length === missing.length)
    return createViolation(
      [...listOperations([...missing.map((one) => one.passage), ...overtaking]), ...possible],
      reason,
    )
  // The conflict needs all inserted elements, because they determine when the collection can have been empty.
  const alreadyPut = passages.filter(({ putFrom }) => putFrom <= by)
  const found = empty.filter(({ invoked }) => invoked <= by)
  return createViolation([...listOperations(alreadyPut), ...found, ...possible], reason)
}

function formatElements(passages: readonly ElementLifetime[]): string {
  const names = passages.map(({ element }) => formatHistoryValue(element))
  if (names.length > 5) return `${names.slice(0, 4).join(', ')} and ${names.length - 4} others`
  return names.length === 1 ? names[0] : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`
}

/** Returns the end of a violation message, which says how many missing elements the unanswered removals could account for. */
function describePendingRemovals({ length }: readonly Operation[]): string {
  return length === 0 ? '' : `, and removals with an unknown outcome can have taken only ${length} of them`
}

/** Describes an element that was inserted before another one, but not removed before it. */
export function describeFifoViolation(first: ElementLifetime, second: ElementLifetime): string {
  const a = formatHistoryValue(first.element)
  const b = formatHistoryValue(second.element)
  return first.take
    ? `${a} was inserted before ${b} but removed after it`
    : `${a} was inserted before ${b} but never removed, although ${b} was`
}

/** Returns how many items at the beginning satisfy a condition. The items must be sorted so that these come first. */
function countLeadingMatches<T>(items: readonly T[], isSuch: (item: T) => boolean): number {
  let low = 0
  let high = items.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (isSuch(items[middle])) low = middle + 1
    else high = middle
  }
  return low
}

/** Limits the depth of the recursion, so that it fits the call stack. */
const MAX_ASSIGNED_REMOVALS = 2_000

/**
 * Checks linearizability of a stack or priority queue with unanswered removals, by backtracking over which element each one took.
 * It first assumes that they took nothing. If that gives a violation, the only remedy is that one of them took an element involved in
 * the violation, so it tries each such element with each unanswered removal.
 *
 * @returns `undefined` if that takes more than `budget` steps
 */
export function searchPendingRemovals(
  gathered: CollectionHistory,
  budget: number,
  decide: (passages: CollectionHistory, budget: number) => Decision,
): Decision | undefined {
  const { passages, empty, unanswered } = gathered
  if (unanswered.length === 0) return decide(gathered, budget)
  const end = getTimeAfterHistory(gathered)
  let steps = 0
  // All levels of the recursion share these two, so that its memory does not grow with the square of the history.
  const placed = [...passages]
  const used = new Set<Operation>()
  const findSuspects = (): Decision | Int32Array => {
    const decision = decide({ passages: [...placed], empty, unanswered: [] }, budget)
    steps += decision.steps + 1 + (placed.length >>> 4)
    if (decision.verdict !== 'violation') return decision
    const conflict = new Set(decision.conflict)
    const suspects: number[] = []
    for (let i = 0; i < placed.length; i++)
      if (!placed[i].take && conflict.has(placed[i].put)) suspects.push(i)
    return Int32Array.from(suspects)
  }
  const attempt = (): Decision | 'violation' | undefined => {
    const suspects = findSuspects()
    if ('verdict' in suspects) return suspects
    for (const i of suspects) {
      const passage = placed[i]
      for (const take of unanswered) {
        if (used.has(take)) continue
        if (steps > budget || used.size === MAX_ASSIGNED_REMOVALS) return undefined
        placed[i] = assignRemoval(take, passage, end)
        used.add(take)
        const found = attempt()
        if (found !== 'violation') return found
        used.delete(take)
      }
      placed[i] = passage
    }
    return 'violation'
  }
  const decision = attempt()
  if (decision !== 'violation') return decision && { ...decision, steps }
  // Each removal may have failed for a different reason, so the violation contains all operations.
  return { ...createViolation([...listOperations(passages), ...empty, ...unanswered]), steps }
}

/** Returns a copy of an element's lifetime in which the unanswered removal `take` removed it, at some time up to `end`. */
function assignRemoval(take: Operation, passage: ElementLifetime, end: number): ElementLifetime {
  const { putFrom, putTo } = passage
  return {
    ...passage,
    take,
    putTo: Math.min(putTo, end),
    takeFrom: Math.max(take.invoked, putFrom),
    takeTo: end,
  }
}

/** Returns a finite time after all responses. Elements that are never removed have a later, infinite removal time. */
function getTimeAfterHistory({ passages, empty, unanswered }: CollectionHistory): number {
  let last = 0
  for (const { invoked, completed = invoked } of [...listOperations(passages), ...empty, ...unanswered])
    last = Math.max(last, completed)
  return last + 1
}
