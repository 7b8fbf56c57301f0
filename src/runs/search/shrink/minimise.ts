import { findFirstMatch, mapLazily, type LookaheadPredicate } from './lookahead.js'

/** An array after the removal of one chunk, and the index at which the chunk began. */
interface ChunkRemoval<T> {
  readonly start: number
  readonly rest: readonly T[]
}

/**
 * Removes items from a list as long as the condition `holds` remains true: first large pieces, then smaller ones, then single items, until
 * no single item can be removed. This is the algorithm ddmin (Zeller & Hildebrandt, Simplifying and Isolating Failure-Inducing Input, IEEE
 * TSE 2002) with removals only. Its other step tests single pieces alone, which rarely suffice if events depend on each other.
 *
 * @param items - a list that satisfies the condition
 * @param holds - returns whether a shorter list, in the same order, satisfies the condition
 * @param isWorthTrying - called before each finer pass with the number of pieces that could not be removed; returning false ends the work
 * @param whole - removes items from a shorter list that make no sense without the missing ones
 * @returns a list that satisfies the condition; no single item of it can be removed, unless `isWorthTrying` ended the work
 */
export async function minimise<T>(
  items: readonly T[],
  holds: LookaheadPredicate<readonly T[]>,
  isWorthTrying: (pieces: number) => boolean = () => true,
  whole: (kept: readonly T[]) => readonly T[] = (kept) => kept,
): Promise<readonly T[]> {
  const least = whole([])
  let kept = items
  let size = Math.ceil(kept.length / 2)
  // Removal starts at the end, because later items have the fewest consequences.
  function* removals(from: number): Iterable<ChunkRemoval<T>> {
    for (let end = from; end > 0; end -= size) {
      const start = Math.max(0, end - size)
      const rest = whole([...kept.slice(0, start), ...kept.slice(end)])
      if (rest.length > least.length && rest.length < kept.length) yield { start, rest }
    }
  }
  const isPossible: LookaheadPredicate<ChunkRemoval<T>> = ({ rest }, upcoming) =>
    holds(
      rest,
      mapLazily(upcoming, (next) => next.rest),
    )
  if (items.length === least.length || (await isPossible({ start: 0, rest: least }, removals(kept.length))))
    return least
  for (;;) {
    const before = kept.length
    let removal = await findFirstMatch(removals(before), isPossible)
    while (removal !== undefined) {
      kept = removal.rest
      removal = await findFirstMatch(removals(removal.start), isPossible)
    }
    if (size === 1 && kept.length === before) return kept
    if (!isWorthTrying(Math.ceil(kept.length / size))) return kept
    if (size > 1) size = Math.min(Math.ceil(size / 2), Math.ceil(kept.length / 2))
  }
}

/** The granularities to which times are rounded, ms. */
const ROUNDING_STEPS_MS = [10_000, 5_000, 1_000, 500, 100, 50, 10, 5, 1]

/** Yields round numbers near a time, the roundest first: 1000, 1500, 1200 and so on for 1234. Values may repeat. */
export function* listRounderTimes(time: number): Iterable<number> {
  for (const step of ROUNDING_STEPS_MS) {
    if (time % step === 0) return
    const below = Math.floor(time / step) * step
    const near = time - below < step / 2 ? [below, below + step] : [below + step, below]
    for (const rounder of near) if (rounder > 0 && Math.abs(rounder - time) <= time / 2) yield rounder
  }
}
