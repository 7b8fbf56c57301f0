import { UNNAMED_PROCESS } from '../../history/operation.js'
import { PROCESS_EDGE, REALTIME_EDGE, type DependencyGraph } from './dependency-graph.js'
import { type ConsistencyLevel, type Dependency, isAtLeastLevel } from './anomaly.js'
import type { Transaction } from './transaction.js'

/**
 * Adds process-order and real-time edges: a transaction precedes the next one of its process, and all that were invoked after it
 * returned. To avoid an edge for each pair, real-time edges pass through a chain of helper vertices, one for each completion.
 */
export function addTimeOrder(graph: DependencyGraph, transactions: readonly Transaction[]): void {
  const last = new Map<string | number, number>()
  const committed = transactions.filter(({ status }) => status !== 'aborted')
  // Histories are nearly always sorted by invocation, so this sort is cheap.
  committed.sort((a, b) => a.operation.invoked - b.operation.invoked || a.operation.id - b.operation.id)
  for (const { index, operation, status } of committed) {
    const previous = last.get(operation.process)
    if (previous !== undefined) graph.add(previous, index, PROCESS_EDGE, -1)
    // A transaction with unknown outcome may commit after its process has moved on, so it gets no edge to the process's next one.
    if (status === 'committed' && operation.process !== UNNAMED_PROCESS) last.set(operation.process, index)
  }

  const returned = committed.filter(({ status }) => status === 'committed')
  const completed = Float64Array.from(transactions, ({ operation }) => operation.completed ?? Infinity)
  returned.sort((a, b) => completed[a.index] - completed[b.index])
  let r = 0
  let barrier = -1
  for (const { index, operation } of committed) {
    for (; r < returned.length && completed[returned[r].index] < operation.invoked; r++) {
      const next = graph.auxiliary()
      if (barrier !== -1) graph.add(barrier, next, REALTIME_EDGE, -1)
      graph.add(returned[r].index, next, REALTIME_EDGE, -1)
      barrier = next
    }
    if (barrier !== -1) graph.add(barrier, index, REALTIME_EDGE, -1)
  }
}

/** Returns the edge mask of the orders that an isolation level respects: process order, real-time order too, or neither. */
export function getTimeOrderMask(level: ConsistencyLevel): number {
  if (isAtLeastLevel(level, 'strong-snapshot-isolation')) return PROCESS_EDGE | REALTIME_EDGE
  return isAtLeastLevel(level, 'strong-session-snapshot-isolation') ? PROCESS_EDGE : 0
}

/** Returns whether transaction `from` precedes `to` in process order or in real time; undefined if neither. `mask` selects which to test. */
export function findTimeOrder(
  from: Transaction,
  to: Transaction,
  mask: number,
): 'process' | 'realtime' | undefined {
  if (from.status !== 'committed' || from === to) return undefined
  const a = from.operation
  const b = to.operation
  const first = a.invoked < b.invoked || (a.invoked === b.invoked && a.id < b.id)
  if ((mask & PROCESS_EDGE) !== 0 && a.process === b.process && a.process !== UNNAMED_PROCESS && first)
    return 'process'
  return (mask & REALTIME_EDGE) !== 0 && (a.completed ?? Infinity) < b.invoked ? 'realtime' : undefined
}

/** Creates a process-order or real-time dependency between two transactions. */
export function createTimeDependency(
  kind: Dependency['kind'],
  from: Transaction,
  to: Transaction,
): Dependency {
  const { process, completed } = from.operation
  const reason =
    kind === 'process'
      ? `process ${process} ran it first`
      : `it returned at ${completed}, and the other was invoked later, at ${to.operation.invoked}`
  return { kind, from, to, reason }
}
