/** Moves the timers of a node when a fault changes its speed. No timer may fire before its duration has passed on the node's clock. */
import { QueuedKind, type QueuedEvent, type Scheduler } from './scheduler.js'
import type { SimNode } from './sim-node.js'
import type { Micros } from './time.js'
import type { WorldServices } from './world-services.js'

/** How long a node may stay busy with its current event after a slowdown fault has ended. If more time remains, the event is cut short. */
const MAX_SLOW_EVENT_OVERRUN: Micros = 1_000_000

const STEPS_PER_CLOCK_READING = 40

type Parts = Pick<WorldServices, 'timers' | 'legacy'> & { readonly scheduler: Scheduler }

/**
 * Returns the time that the current handler of a node has reached.
 *
 * @param commits - whether the process sees this time, so that its event must not end earlier
 */
export function readTime(
  world: Pick<WorldServices, 'now' | 'turn'>,
  node: SimNode,
  commits: boolean,
): Micros {
  world.turn.envSteps += STEPS_PER_CLOCK_READING
  if (node.elapsed === 0) return world.now
  const time = predictTime(node, world.now)
  if (commits && !world.turn.watched) node.clockReadAt = time
  return time
}

/** Allows for the planned end of a node's slowdown, which may cut its event short. */
function predictTime(node: SimNode, now: Micros): Micros {
  const time = now + node.elapsed
  if (node.elapsed <= MAX_SLOW_EVENT_OVERRUN || node.slowdownEnds.length === 0) return time
  const end = Math.max(now, ...node.slowdownEnds)
  return time - end > MAX_SLOW_EVENT_OVERRUN ? Math.max(end, node.clockReadAt) : time
}

/**
 * Ends the current event of a node whose slowdown has ended, if it would take more than another second. It ends now, or at the last time
 * that it has read from its clock. The timers that it would have set later start then.
 *
 * @returns whether the event was cut short
 */
export function shortenEvent(parts: Parts, node: SimNode): boolean {
  const { now } = parts.scheduler
  if (node.busyUntil - now <= MAX_SLOW_EVENT_OVERRUN) return false
  const end = Math.min(Math.max(now, node.clockReadAt), node.busyUntil)
  const starts = node.lateStarts?.event === node.busyWith ? node.lateStarts.times : undefined
  moveEvents(parts, node, end, (deadline, wait) => {
    const start = starts?.get(wait) ?? end
    // A timer fires at least 1 µs after the end of the event that set it.
    return start > end ? end + Math.max(1, deadline - start) : deadline
  })
  for (const [wait, start] of starts ?? []) starts!.set(wait, Math.min(start, end))
  return true
}

/** Calls `change`, which changes the rate of a node's clock. Each running timer then fires when that clock shows its original deadline. */
export function changeClockRate<T>(parts: Parts, node: SimNode, change: () => T): T {
  if (parts.legacy.has('timers-keep-rate')) return change()
  const convert = node.clock.prepareRateChange()
  const result = change()
  node.clock.roundsUp = true
  node.clockReadAt = convert(node.clockReadAt)
  const starts = node.lateStarts?.times
  for (const [wait, start] of starts ?? []) starts!.set(wait, convert(start))
  moveEvents(parts, node, Math.max(node.busyUntil, node.clockReadAt), convert)
  return result
}

/** Moves the end of a node's current event, and the deadlines of its timers, sleeps and call timeouts. */
function moveEvents(
  { scheduler, timers }: Parts,
  node: SimNode,
  busyUntil: Micros,
  moveDeadline: (deadline: Micros, wait: unknown) => Micros,
): void {
  const hasNewEnd = busyUntil !== node.busyUntil
  scheduler.reschedule(({ kind, time, node: index, incarnation, payload }: QueuedEvent) => {
    if (index !== node.index || incarnation !== node.incarnation) return time
    if (kind === QueuedKind.wake) return moveDeadline(time, payload)
    if (!hasNewEnd) return time
    if (kind === QueuedKind.departure) return Math.min(time, busyUntil)
    return kind === QueuedKind.handled || kind === QueuedKind.goOn ? busyUntil : time
  })
  for (const timer of node.timers.values()) {
    if (!timer.armed || timer.deadline <= scheduler.now) continue
    timer.deadline = moveDeadline(timer.deadline, timer)
    if (timer.deadline < timer.queued) timers.queue(node, timer)
  }
  node.busyUntil = busyUntil
}
