import { getErrorMessage } from './error-message.js'
import { isCallMessage, type CallHandler } from './calls.js'
import { CRASH_SIGNAL, type HostHooks } from './host-env.js'
import { DiskError } from './disk.js'
import type { NodeId } from './env.js'
import { NondeterminismError, outsideHandlers, type WorldGuard } from './guard/index.js'
import type { Lifecycle } from './lifecycle.js'
import { LimitError } from './limits.js'
import { canIgnoreMessages, isRpcOnlyNode, MissingHandlerError } from './missing-handler.js'
import { EventKind, NONE } from './observer.js'
import type { ClientProcess, Process } from './process.js'
import type { NodeRegistry } from './node-registry.js'
import { QueuedKind, type Scheduler } from './scheduler.js'
import { copyIfHasBytes } from './seal.js'
import type {
  Invocation,
  OperatorCommand,
  SimNode,
  NodeTimer,
  WakeCallback,
  WorldListener,
} from './sim-node.js'
import type { Turn } from './turn.js'

/** The components of the simulation that `EventRunner` uses. */
export interface EventRunnerParts {
  readonly turn: Turn
  readonly scheduler: Scheduler
  readonly roster: NodeRegistry
  readonly calls: CallHandler
  readonly lifecycle: Lifecycle
  readonly listener: WorldListener
  readonly guard: WorldGuard
}

/** The command by which a process is asked to end. */
export const SIGTERM_COMMAND: OperatorCommand = Object.freeze({ command: 'SIGTERM', given: undefined })

/** Runs a process's handler for one event, catches its errors, and waits for the promise that it returns. */
export class EventRunner {
  /** Called when a timer has expired. `name` is undefined for a sleep or a call timeout. */
  onTimer: ((node: SimNode, name?: string) => void) | undefined

  constructor(private readonly parts: EventRunnerParts) {}

  /** Handles an incoming message. */
  deliverMessage(node: SimNode, from: number, cause: number, sent: unknown): void {
    const payload = copyIfHasBytes(sent)
    const { turn, listener, roster, scheduler } = this.parts
    const sender = roster.nodes[from]
    if (sender.role === 'client') node.askedAt = scheduler.now
    // The server that a client has asked may let another one respond.
    else if (node.role === 'client' && node.contacted !== NONE)
      roster.nodes[node.contacted].respondedAt = scheduler.now
    // Pass the send event's id (`cause`) as the hash too, so that the run's digest depends on the order in which messages arrive.
    turn.begin(EventKind.deliver, node.index, from, cause, cause, payload)
    this.begin(node)
    if (listener.received !== undefined) this.notifyReceived(from, node, payload)
    try {
      const result = this.receiveOrServe(node, sender.name, payload)
      if (result !== undefined) this.watchPromise(node, result)
    } catch (error) {
      this.caught(node, error)
    }
    this.leave(node)
  }

  /**
   * Tells the listener about a received message. It is a separate method so that `deliverMessage` allocates no closure context per message.
   */
  private notifyReceived(from: number, node: SimNode, payload: unknown): void {
    outsideHandlers(() => this.parts.listener.received!(from, node.index, payload))
  }

  private receiveOrServe(node: SimNode, from: NodeId, payload: unknown): unknown {
    const { calls } = this.parts
    if (calls.hasCalls && isCallMessage(payload)) return calls.receive(node, from, payload)
    const process = node.process!
    if (process.receive !== undefined) return process.receive(payload, from)
    if (canIgnoreMessages(process, node.role) || isRpcOnlyNode(process, this.parts.roster.nodes))
      return undefined
    throw MissingHandlerError.ofMessage(node, from)
  }

  /** Handles a timer that has expired. */
  fire(node: SimNode, timer: NodeTimer): void {
    const { turn } = this.parts
    timer.armed = false
    node.expiredTimers++
    node.expiredAt = this.parts.scheduler.now
    if (timer.group !== undefined) timer.group.hasFired = true
    turn.begin(
      EventKind.timeout,
      node.index,
      NONE,
      timer.cause,
      timer.hash,
      node.env?.host?.labelOfTimer?.(timer.name) ?? timer.name,
    )
    this.onTimer?.(node, timer.name)
    const process = this.begin(node)
    try {
      if (process.timeout === undefined) throw MissingHandlerError.ofTimer(node, timer.name)
      this.watch(node, process.timeout(timer.name))
    } catch (error) {
      this.caught(node, error)
    }
    this.leave(node)
  }

  /** Resumes async code whose `env.sleep` has ended, or whose `env.call` has timed out. */
  awaken(node: SimNode, cause: number, action: WakeCallback): void {
    const { turn } = this.parts
    turn.begin(EventKind.wake, node.index, NONE, cause, 0, null)
    this.begin(node)
    if (!action()) {
      turn.onStaleWake?.()
      return this.end(node)
    }
    turn.unsettled = true
    turn.progress++
    node.expiredTimers++
    node.expiredAt = this.parts.scheduler.now
    this.onTimer?.(node)
  }

  /** Starts an operation of a client. */
  invoke(node: SimNode, cause: number, { input, id }: Invocation): void {
    const { turn } = this.parts
    turn.begin(EventKind.invoke, node.index, NONE, cause, turn.sealOwn(input), input)
    const process = this.begin(node) as ClientProcess
    try {
      if (typeof process.invoke !== 'function') throw MissingHandlerError.ofOperation(node)
      node.ignoredResult = false
      const result: unknown = process.invoke(copyIfHasBytes(input), id)
      const returned = (value: unknown): void => {
        node.ignoredResult = value !== undefined || (process.receive ?? process.timeout) === undefined
      }
      // A client that runs a Node.js program completes its operation after `invoke` has returned, so the return value is not inspected.
      if (node.lastEnv?.host) this.watch(node, result)
      else if (!this.watchPromise(node, result, returned)) returned(result)
    } catch (error) {
      this.caught(node, error)
    }
    this.leave(node)
  }

  /** Delivers an admin command or SIGTERM to a node's process, or runs a custom fault's callback on it. */
  operate(node: SimNode, cause: number, asked: OperatorCommand): void {
    const { turn } = this.parts
    const { run, ...command } = asked
    turn.begin(EventKind.operate, node.index, NONE, cause, turn.sealOwn(command), command)
    const process = this.begin(node)
    try {
      if (run !== undefined) this.watch(node, run(process))
      else if (asked === SIGTERM_COMMAND) this.watch(node, process.sigterm?.())
      else this.watch(node, process.operate?.(command.command, command.given))
    } catch (error) {
      this.caught(node, error)
    }
    this.leave(node)
  }

  /** Lets the simulated operating system handle an event while the process is paused. Returns false if the event has to wait for the process. */
  handleWhilePaused(node: SimNode, kind: number, peer: number, cause: number, payload: unknown): boolean {
    const { turn, roster } = this.parts
    const host = node.lastEnv?.host
    if (host?.whilePaused === undefined) return false
    if (kind === QueuedKind.delivery) {
      const message = copyIfHasBytes(payload)
      const act = host.whilePaused({ message, from: roster.nodes[peer].name })
      if (act === undefined) return false
      turn.begin(EventKind.deliver, node.index, peer, cause, cause, message)
      this.actInBackground(node, act)
      return true
    }
    if (kind !== QueuedKind.timer) return false
    const timer = payload as NodeTimer
    const act = host.whilePaused({ timer: timer.name })
    if (act === undefined) return false
    timer.armed = false
    turn.begin(EventKind.timeout, node.index, NONE, timer.cause, timer.hash, timer.name)
    this.actInBackground(node, act)
    return true
  }

  /** Runs work of a node's simulated operating system, such as acknowledging TCP data, without calling a handler of its process. */
  actInBackground(node: SimNode, act: () => void): void {
    const { turn } = this.parts
    turn.node = node
    turn.onActing?.(node)
    turn.steps.begin()
    try {
      act()
    } catch (error) {
      this.caught(node, error)
    }
    turn.end()
  }

  /** Creates and starts the process of a node that has just come up. */
  startProcess(node: SimNode, create: () => unknown): void {
    this.begin(node)
    try {
      this.watch(node, create())
    } catch (error) {
      this.caught(node, error)
    }
    this.leave(node)
  }

  /** Ends an event whose promises have settled. */
  settle(): void {
    const { turn } = this.parts
    turn.unsettled = false
    if (turn.node !== null) this.end(turn.node)
  }

  /**
   * Handles an error of a handler. Errors thrown after a crash are ignored, because the crash may have interrupted any code.
   *
   * @param who - the code that threw the error, if it was not a handler. It is a field of the error's id
   */
  caught(node: SimNode, error: unknown, who?: string): void {
    const { turn, lifecycle, listener } = this.parts
    if (!node.up || error === CRASH_SIGNAL || error instanceof LimitError) return
    if (error instanceof DiskError) return lifecycle.exitOnDiskError(node, error)
    const isReported = error instanceof NondeterminismError || error === turn.reported
    if (!isReported) listener.uncaught?.(node, error, who)
    lifecycle.exit(node, getErrorMessage(error))
  }

  private begin(node: SimNode): Process {
    const { turn } = this.parts
    turn.node = node
    turn.onActing?.(node)
    turn.steps.begin()
    node.elapsed = node.slowness
    return node.process!
  }

  /** Ends the event, unless promises have to settle first: this handler may have resolved a promise that an earlier handler awaits. */
  private leave(node: SimNode): void {
    const { turn, guard } = this.parts
    if (node.waiting > 0 || guard.settlesEach) turn.unsettled = true
    if (!turn.unsettled) this.end(node)
  }

  private end(node: SimNode): void {
    const { turn, lifecycle, listener } = this.parts
    const host = node.lastEnv?.host
    if (host?.atRest !== undefined) this.rest(node, host)
    const { cause } = turn
    turn.end()
    if (node.elapsed > 0) return this.endLater(node, cause)
    if (node.hindered) lifecycle.goOnLater(node)
    listener.handled?.(node)
  }

  /** Notifies the adapter that runs a node's Node.js program that the current event has ended. */
  private rest(node: SimNode, host: HostHooks): void {
    try {
      host.atRest!()
    } catch (error) {
      this.caught(node, error)
    }
  }

  /**
   * Keeps a slow node busy for the virtual time that its handler took. Checks are notified only when that time is over, because a crash before
   * then means that the event never completed.
   */
  private endLater(node: SimNode, event: number): void {
    const { scheduler, lifecycle } = this.parts
    node.hindered = true
    node.busyWith = event
    node.busyUntil = scheduler.now + node.elapsed
    node.elapsed = 0
    scheduler.add(node.busyUntil, QueuedKind.handled, node.index, NONE, node.incarnation, NONE, null)
    lifecycle.goOnLater(node)
  }

  private watch(node: SimNode, result: unknown): void {
    if (result !== undefined) this.watchPromise(node, result)
  }

  /** Tracks a promise that a handler has returned. Returns false if the return value is not a promise. */
  private watchPromise(node: SimNode, result: unknown, fulfilled?: (value: unknown) => void): boolean {
    if (typeof (result as Promise<unknown> | null)?.then !== 'function') return false
    const { turn, guard } = this.parts
    turn.unsettled = true
    guard.handlerWaits()
    const { incarnation } = node
    node.waiting++
    ;(result as Promise<unknown>).then(
      (value) => {
        node.settled(incarnation)
        fulfilled?.(value)
      },
      (error: unknown) => {
        node.settled(incarnation)
        if (node.incarnation === incarnation) this.caught(node, error)
      },
    )
    return true
  }
}
