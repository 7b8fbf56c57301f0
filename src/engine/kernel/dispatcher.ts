import type { EventRunner } from './event-runner.js'
import { NONE } from './observer.js'
import type { Lifecycle } from './lifecycle.js'
import type { NodeRegistry } from './node-registry.js'
import { QueuedKind, type Scheduler } from './scheduler.js'
import type {
  Invocation,
  OperatorCommand,
  ParkedEvent,
  SimNode,
  NodeTimer,
  WakeCallback,
  WorldListener,
} from './sim-node.js'
import type { TimerScheduler } from './timers.js'
import type { DelayedSend, MessageRouter } from './message-router.js'
import type { Turn } from './turn.js'

/** The components of the simulation that the dispatcher passes events to. */
export interface DispatcherParts {
  readonly turn: Turn
  readonly scheduler: Scheduler
  readonly roster: NodeRegistry
  readonly traffic: MessageRouter
  readonly timers: TimerScheduler
  readonly lifecycle: Lifecycle
  readonly handling: EventRunner
  readonly listener: WorldListener
  /** Called when an event has joined the backlog of a paused or busy node. Throws if the backlog exceeds its size limit. */
  parked(node: SimNode): void
}

/** Routes each event from the scheduler's queue to its handler, by kind: message delivery, timer, client operation and so on. */
export class Dispatcher {
  constructor(private readonly parts: DispatcherParts) {}

  dispatch(payload: unknown): void {
    const { scheduler } = this.parts
    switch (scheduler.kind) {
      case QueuedKind.delivery:
        return this.delivery(payload)
      case QueuedKind.goOn:
        return this.resumeWaiting()
      case QueuedKind.timer:
        return this.timer(payload as NodeTimer)
      case QueuedKind.action:
        return this.action(payload as () => void)
      case QueuedKind.departure:
        return this.departure(payload as DelayedSend)
      case QueuedKind.wake:
        return this.wake(payload as WakeCallback)
      case QueuedKind.invocation:
        return this.invocation(payload as Invocation)
      case QueuedKind.handled:
        return this.handled()
      case QueuedKind.command:
        return this.command(payload as OperatorCommand)
    }
  }

  /** Handles the arrival of a message. This is by far the most frequent event, so the event loop calls it directly, bypassing `dispatch`. */
  delivery(payload: unknown): void {
    const { scheduler, roster, traffic, handling } = this.parts
    if (traffic.intercept?.(scheduler.popped)) return
    const { node: to, peer: from, cause } = scheduler
    const node = roster.nodes[to]
    if (node.orphans !== null && this.deliverToOrphans(node, from, cause, payload)) return
    if (!node.up || !traffic.transport.admits(from, to)) this.undeliverable(node, from, cause, payload)
    else if (!this.mustWait(node, payload)) handling.deliverMessage(node, from, cause, payload)
  }

  /** Passes a message to the sockets of an ended process, if it belongs to one. No process receives it, so the trace shows it as dropped. */
  private deliverToOrphans(node: SimNode, from: number, cause: number, message: unknown): boolean {
    const { turn, traffic } = this.parts
    const sockets = node.orphans!.find((one) => one.sockets.owns(message))?.sockets
    if (sockets === undefined || !traffic.transport.admits(from, node.index)) return false
    traffic.drop(from, node.index, cause, node.up ? 'the receiver has restarted' : 'the receiver is down')
    turn.cause = cause
    sockets.receive(message)
    turn.cause = NONE
    return true
  }

  private undeliverable(node: SimNode, from: number, cause: number, payload: unknown): void {
    const { traffic } = this.parts
    const { transport } = traffic
    traffic.drop(from, node.index, cause, node.up ? transport.reason : 'the receiver is down')
    if (node.whileDown !== null && transport.admits(from, node.index))
      this.answerFor(node, from, cause, payload)
  }

  /** Responds on behalf of a node whose process is down while its machine is up, as an operating system refuses a connection. */
  private answerFor(node: SimNode, from: number, cause: number, message: unknown): void {
    const { turn, traffic, roster } = this.parts
    const answer = node.whileDown!(message, roster.nodes[from].name)
    if (answer === undefined) return
    turn.cause = cause
    traffic.transmit(node.index, from, answer, turn.sealOwn(answer))
    turn.cause = NONE
  }

  private timer(timer: NodeTimer): void {
    const { scheduler, roster, timers, handling } = this.parts
    const node = roster.nodes[scheduler.node]
    const { time } = scheduler.popped
    if (time !== timer.queued) return
    timer.queued = Infinity
    if (!timer.armed || timer.incarnation !== node.incarnation || !node.up) return
    if (timer.deadline > time) return timers.queue(node, timer)
    if (!this.mustWait(node, timer)) handling.fire(node, timer)
  }

  private action(action: () => void): void {
    const { scheduler, turn } = this.parts
    turn.cause = scheduler.cause
    action()
    turn.cause = NONE
  }

  private departure({ message, hash }: DelayedSend): void {
    const { scheduler, roster, turn, traffic } = this.parts
    const { node: from, peer: to, incarnation, cause } = scheduler
    const node = roster.nodes[from]
    const alive =
      (node.up && node.incarnation === incarnation) ||
      node.orphans?.some((one) => one.sendsFor === incarnation)
    if (!alive && !(node.lastWords?.incarnation === incarnation && scheduler.now <= node.lastWords.until))
      return
    turn.cause = cause
    traffic.transmit(from, to, message, hash)
    turn.cause = NONE
  }

  private wake(action: WakeCallback): void {
    const { scheduler, roster, handling } = this.parts
    const node = roster.nodes[scheduler.node]
    if (node.incarnation !== scheduler.incarnation || !node.up || this.mustWait(node, action)) return
    handling.awaken(node, scheduler.cause, action)
  }

  private invocation(invocation: Invocation): void {
    const { scheduler, roster, handling } = this.parts
    const node = roster.nodes[scheduler.node]
    if (node.incarnation !== scheduler.incarnation || !node.up || this.mustWait(node, invocation)) return
    handling.invoke(node, scheduler.cause, invocation)
  }

  private command(command: OperatorCommand): void {
    const { scheduler, roster, handling } = this.parts
    const node = roster.nodes[scheduler.node]
    if (node.up && !this.mustWait(node, command)) handling.operate(node, scheduler.cause, command)
  }

  /**
   * Adds an event to its node's FIFO backlog if the node is paused or busy, and returns true in that case. A message in the backlog has already
   * arrived, so network faults no longer affect it.
   */
  private mustWait(node: SimNode, payload: unknown): boolean {
    return node.hindered && this.waits(node, payload)
  }

  private waits(node: SimNode, payload: unknown): boolean {
    node.hindered =
      node.busyUntil > this.parts.scheduler.now || node.parked.length > 0 || node.pauses.length > 0
    if (!node.hindered) return false
    const { scheduler, handling } = this.parts
    const { kind, peer, cause } = scheduler
    const isDone = node.pauses.length > 0 && handling.handleWhilePaused(node, kind, peer, cause, payload)
    return isDone || this.park(node, payload)
  }

  private park(node: SimNode, payload: unknown): true {
    const { parts } = this
    const { kind, peer, cause } = parts.scheduler
    const sequence = kind === QueuedKind.timer ? (payload as NodeTimer).sequence : NONE
    node.parked.push({ kind, peer, cause, payload, sequence })
    parts.parked(node)
    for (const waits of node.pauses) waits()
    parts.lifecycle.goOnLater(node)
    return true
  }

  /** Handles the oldest event in the backlog of a node that was paused or busy. The next one is scheduled when this one has ended. */
  private resumeWaiting(): void {
    const { scheduler, roster } = this.parts
    const node = roster.nodes[scheduler.node]
    if (node.incarnation !== scheduler.incarnation || !node.up) return
    node.goingOn = false
    if (node.pauses.length > 0) return
    for (let event = node.parked.shift(); event !== undefined; event = node.parked.shift()) {
      if (this.handleParked(node, event)) return
    }
  }

  /** Handles an event from the backlog of a node that was paused or busy. Returns false for a timer that was cancelled or reset meanwhile. */
  private handleParked(node: SimNode, { kind, peer, cause, payload, sequence }: ParkedEvent): boolean {
    const { scheduler, handling } = this.parts
    switch (kind) {
      case QueuedKind.delivery:
        handling.deliverMessage(node, peer, cause, payload)
        return true
      case QueuedKind.wake:
        handling.awaken(node, cause, payload as WakeCallback)
        return true
      case QueuedKind.invocation:
        handling.invoke(node, cause, payload as Invocation)
        return true
      case QueuedKind.command:
        handling.operate(node, cause, payload as OperatorCommand)
        return true
      default: {
        const timer = payload as NodeTimer
        if (!timer.armed || timer.sequence !== sequence || timer.deadline > scheduler.now) return false
        handling.fire(node, timer)
        return true
      }
    }
  }

  private handled(): void {
    const { scheduler, roster, listener } = this.parts
    const node = roster.nodes[scheduler.node]
    if (node.incarnation === scheduler.incarnation && node.up) listener.handled?.(node)
  }
}
