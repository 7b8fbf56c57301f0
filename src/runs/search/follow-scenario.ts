/** Adapts a stored plan to a scenario that has got further servers or another workload. */
import type { Fault } from '../../engine/faults/index.js'
import { isObject } from '../../engine/input/index.js'
import { type RandomStream, RandomStreams } from '../../engine/kernel/index.js'
import type { Plan, PlannedOperation } from '../run/index.js'
import { type ScenarioOptions, serverIds } from '../scenario/index.js'

/**
 * Returns a function that adapts the plan in another way for each attempt. Some attempts keep a part as it is, because shrinking may have given it that form.
 *
 * @param samples - plans that the scenario draws now
 */
export function follower(
  stored: Plan,
  parts: ScenarioOptions,
  samples: readonly Plan[],
): (attempt: number) => Plan {
  // Written faults leave out a node on purpose, and a nemesis may spare one.
  const drawn = typeof parts.faults === 'function' ? samples.flatMap(({ faults }) => faults) : []
  const partitioned = new Set(
    drawn.flatMap((fault) => (fault.fault === 'partition' ? fault.groups.flat() : [])),
  )
  const servers = serverIds(parts).filter((id) => partitioned.has(id))
  const shapes = new Set(samples.flatMap(({ operations }) => operations.map(shapeOf)))
  const isOutdated = stored.operations.some((operation) => !shapes.has(shapeOf(operation)))
  return (attempt) => {
    const random = new RandomStreams(attempt).get('follow')
    const faults = random.chance(0.5)
      ? stored.faults.map((fault) => joined(fault, servers, random))
      : stored.faults
    const isRedrawn = isOutdated && random.chance(0.75)
    return {
      ...stored,
      faults,
      operations: isRedrawn ? redrawn(stored.operations, random.pick(samples).operations) : stored.operations,
    }
  }
}

/** Puts each server that a partition does not name on one of its sides. */
function joined(fault: Fault, servers: readonly string[], random: RandomStream): Fault {
  if (fault.fault !== 'partition') return fault
  const groups = fault.groups.map((group) => [...group])
  for (const id of servers) if (!groups.some((group) => group.includes(id))) random.pick(groups).push(id)
  return { ...fault, groups }
}

const shapeOf = ({ input }: PlannedOperation): string =>
  isObject(input) ? Object.keys(input).sort().join() : typeof input

const valuesOf = ({ input }: PlannedOperation): unknown[] =>
  isObject(input) ? Object.values(input) : [input]

/** Gives each operation the drawn input of its client that shares most of its values. All come from one plan and keep their order, so unique values stay unique. */
function redrawn(
  operations: readonly PlannedOperation[],
  drawn: readonly PlannedOperation[],
): PlannedOperation[] {
  const used = new Map<string, number>()
  return operations.flatMap((operation, i) => {
    const { client } = operation
    const own = drawn.filter((one) => one.client === client)
    const later = operations.slice(i + 1).filter((one) => one.client === client).length
    const from = used.get(client) ?? 0
    const choices = own.slice(from, Math.max(from + 1, own.length - later))
    if (choices.length === 0) return []
    const shared = choices.map(
      (one) => valuesOf(one).filter((value) => valuesOf(operation).includes(value)).length,
    )
    const best = shared.reduce((most, count, n) => (count > shared[most] ? n : most), 0)
    used.set(client, from + best + 1)
    return { ...operation, input: choices[best].input }
  })
}
