import type { Operation } from '../../../checks/history/index.js'
import type { Plan } from '../../run/index.js'

/**
 * Returns the client that ran an operation: `c1` for the process `c1.2`. A client gets such a suffix after an operation with unknown
 * outcome.
 */
export const getClientName = (operation: Partial<Operation> | null): string =>
  String(operation?.process).split('.')[0]

/** Returns the time at which each planned operation began, ms; Infinity if it never did. */
export function getStartTimes({ operations, storyEnd = 0 }: Plan, history: readonly Operation[]): number[] {
  const times = new Map<string, number[]>(operations.map(({ client }) => [client, []]))
  for (const operation of history.toReversed())
    if (operation.invoked >= storyEnd) times.get(getClientName(operation))?.push(operation.invoked)
  return operations.map(({ client }) => times.get(client)!.pop() ?? Infinity)
}
