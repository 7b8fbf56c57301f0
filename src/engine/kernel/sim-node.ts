import type { DiskDevice } from './disk.js'
import type { NodeId } from './env.js'
import type { MachineResource, HostHooks } from './host-env.js'
import { type Micros, NodeClock } from './time.js'
import { NONE } from './observer.js'
import type { SettingsSource } from './settings.js'
import type { Process, ProcessFactory } from './process.js'

/** A named timer of one incarnation. `queued` is the time of its only event in the queue. */
export interface NodeTimer {
  readonly name: string
  readonly hash: number
  readonly incarnation: number
  /** The event that set the timer. */
  cause: number
  armed: boolean
  deadline: Micros
  sequence: number
  queued: Micros
}

/** An event that waits while its node is paused or busy. */
export interface ParkedEvent {
  readonly kind: number
  readonly peer: number
  readonly cause: number
  readonly payload: unknown
  /** A timer's sequence number when the event began to wait. If the number has changed since, the timer was reset. */
  readonly sequence: number
}

/** An operation of a client, with its number. */
export interface Invocation {
  readonly input: unknown
  readonly id: number
}

/** A command of an operator to a node. */
export interface OperatorCommand {
  readonly command: string
  readonly given: unknown
  /** The function of a custom fault. It handles the event instead of the process's `operate`. */
  readonly run?: (process: Process) => unknown
}

/**
 * Resumes code that has slept or waited for a reply. Returns whether any code was resumed: promises then have to settle before the next
 * event.
 */
export type WakeCallback = () => boolean

/** A countdown to a crash: `left` is the number of remaining sends, writes and flushes. */
export interface CrashCountdown {
  left: number
  readonly burnt: () => void
}

/** The environment of one incarnation, as the kernel uses it. */
export interface IncarnationEnv {
  /** The open calls, by number. */
  readonly calls: Map<number, OpenCall>
  send(to: NodeId, message: unknown): void
  /** Receives this node's events when its process hosts a program. */
  readonly host: HostHooks | null
}

/** Returns the response of a machine whose process is down. */
type DowntimeResponder = (message: unknown, from: NodeId) => unknown

interface ActiveMachineFault {
  readonly kind: string
  readonly value: unknown
  readonly felt: () => void
}

/** A simulated node: its state as the kernel keeps it. Processes never see it. @internal */
export class SimNode {
  process: Process | null = null
  env: IncarnationEnv | null = null
  /** The last environment, which stays available when the node has gone down. */
  lastEnv: IncarnationEnv | null = null
  /** The number of processes started on this node. Effects, timers and promises of earlier incarnations are ignored. */
  incarnation = 0
  up = false
  /** Whether the node may be paused, busy, or have waiting events. If false, these need not be checked. */
  hindered = false
  /** The active pauses. Each is called forevery event that has to wait. */
  pauses: (() => void)[] = []
  /** The most recent completed pause of the node's process. */
  lastPause: { readonly from: Micros; readonly until: Micros } | undefined
  /** The end of the current event on a slow disk or node. Until then the node handles no other event. */
  busyUntil: Micros = 0
  /** The trace id of the event that keeps the node busy. */
  busyWith = NONE
  /** Time that the current event has taken so far. Its later effects are delayed by this amount. */
  elapsed: Micros = 0
  /** The additional time for each event on a slow node. */
  slowness: Micros = 0
  fuses: CrashCountdown[] = []
  /** The incarnation that crashed in the middle of a handler, and the time until which its earlier messages still leave the node. */
  lastWords: { readonly incarnation: number; readonly until: Micros } | null = null
  /** The time and reason of the last stop: a fault, or the error that ended the process. */
  stopped: { readonly at: Micros; readonly why: string } | null = null
  /** The index of the receiver of this node's last message. */
  contacted = NONE
  /** Whether the last call of `invoke` has returned a value, or has returned although no other handler could end the operation. */
  ignoredResult = false
  /** Holds the stack of the first message that `invoke` sent. */
  firstRequest: Error | undefined
  /** The stacks of the last `send` to this node and its last `setTimer`, for errors about missing handlers. Requires `placesOfCalls`. */
  readonly callers: { receive?: Error; timeout?: Error } = {}
  /** The reason why the process stopped at its own request, if it did. */
  exitReason: string | null = null
  /** Returns the machine's responses while its process is down, if the process has exited and the machine is running. */
  whileDown: DowntimeResponder | null = null
  timers = new Map<string, NodeTimer>()
  /** The events that arrived while the node was paused or busy, in order. */
  parked: ParkedEvent[] = []
  /** Whether the queue already has an event for the handling of waiting events. */
  goingOn = false
  nextCall = 0
  /** The number of lost messages from and to this node, plus the number of times it went down. */
  troubles = 0
  /** The number of unsettled promises that its handlers returned. */
  waiting = 0
  readonly clock = new NodeClock()
  /** How often the node has moved to another address. */
  moves = 0
  /** The version of its program that a deployment has installed. */
  version: string | undefined
  /** Whether a deployment keeps the node down. */
  withdrawn = false
  /** The active faults that programs notice when they use the network. */
  private readonly conditions = new Set<ActiveMachineFault>()
  /** The node's second instance, if the plan has a `twins` fault for it. */
  twin: SimNode | null = null
  /** Resources of the host that this node's processes share. They are released at the end of the run. */
  readonly belongings = new Map<string, MachineResource>()

  constructor(
    readonly index: number,
    readonly id: NodeId,
    readonly role: string,
    readonly factory: ProcessFactory,
    readonly disk: DiskDevice,
    /** The name under which other nodes know it. The twin of a node has the same name as the node. */
    readonly name: NodeId = id,
  ) {}

  /**
   * Begins a fault that programs notice when they use the network. Returns a function that ends it.
   *
   * @param felt - called each time a program notices it
   */
  impose(kind: string, value: unknown, felt: () => void): () => void {
    const condition = { kind, value, felt }
    this.conditions.add(condition)
    return () => void this.conditions.delete(condition)
  }

  /** Returns the value of an active fault of this kind, and counts the fault as effective. */
  suffers(kind: string): unknown {
    const found = [...this.conditions].find((one) => one.kind === kind)
    found?.felt()
    return found?.value
  }

  /** Called when a promise that a handler of this incarnation returned has settled. */
  settled(incarnation: number): void {
    if (this.up && this.incarnation === incarnation) this.waiting--
  }
}

/** A call that waits for its reply. */
export class OpenCall<R = unknown> {
  resolve!: (value: R) => void
  private reject!: (error: Error) => void
  /** Holds the stack of the caller, if `placesOfCalls` is set. */
  caller?: Error
  /** Whether the network has copied the request. */
  isCopied = false
  readonly reply = new Promise<R>((resolve, reject) => {
    this.resolve = resolve
    this.reject = reject
  })

  /** Rejects the call. If no code waits for the reply, the error ends the node, as it does on a real machine. */
  fail(error: Error): void {
    const { stack } = this.caller ?? {}
    if (stack !== undefined)
      error.stack = `${error.name}: ${error.message}${stack.slice(stack.indexOf('\n'))}`
    this.reject(error)
  }
}

/** Receives the events of a world that checks and workloads need, at the time they happen. @internal */
export interface WorldListener {
  /** Called when an event at this node has ended, and the time it took has passed. The state of the node may have changed. */
  handled?(node: SimNode): void
  /** The settings that processes read. Default: all have their usual values. */
  readonly settings?: SettingsSource
  /** Called when a process has recorded a fact for checks. */
  noted?(node: SimNode, kind: string, data: unknown): void
  /** Called when a message has left its node; it may still be lost. Absent if no observer needs messages. */
  sent?: ((from: number, to: number, message: unknown) => void) | undefined
  /** Called before a node handles a message. Absent if no observer needs messages. */
  received?: ((from: number, to: number, message: unknown) => void) | undefined
  /** Called when a client reports how its operation ended. */
  completed?(node: SimNode, outcome: 'ok' | 'fail' | 'info', output: unknown): void
  /** Called when a node went down: it crashed, or its process stopped. */
  wentDown?(node: SimNode): void
  /**
   * Called for an uncaught error of a handler that is neither a crash nor a disk failure.
   *
   * @param who - the code that threw the error, if it was not the handler itself
   */
  uncaught?(node: SimNode, error: unknown, who?: string): void
  /** Called when a service method threw an error that its caller receives as a failure. */
  refused?(node: SimNode, error: unknown): void
  /** Called when a service lets a request wait. The request came with the event `arrival`. */
  queued?(arrival: number): void
  /** Called when a request stops waiting. It came with the event `arrival`, and was processed or rejected in the event `turn`. */
  unqueued?(arrival: number, turn: number, refused: boolean): void
  /** Called when a handler of this node did something nondeterministic. `node` is undefined if a story (scripted test) did it. */
  nondeterministic?(node: NodeId | undefined, sentence: string): void
}
