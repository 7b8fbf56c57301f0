import type { Violation } from '../../checks/check/index.js'
import type { Operation } from '../../checks/history/index.js'
import type { Plan } from '../../runs/run/index.js'

/** Returns the client node of a process id in a history. After an operation with unknown outcome, client c1 continues as c1.1, c1.2 and so on. */
export function getClientNode(process: string | number): string {
  return String(process).split('.')[0]
}

/** Returns the operations that a violation cites in its details. If the details are an array, only the first element is used. */
export function findCitedOperations(
  history: readonly Operation[],
  violation: Violation | undefined,
): readonly Operation[] {
  const [details] = [violation?.details].flat()
  const { core, operations = core } = (details ?? {}) as { operations?: unknown; core?: unknown }
  const list = Array.isArray(operations) ? (operations as readonly (number | { id?: unknown } | null)[]) : []
  const ids = new Set(list.map((operation) => (typeof operation === 'number' ? operation : operation?.id)))
  return ids.size === 0 ? [] : history.filter(({ id }) => ids.has(id))
}

/** Returns the operations that clients started in addition to their plan, to test whether the system has recovered. */
export function findRecoveryProbes(history: readonly Operation[], plan: Plan): Set<Operation> {
  const left = new Map<string, number>()
  for (const { client } of plan.operations) left.set(client, (left.get(client) ?? 0) + 1)
  const probes = new Set<Operation>()
  for (const operation of history) {
    if (operation.invoked < (plan.storyEnd ?? 0)) continue
    const client = getClientNode(operation.process)
    const planned = left.get(client) ?? 0
    if (planned === 0) probes.add(operation)
    else left.set(client, planned - 1)
  }
  return probes
}
