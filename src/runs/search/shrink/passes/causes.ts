import type { Violation } from '../../../../checks/check/index.js'
import type { Operation } from '../../../../checks/history/index.js'
import { harmOf } from '../../../../engine/faults/fault.js'
import type { Trace, TraceEvent } from '../../../../engine/trace/index.js'
import type { Plan } from '../../../run/index.js'
import type { Attempts } from '../attempts.js'
import { type Reduction, seenAt } from '../reduction.js'

/** The number of faults and operations up to which removing them one by one is about as fast. */
const FEW = 6
/** The largest share of the plan that an attempt may keep. Other passes remove a smaller part as fast, and other seeds may need it. */
const MOST_KEPT = 0.25

/**
 * Removes in one attempt all that has not contributed to the violation: operations and faults of nodes that no chain of messages connects with it,
 * and faults that have met no message. A missing message can be a cause too. So a second attempt keeps the faults of all nodes.
 */
export async function onlyCauses(reduction: Reduction, attempts: Attempts): Promise<void> {
  const { plan, current, violation, shownAt = Infinity } = reduction
  const before = [...plan.faults, ...plan.operations].filter(({ at }) => at <= shownAt).length
  if (before <= FEW || reduction.isOver) return
  const { result, untouched } = await attempts.observed(current)
  const lastCauses = lastCausesOf(result.trace!, violation)
  const reaches = (node: string, at: number): boolean => at <= (lastCauses.get(node) ?? -1)
  const begins = beginsOf(plan, result.history)
  const operations = plan.operations.filter(({ client }, i) => reaches(client, begins[i]))
  const effective = plan.faults.filter(
    (fault, i) => fault.at <= shownAt && !(untouched[i] && harmOf(fault) !== undefined && !('node' in fault)),
  )
  const near = effective.filter((fault) => !('node' in fault) || reaches(fault.node, fault.at))
  const smaller = [near, effective]
    .map((faults) => ({ faults: reduction.whole(faults), operations }))
    .filter(({ faults }) => faults.length + operations.length <= MOST_KEPT * before)
  await reduction.takeFirst(smaller)
}

/** Returns the time at which each planned operation began, ms; Infinity if it never did. */
function beginsOf({ operations, storyEnd = 0 }: Plan, history: readonly Operation[]): number[] {
  const times = new Map<string, number[]>(operations.map(({ client }) => [client, []]))
  for (const { process, invoked } of history.toReversed())
    if (invoked >= storyEnd) times.get(String(process).split('.')[0])?.push(invoked)
  return operations.map(({ client }) => times.get(client)!.pop() ?? Infinity)
}

/** Returns for each node the time of its last event that happened before a violation in Lamport's sense, ms. */
function lastCausesOf(trace: Trace, violation: Violation): Map<string, number> {
  const end = seenAt(violation) ?? Infinity
  const shownOn = nodesOf(violation)
  const lastCauses = new Map<string, number>()
  const sendings = new Set<number | undefined>()
  const isCause = ({ id, node, at }: TraceEvent): boolean =>
    lastCauses.has(node!) || sendings.has(id) || (at <= end && (shownOn?.has(node!) ?? true))
  for (let id = trace.length - 1; id >= 0; id--) {
    const event = trace.get(id)
    if (event.node === undefined || !isCause(event)) continue
    if (!lastCauses.has(event.node)) lastCauses.set(event.node, event.at)
    // The loss of a message is an event of its receiver, and may matter as much as its arrival.
    if (event.kind === 'deliver' || event.kind === 'drop') sendings.add(event.cause)
  }
  return lastCauses
}

/** Returns the nodes on which a violation has shown: its own, or the clients of its operations. Undefined stands for all. */
function nodesOf({ node, details }: Violation): ReadonlySet<string> | undefined {
  if (node !== undefined) return new Set([node])
  const { core } = (details ?? {}) as { readonly core?: unknown }
  if (!Array.isArray(core)) return undefined
  return new Set(core.map((operation: Partial<Operation> | null) => String(operation?.process).split('.')[0]))
}
