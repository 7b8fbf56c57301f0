import type { NodeId } from 'seedbed'

/** The number of known updates of each node (C. Fidge, 1988; F. Mattern, 1989). A missing node counts as 0. @internal */
export type VectorClock = Readonly<Record<NodeId, number>>

/** Returns the clock after one more update of this node. @internal */
export function tick(clock: VectorClock, node: NodeId): VectorClock {
  return { ...clock, [node]: (clock[node] ?? 0) + 1 }
}

/** Returns the knowledge of both clocks: the greater number for each node. @internal */
export function joined(a: VectorClock, b: VectorClock): VectorClock {
  const both = { ...a }
  for (const [node, count] of Object.entries(b)) both[node] = Math.max(count, both[node] ?? 0)
  return both
}

/** Returns whether a clock includes all updates of another. @internal */
export function includes(clock: VectorClock, other: VectorClock): boolean {
  return Object.entries(other).every(([node, count]) => (clock[node] ?? 0) >= count)
}

/**
 * Returns whether the event at `a` may have influenced the event at `b`. If neither happened before the other, they are
 * concurrent.
 *
 * @example
 * ```ts
 * import { happenedBefore } from './vector-clock.js'
 * happenedBefore({ n1: 1 }, { n1: 1, n2: 1 }) // => true
 * happenedBefore({ n1: 1 }, { n2: 1 }) // => false
 * ```
 * @internal
 */
export function happenedBefore(a: VectorClock, b: VectorClock): boolean {
  return includes(b, a) && !includes(a, b)
}
