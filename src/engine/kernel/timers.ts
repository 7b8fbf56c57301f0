import { hashString } from './hash.js'
import { NONE } from './observer.js'
import { QueuedKind, type Scheduler } from './scheduler.js'
import type { SimNode, NodeTimer, WakeCallback } from './sim-node.js'
import type { Micros } from './time.js'
import type { Turn } from './turn.js'

/** Events that depend on the clock of a node: named timers, sleeps, and timeouts of calls. */
export class TimerScheduler {
  /** Called when a process begins to wait. */
  onSet: ((node: SimNode, delay: Micros) => void) | undefined
  /** Collects the names of all timers that are set, if a story (scripted test) needs them. */
  names: Set<string> | undefined
  /** The time at which all faults end; Infinity while a story (scripted test) is running. */
  faultsEnd: Micros = Infinity

  constructor(
    private readonly turn: Turn,
    private readonly scheduler: Scheduler,
  ) {}

  set(node: SimNode, name: string, delay: Micros): void {
    const { scheduler } = this
    if (node.env?.host?.$labelOfTimer?.(name) === undefined) {
      this.onSet?.(node, delay)
      this.turn.onTimer?.(name, delay)
    }
    const deadline = scheduler.now + node.elapsed + delay
    const sequence = scheduler.nextSequence()
    const { cause } = this.turn
    let timer = node.timers.get(name)
    if (timer === undefined) {
      const { incarnation } = node
      const hash = hashString(name)
      timer = { name, hash, incarnation, cause, armed: true, deadline, sequence, queued: Infinity }
      node.timers.set(name, timer)
      this.names?.add(name)
    }
    timer.cause = cause
    timer.armed = true
    timer.deadline = deadline
    timer.sequence = sequence
    // The event of a postponed timer stays in the queue. When it is due, it is moved to the new deadline in one step.
    if (deadline < timer.queued) this.queue(node, timer)
  }

  /** Lets a timer expire now, before all other events. */
  expire(node: SimNode, timer: NodeTimer): void {
    timer.deadline = this.scheduler.now
    timer.sequence = this.scheduler.nextUrgent()
    this.queue(node, timer)
  }

  /** Puts the event of a timer at its deadline, with the sequence number from when it was set. */
  queue(node: SimNode, timer: NodeTimer): void {
    const { deadline, sequence, cause } = timer
    timer.queued = deadline
    this.scheduler.push(
      deadline,
      sequence,
      QueuedKind.timer,
      node.index,
      NONE,
      node.incarnation,
      cause,
      timer,
    )
  }

  wakeAfter(node: SimNode, delay: Micros, action: WakeCallback): void {
    const { scheduler, turn } = this
    this.onSet?.(node, delay)
    turn.unsettled = true
    const at = scheduler.now + node.elapsed + delay
    scheduler.add(at, QueuedKind.wake, node.index, NONE, node.incarnation, turn.cause, action)
  }
}
