import { WriteSplitter } from './splits.js'
import { setActiveTurn } from './active-turn.js'
import { RunBudget } from './budget.js'
import { CallHandler, setStackTraceLimit } from './calls.js'
import type { DiskDevice } from './disk.js'
import { Dispatcher } from './dispatcher.js'
import type { NodeId } from './env.js'
import {
  drainInterruptedTicks,
  createGuard,
  ConsoleSilencer,
  type Watch,
  type WorldGuard,
} from './guard/index.js'
import { EventRunner, SIGTERM_COMMAND } from './event-runner.js'
import { CRASH_SIGNAL } from './host-env.js'
import { Lifecycle } from './lifecycle.js'
import type { Limits } from './limits.js'
import { repeatInMacrotasks, type BatchHooks } from './macrotask.js'
import { NONE, type EventKind, type Observer } from './observer.js'
import { createProcess, assertProcess, type ProcessFactory } from './process.js'
import type { RandomStreams } from './random.js'
import { NodeRegistry } from './node-registry.js'
import { QueuedKind, type Scheduler } from './scheduler.js'
import { SimEnv } from './sim-env.js'
import type { WorldServices } from './world-services.js'
import type { OperatorCommand, SimNode, WorldListener } from './sim-node.js'
import { toMicros, type Micros } from './time.js'
import type { NodeDefaults } from './host-env.js'
import { SoftwareVersions } from './software.js'
import { MAX_STEPS, StepLimit } from './steps.js'
import { TimerScheduler } from './timers.js'
import { MessageRouter } from './message-router.js'
import type { Transport } from './transport.js'
import { Turn } from './turn.js'

/** The date at which programs see a run begin by default. Certificates and tokens are plausible on this date. */
export const DEFAULT_START_DATE = '2030-01-01'

const skipSealing = (): number => 0

/** The parts and options of a world. @internal */
export interface WorldOptions {
  readonly streams: RandomStreams
  readonly transport: Transport
  readonly observer: Observer
  readonly listener?: WorldListener
  readonly limits?: Partial<Limits>
  /**
   * The mode of the determinism guard, which keeps handlers from `Math.random`, clocks and real timers. A light guard reports nothing:
   * `guard.suspected` says whether a close guard is needed. Default: close.
   */
  readonly watch?: Watch
  /** Whether to drop the console output of handlers and checks. Default: false. */
  readonly quiet?: boolean
  /** Whether to record the line of each call, for the errors of calls that fail. This takes time. Default: false. */
  readonly placesOfCalls?: boolean
  /** Whether the errors of handlers have stack traces. Default: true. */
  readonly stacks?: boolean
  /** Whether messages and records are frozen and hashed. If not, the digest ignores their content, and a process can change a sent message. Default: true. */
  readonly seals?: boolean
  /** The date at which programs see the run begin. */
  readonly startDate?: string
  /** @internal */
  readonly splits?: WriteSplitter
  /** The recorded versions of programs, by node. Default: each node uses the preferred one. */
  readonly software?: Readonly<Record<NodeId, string>>
  /** The recorded defaults of Node. Default: those of the running Node. */
  readonly nodeDefaults?: NodeDefaults | undefined
}

/**
 * A simulated world: nodes, their messages and timers, and one virtual clock. All events of a run happen here. Each part keeps its own
 * state. @internal
 */
export class World implements WorldServices, BatchHooks {
  readonly streams: RandomStreams
  readonly listener: WorldListener
  readonly roster = new NodeRegistry()
  readonly scheduler: Scheduler
  readonly turn: Turn
  readonly traffic: MessageRouter
  readonly timers: TimerScheduler
  readonly lifecycle: Lifecycle
  readonly calls: CallHandler
  readonly handling: EventRunner
  readonly watch: Watch
  readonly guard: WorldGuard
  /** Present if the console output is dropped. */
  readonly silence: ConsoleSilencer | undefined
  readonly placesOfCalls: boolean
  readonly software: SoftwareVersions
  readonly startDate: string
  /** @internal */
  readonly splits: WriteSplitter
  readonly nodeDefaults: NodeDefaults | undefined
  /** Called between events. */
  onRest: (() => void) | undefined
  private readonly budget: RunBudget
  private readonly dispatcher: Dispatcher
  private readonly $stacks: boolean
  /** The original `Error.stackTraceLimit`, saved while this world runs without stack traces. */
  private $hostFrames: number | undefined
  private stopped = false
  private stray: { readonly error: unknown } | undefined

  constructor(options: WorldOptions) {
    const {
      streams,
      transport,
      observer,
      listener = {},
      limits,
      watch = 'close',
      quiet,
      placesOfCalls,
    } = options
    const { roster } = this
    this.streams = streams
    this.listener = listener
    this.placesOfCalls = placesOfCalls ?? false
    this.$stacks = options.stacks ?? true
    this.software = new SoftwareVersions(options.software)
    this.startDate = options.startDate ?? DEFAULT_START_DATE
    this.splits = options.splits ?? new WriteSplitter()
    this.nodeDefaults = options.nodeDefaults
    this.silence = quiet === true ? new ConsoleSilencer() : undefined
    this.budget = new RunBudget(limits, roster)
    const { scheduler } = this.budget
    const steps = new StepLimit(limits?.steps ?? MAX_STEPS, (id, error) =>
      this.handling.caught(roster.named(id), error),
    )
    const turn = new Turn(scheduler, observer, listener, steps, (error, promise) =>
      this.escaped(error, promise),
    )
    if (options.seals === false) turn.seal = skipSealing
    const traffic = new MessageRouter(turn, scheduler, roster, transport, listener)
    const timers = new TimerScheduler(turn, scheduler)
    const lifecycle = new Lifecycle(turn, scheduler, traffic, timers, listener, (node) => this.boot(node))
    this.scheduler = scheduler
    this.turn = turn
    this.traffic = traffic
    this.timers = timers
    this.lifecycle = lifecycle
    const guard = createGuard(this, watch)
    const calls = new CallHandler(turn, guard, listener, (node, error) => this.handling.caught(node, error))
    this.watch = watch
    this.guard = guard
    this.calls = calls
    const handling = new EventRunner({ turn, scheduler, roster, calls, lifecycle, listener, guard })
    this.handling = handling
    const parked = (node: SimNode): void => this.budget.parked(node)
    this.dispatcher = new Dispatcher({
      turn,
      scheduler,
      roster,
      traffic,
      timers,
      lifecycle,
      handling,
      listener,
      parked,
    })
  }

  get now(): Micros {
    return this.scheduler.now
  }

  get nodes(): readonly SimNode[] {
    return this.roster.nodes
  }

  get nodeIds(): readonly NodeId[] {
    return this.roster.ids
  }

  /** The number of events handled. */
  get events(): number {
    return this.budget.events
  }

  addNode(id: NodeId, role: string, factory: ProcessFactory, disk: DiskDevice): SimNode {
    return this.roster.add(id, role, factory, disk)
  }

  /** Adds a second instance of a node. It starts when a fault starts it. */
  addTwin(id: NodeId, disk: DiskDevice): void {
    this.roster.addTwin(id, disk)
  }

  /** @throws RangeError if there is no such node */
  nodeNamed(id: NodeId): SimNode {
    return this.roster.named(id)
  }

  nodesOf(role: string): readonly NodeId[] {
    return this.roster.ofRole(role)
  }

  /** Starts all nodes, in the order in which they were added. */
  start(): void {
    this.traffic.transport.attach(this.traffic)
    for (const node of this.nodes)
      if (node.id === node.name) this.schedule(0, () => this.lifecycle.start(node))
  }

  /**
   * Handles all events up to `ms` of virtual time, inclusive.
   *
   * @param isDone - ends the call earlier. It is called between events, and must stay true once it is
   * @throws LimitError when a limit is reached.
   */
  async run(ms: number, isDone?: () => boolean): Promise<void> {
    const until = toMicros(ms)
    this.budget.allow(ms)
    const loop = (): boolean => this.spin(until, isDone)
    const turn = (): boolean => {
      drainInterruptedTicks()
      this.handling.settle()
      return this.guard.spin(loop)
    }
    await this.guard.attend(() => repeatInMacrotasks(turn, this))
    if (this.stray !== undefined) throw this.stray.error
    const { exhausted } = this.budget
    if (exhausted !== null) throw exhausted
    if (!this.stopped && this.now < until && !isDone?.()) this.scheduler.now = until
  }

  /** Handles events synchronously. Returns true when promises must settle before the loop can continue. */
  private spin(until: Micros, isDone: (() => boolean) | undefined): boolean {
    const { scheduler, dispatcher, budget, turn } = this
    this.onRest?.()
    while (!this.stopped && budget.exhausted === null && !isDone?.() && scheduler.nextTime <= until) {
      const payload = scheduler.pop()
      budget.count(payload)
      dispatcher.dispatch(payload)
      if (turn.unsettled) return true
      this.onRest?.()
    }
    return false
  }

  /** Called at the start of each batch of macrotasks in which this world runs. */
  begins(): void {
    setActiveTurn(this.turn)
    this.turn.steps.occupy(this.streams.seed)
    this.guard.begins()
    this.silence?.begins()
    if (!this.$stacks) this.$hostFrames = setStackTraceLimit(0)
  }

  ends(): void {
    drainInterruptedTicks()
    // All promises have settled: reset the state of this event before other code runs.
    this.handling.settle()
    if (!this.$stacks) setStackTraceLimit(this.$hostFrames)
    this.silence?.ends()
    this.guard.ends()
    this.turn.steps.occupy(undefined)
    setActiveTurn(null)
  }

  /** Ends the run: the hosts of programs release their resources. */
  end(): void {
    this.lifecycle.endAll(this.nodes)
  }

  /** Ends the run after the event in progress. */
  stop(): void {
    this.stopped = true
  }

  /** Calls back at `at` microseconds. */
  schedule(at: Micros, action: () => void): void {
    this.traffic.schedule(at, action)
  }

  /** Calls back now, before all other events. */
  actFirst(action: () => void): void {
    this.scheduler.push(this.now, this.scheduler.nextUrgent(), QueuedKind.action, NONE, NONE, 0, NONE, action)
  }

  /** Gives a client its next operation at `at` microseconds. */
  invoke(node: SimNode, at: Micros, input: unknown, id: number, isUrgent = false): void {
    const { index, incarnation } = node
    this.budget.asked()
    const sequence = isUrgent ? this.scheduler.nextUrgent() : this.scheduler.nextSequence()
    this.scheduler.push(at, sequence, QueuedKind.invocation, index, NONE, incarnation, this.turn.cause, {
      input,
      id,
    })
  }

  /** Gives a node an operator's command now. */
  operate(node: SimNode, command: OperatorCommand): void {
    this.scheduler.add(this.now, QueuedKind.command, node.index, NONE, 0, this.turn.cause, command)
  }

  /** Asks the process of a node to end. If it has no method for that, it is killed. */
  terminate(node: SimNode): void {
    if (node.process?.sigterm === undefined) this.killProcess(node, 'SIGTERM')
    else this.operate(node, SIGTERM_COMMAND)
  }

  /** Asks the process of a node to end, and kills it after a grace period. */
  stopWithin(node: SimNode, grace: Micros): void {
    const { incarnation } = node
    this.terminate(node)
    this.schedule(this.now + grace, () => {
      if (node.incarnation === incarnation) this.killProcess(node, 'the end of its grace period')
    })
  }

  /** Pauses a node for `time`, as if its machine were suspended. */
  suspend(node: SimNode, time: Micros): void {
    this.schedule(this.now, () => {
      const resume = this.lifecycle.pause(node, () => undefined)
      this.schedule(this.now + time, resume)
    })
  }

  /** Stops a node's process as a deployment does, and keeps it down until `launch` is called. */
  withdraw(node: SimNode, grace: Micros): void {
    // A deployment runs on another node, whose event has to end first.
    this.schedule(this.now, () => {
      node.withdrawn = true
      if (node.up) this.stopWithin(node, grace)
    })
  }

  /** Starts a node that a deployment has withdrawn, unless a fault keeps it down. */
  launch(node: SimNode, version = node.version): void {
    this.schedule(this.now, () => {
      if (!node.withdrawn) return
      node.withdrawn = false
      node.version = version
      node.exitReason = null
      if (this.lifecycle.mayStart(node)) this.lifecycle.start(node)
    })
  }

  /** Kills the process of a node, but not its machine. */
  killProcess(node: SimNode, why: string): void {
    if (!node.up) return
    const host = node.env?.host
    let whileDown: SimNode['whileDown'] = () => undefined
    if (host?.killed) this.actInBackground(node, () => (whileDown = host.killed!() ?? whileDown))
    this.lifecycle.killProcess(node, why, whileDown)
  }

  record(kind: EventKind, node: number, peer: number, hash: number, payload: unknown): number {
    return this.turn.record(kind, node, peer, hash, payload)
  }

  exit(node: SimNode, reason: string): void {
    this.lifecycle.exit(node, reason)
  }

  leave(node: SimNode, reason: string): void {
    this.lifecycle.exit(node, reason, true)
  }

  restartAfter(node: SimNode, delay: Micros): void {
    this.lifecycle.restartAfter(node, delay)
  }

  actInBackground(node: SimNode, act: () => void): void {
    this.handling.actInBackground(node, act)
  }

  burnFuses(node: SimNode): boolean {
    return this.lifecycle.burnFuses(node)
  }

  /**
   * Handles an uncaught error of a callback or promise. Without a guard, a callback may run after its event; no node is then known, so `run`
   * throws the error.
   */
  private escaped(error: unknown, promise?: Promise<unknown>): void {
    // An active guard handles the promises of handlers itself, so this promise must come from a check.
    const node = promise !== undefined && this.watch !== 'none' ? null : this.turn.node
    const host = node?.env?.host
    if (promise !== undefined && host?.uncaught !== undefined)
      host.uncaught(error, 'unhandledRejection', promise)
    else if (node !== null) this.handling.caught(node, error)
    else if (error !== CRASH_SIGNAL && !this.guard.strayError()) this.stray ??= { error }
  }

  private boot(node: SimNode): void {
    this.handling.startProcess(node, () => {
      const env = new SimEnv(this, node)
      node.env = node.lastEnv = env
      const process = createProcess(node.factory, env)
      // The node may have crashed while its process was created, and the constructor may have caught the error.
      if (node.env !== env) return
      assertProcess(process)
      node.process = process
      return process.start?.()
    })
  }
}
