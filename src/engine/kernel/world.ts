import { setStackTraceLimit } from '../input/capture-stack.js'
import { WriteSplitter } from './splits.js'
import { setActiveTurn } from './active-turn.js'
import { RunBudget } from './budget.js'
import { CallHandler } from './calls.js'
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
import type { Legacy, LegacySwitch } from './legacy.js'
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
import { sealCoarsely } from './seal.js'
import { Turn } from './turn.js'

/** The default simulated calendar date at the start of a run. It is chosen so that the dates in certificates and tokens are plausible. */
export const DEFAULT_START_DATE = '2030-01-01'

const skipFreezeAndHash = (): number => 0

/** The dependencies and options of a simulation (`World`). @internal */
export interface WorldOptions {
  readonly streams: RandomStreams
  readonly transport: Transport
  readonly observer: Observer
  readonly listener?: WorldListener
  readonly limits?: Partial<Limits>
  /**
   * How to detect handlers that use `Math.random`, real clocks or real timers. `close` reports the exact call. `light` is faster, but only sets
   * `guard.suspected`, so that the run can be repeated with `close`. Default: `close`.
   */
  readonly watch?: Watch
  /** Whether to drop the console output of handlers and checks. Default: false. */
  readonly quiet?: boolean
  /** Whether to capture a stack trace at each `env.call`, `send` and `setTimer`, so that errors can name the line. It is slow. Default: false. */
  readonly placesOfCalls?: boolean
  /** Whether the errors of handlers have stack traces. Default: true. */
  readonly stacks?: boolean
  /** Whether messages and records are frozen and hashed. If not, the digest ignores their content, and a process can change a sent message. Default: true. */
  readonly seals?: boolean
  /** The simulated calendar date at the start of the run, in ISO 8601. */
  readonly startDate?: string
  /** @internal */
  readonly splits?: WriteSplitter
  /** For a replay: the version of the installed program, such as `PostgreSQL 15.18`, for each node. Default: the first available version. */
  readonly software?: Readonly<Record<NodeId, string>>
  /** For a replay: the version-dependent Node.js defaults, such as stream buffer sizes. Default: those of the running Node.js. */
  readonly nodeDefaults?: NodeDefaults | undefined
  /** For a replay: the former behaviours that the plan needs. */
  readonly legacy?: readonly LegacySwitch[] | undefined
}

/**
 * One running simulation: its nodes, their messages and timers, and the virtual clock. This class connects the components, which hold the
 * state, and runs the event loop. @internal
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
  /** Suppresses the run's console output; undefined unless the option `quiet` is set. */
  readonly silence: ConsoleSilencer | undefined
  readonly placesOfCalls: boolean
  readonly software: SoftwareVersions
  readonly startDate: string
  /** @internal */
  readonly splits: WriteSplitter
  readonly nodeDefaults: NodeDefaults | undefined
  readonly legacy: Legacy
  /** An optional hook that the event loop calls between events, while no handler is running. */
  onRest: (() => void) | undefined
  /** Called after each batch of events, before other code runs. @internal */
  afterBatch: (() => void) | undefined
  private readonly budget: RunBudget
  private readonly dispatcher: Dispatcher
  readonly keepsStacks: boolean
  /** The original `Error.stackTraceLimit`, saved while this world runs without stack traces. */
  private hostFrames: number | undefined
  /** Replaces `run`, so that a script can interrupt it. */
  gate: World['run'] | undefined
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
    this.keepsStacks = options.stacks ?? true
    this.legacy = new Set(options.legacy)
    this.software = new SoftwareVersions(options.software, this.legacy)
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
    if (this.legacy.has('coarse-digest')) turn.seal = turn.sealOwn = sealCoarsely
    if (options.seals === false) turn.seal = skipFreezeAndHash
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

  /** Adds a duplicate instance of a node. It stays down until a `twins` fault starts it. */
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
   * @param isDone - checked between events, to stop early. Once it has returned true, it must keep doing so
   * @throws LimitError when a limit is reached.
   */
  run(ms: number, isDone?: () => boolean): Promise<void> {
    return this.gate ? this.gate(ms, isDone) : this.advance(ms, isDone)
  }

  /** Like `run`, but passes no gate. */
  async advance(ms: number, isDone?: () => boolean): Promise<void> {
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

  /** Makes this the thread's active simulation. Called before each batch of macrotasks that runs its event loop. */
  begins(): void {
    setActiveTurn(this.turn)
    this.turn.steps.occupy(this.streams.seed)
    this.guard.begins()
    this.silence?.begins()
    if (!this.keepsStacks) this.hostFrames = setStackTraceLimit(0)
  }

  ends(): void {
    drainInterruptedTicks()
    // All promises have settled: reset the state of this event before other code runs.
    this.handling.settle()
    this.afterBatch?.()
    if (!this.keepsStacks) setStackTraceLimit(this.hostFrames)
    this.silence?.ends()
    this.guard.ends()
    this.turn.steps.occupy(undefined)
    setActiveTurn(null)
  }

  /** Cleans up after the run: ends all processes, and releases the resources of their nodes. */
  end(): void {
    this.lifecycle.endAll(this.nodes)
  }

  /** Ends the run after the event in progress. */
  stop(): void {
    this.stopped = true
  }

  /** Runs `action` at the virtual time `at`, microseconds. */
  schedule(at: Micros, action: () => void): void {
    this.traffic.schedule(at, action)
  }

  /** Queues `action` for the current virtual time, ahead of all ordinary events. */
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

  /** Queues an admin command, such as `repair`, for a node at the current virtual time. */
  operate(node: SimNode, command: OperatorCommand): void {
    this.scheduler.add(this.now, QueuedKind.command, node.index, NONE, 0, this.turn.cause, command)
  }

  /** Sends SIGTERM to a node's process. A process without a `sigterm` handler is killed at once. */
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

  /** Stops a node for a simulated deployment: SIGTERM, then a kill after `grace`. It stays down until `launch` is called. */
  withdraw(node: SimNode, grace: Micros): void {
    // Defer the shutdown: the caller is another node's handler, and events must not be nested.
    this.schedule(this.now, () => {
      node.withdrawn = true
      if (node.up) this.stopWithin(node, grace)
    })
  }

  /** Restarts a node that `withdraw` has stopped, optionally with a new program version, unless a fault keeps it down. */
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

  burnFuses(node: SimNode, isWrite?: boolean): boolean {
    return this.lifecycle.burnFuses(node, isWrite)
  }

  /**
   * Attributes an uncaught error from a callback or promise to the current node. If the callback ran outside any event, and the determinism
   * guard does not account for it, `run` rethrows the error.
   */
  private escaped(error: unknown, promise?: Promise<unknown>): void {
    // An enabled determinism guard intercepts the rejections of handlers earlier. So this one comes from a check, and no node is blamed.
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
