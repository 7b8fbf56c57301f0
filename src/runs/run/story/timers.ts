import type { SimNode } from '../../../engine/kernel/sim-node.js'
import { toMillis } from '../../../engine/kernel/time.js'
import type { World } from '../../../engine/kernel/world.js'
import { QueuedKind } from '../../../engine/kernel/scheduler.js'
import type { SimTimer } from '../../scenario/sim.js'

/** Matches the names of timers that a program has set itself, as opposed to those of its simulated machine. */
const PROGRAM_TIMER_PATTERN = /of (?!0 ms)/

/** Returns whether the user's code has set a timer. Sleeps and call timeouts have no name. */
export const isUserTimer = (node: SimNode, name = ''): boolean =>
  !node.env?.host || PROGRAM_TIMER_PATTERN.test(name)

/** Returns the pending timers, sleeps and call timeouts of some nodes or of all, the earliest first. */
export function listTimers({ scheduler, timers, nodes }: World, ids?: readonly string[]): SimTimer[] {
  const listOf = (node: SimNode): { node: string; name: string; time: number; sequence: number }[] => {
    const named = [...node.timers.values()]
      .filter(({ armed, name }) => armed && isUserTimer(node, name))
      .map(({ name, deadline, sequence }) => ({ node: node.id, name, time: deadline, sequence }))
    if (!isUserTimer(node)) return named
    const wakes = [
      ...node.parked.map((event) => ({ ...event, time: scheduler.now, sequence: -1 })),
      ...scheduler.waiting.filter((one) => one.node === node.index && one.incarnation === node.incarnation),
    ].flatMap(({ kind, payload, time, sequence }) => {
      if (kind !== QueuedKind.wake) return []
      const call = timers.callOfWake!.get(payload as object)
      // The timeout of a call stays in the queue after the reply has arrived.
      if (call !== undefined && !node.env!.calls.has(call)) return []
      return { node: node.id, name: call === undefined ? 'env.sleep' : 'env.call', time, sequence }
    })
    return [...named, ...wakes]
  }
  return nodes
    .filter(({ up, id }) => up && ids?.includes(id) !== false)
    .flatMap(listOf)
    .sort((a, b) => a.time - b.time || a.sequence - b.sequence)
    .map(({ node, name, time }) => ({ node, name, at: toMillis(Math.max(time, scheduler.now)) }))
}
