/** A client begins its operations in the order of the list, even if a later one has an earlier time. So sorting a plan by time alone could exchange two requests. */
import type { PlannedOperation } from '../../run/index.js'

/**
 * Sorts operations by time without reordering those of one client. If a client's operations are listed with the times 50 and 20, the
 * second gets the time 50, because it has to wait for the first anyway.
 */
export function sortOperationsByTime(operations: readonly PlannedOperation[]): PlannedOperation[] {
  return makeClientTimesMonotonic(operations).sort((a, b) => a.at - b.at)
}

/** Counts the operations that are scheduled earlier than a preceding operation of the same client. */
export function countOutOfOrder(operations: readonly PlannedOperation[]): number {
  return makeClientTimesMonotonic(operations).filter((one, i) => one !== operations[i]).length
}

function makeClientTimesMonotonic(operations: readonly PlannedOperation[]): PlannedOperation[] {
  const latest = new Map<string, number>()
  return operations.map((operation) => {
    const at = Math.max(operation.at, latest.get(operation.client) ?? 0)
    latest.set(operation.client, at)
    return at === operation.at ? operation : { ...operation, at }
  })
}
