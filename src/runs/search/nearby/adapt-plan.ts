/** Adapts a stored plan to a scenario that now has more servers or a different workload. */
import type { Fault } from '../../../engine/faults/index.js'
import type { RandomStream } from '../../../engine/kernel/index.js'
import type { Plan, PlannedOperation } from '../../run/index.js'
import { collectPrimitives } from '../../run/trial-profile.js'
import { type ScenarioOptions, serverIds } from '../../scenario/index.js'
import { ExtraClients } from './extra-clients.js'

/**
 * Returns a function that randomly adapts a stored plan to the scenario's current servers and workload. It sometimes leaves the faults
 * or operations unchanged, because a mismatch may come from shrinking and not from a change of the scenario.
 *
 * @param samples - plans that the scenario draws now
 */
export function createPlanAdapter(
  stored: Plan,
  parts: ScenarioOptions,
  samples: readonly Plan[],
): (random: RandomStream) => Plan {
  // Add a server to stored partitions only if randomly generated partitions include it. The user may have left it out on purpose.
  const drawn = typeof parts.faults === 'function' ? samples.flatMap(({ faults }) => faults) : []
  const partitioned = new Set(
    drawn.flatMap((fault) => (fault.fault === 'partition' ? fault.groups.flat() : [])),
  )
  const servers = serverIds(parts).filter((id) => partitioned.has(id))
  const inputs = samples.flatMap(({ operations }) =>
    operations.slice(0, MAX_COMPARED_OPERATIONS).map(({ input }) => input),
  )
  const shapes = new Set(inputs.map(getRequestShape))
  const isOutdated = ({ input }: PlannedOperation): boolean => !shapes.has(getRequestShape(input))
  const hasOutdated = stored.operations.some(isOutdated)
  const crowd = new ExtraClients(parts, stored.crowd)
  const follow = (random: RandomStream): Plan => {
    const faults = random.chance(0.5)
      ? stored.faults.map((fault) => addServersToPartition(fault, servers, random))
      : stored.faults
    if (!hasOutdated || random.chance(0.25)) return { ...stored, faults }
    // Prefer `samples[0]`, which was generated from the same seed as the stored failure.
    const { operations } = random.chance(0.7) ? samples[0] : random.pick(samples)
    const renewed = stored.operations.map((one) =>
      crowd.has(one) && isOutdated(one) ? crowd.renewed(one) : one,
    )
    return { ...stored, faults, operations: regenerateInputs(renewed, operations, crowd) }
  }
  return (random) => (stored.crowd && random.chance(0.3) ? crowd.doubled(follow(random)) : follow(random))
}

/** The maximum number of newly generated operations per plan that are searched for requests like those of the stored failure. */
const MAX_COMPARED_OPERATIONS = 200

/** Puts each server that a partition does not name on one of its sides. */
function addServersToPartition(fault: Fault, servers: readonly string[], random: RandomStream): Fault {
  if (fault.fault !== 'partition') return fault
  const groups = fault.groups.map((group) => [...group])
  for (const id of servers) if (!groups.some((group) => group.includes(id))) random.pick(groups).push(id)
  return { ...fault, groups }
}

/** Returns the fields and words of a request, without its numbers. */
const getRequestShape = (input: unknown): string =>
  typeof input === 'object' && input !== null
    ? `{${Object.entries(input)
        .map(([key, value]) => `${key}:${getRequestShape(value)}`)
        .sort()
        .join()}}`
    : String(input).replace(/\d+/g, '0')

const getOperationValues = ({ id, input }: PlannedOperation): unknown[] => [
  `operation ${id}`,
  ...collectPrimitives(input),
]

export function countSharedValues(one: PlannedOperation, other: PlannedOperation): number {
  const values = getOperationValues(other)
  return getOperationValues(one).filter((value) => values.includes(value)).length
}

/**
 * Replaces each operation's input by the most similar generated input of its client. All inputs come from one plan and keep their order, so unique values stay unique.
 *
 * @param crowd - the extra clients, whose operations keep their inputs and get ids above the generated ones
 */
export function regenerateInputs(
  operations: readonly PlannedOperation[],
  drawn: readonly PlannedOperation[],
  crowd?: ExtraClients,
): PlannedOperation[] {
  const used = new Map<string, number>()
  let lastId = drawn.reduce((most, { id }) => Math.max(most, id), 0)
  return operations.flatMap((operation, i) => {
    if (crowd?.has(operation)) return { ...operation, id: ++lastId }
    const { client } = operation
    const own = drawn.filter((one) => one.client === client)
    const later = operations.slice(i + 1).filter((one) => one.client === client).length
    const from = used.get(client) ?? 0
    const choices = own.slice(from, Math.max(from + 1, own.length - later)).slice(0, MAX_COMPARED_OPERATIONS)
    if (choices.length === 0) return []
    const shared = choices.map((one) => countSharedValues(one, operation))
    const best = shared.reduce((most, count, n) => (count > shared[most] ? n : most), 0)
    used.set(client, from + best + 1)
    return { ...choices[best], at: operation.at }
  })
}
