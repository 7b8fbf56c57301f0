import type { WriteSplitter } from './splits.js'
import type { HostDisk } from './disk.js'
import type { Env, NodeId } from './env.js'
import { shareAcrossCopies } from '../input/index.js'

/** Options of `env.exit`: how a process ends, and what its machine does afterwards. @public */
export interface ExitOptions<M = any> {
  /** Time after which a supervisor restarts the process on the same disk, ms. Default: the process stays down. */
  readonly restartAfter?: number
  /**
   * Returns the machine's response to a message while its process is down, as an operating system refuses connections; undefined for no
   * response. A crashed machine does not respond. Default: no responses.
   */
  readonly whileDown?: (message: M, from: NodeId) => M | undefined
  /** The error that ends the process, if it violates `no-uncaught-errors`. */
  readonly error?: unknown
}

/** The state of a program as a deployment sees it. @public */
export interface ProgramStatus {
  readonly up: boolean
  /** The version that a deployment has installed. */
  readonly version: string | undefined
  /** The reason why the program ended, if it ended by itself. */
  readonly ended: string | null
}

/** A resource that belongs to a node's machine and outlives its processes. */
export interface MachineResource {
  release(): void
  /** Whether the resource keeps data in real files, which simulated disk faults cannot damage. @internal */
  readonly hasRealFiles?: boolean
  /** Called at the end of the run. Returns a reason if the run was not deterministic, which makes it undecided. @internal */
  doubt?(): string | undefined
  /** A way in which the simulation may have differed from reality. It is a warning if the run passes, and leaves a failed run undecided. @internal */
  readonly $inaccuracy?: string | undefined
  /** A warning about a possible mistake in the test. @internal */
  readonly $warning?: string | undefined
}

/** The defaults that differ between versions of Node, and that programs can notice. @internal */
export interface NodeDefaults {
  /** The size of the buffers of streams, bytes. */
  readonly highWaterMark?: number
  /** The buffer size of HTTP/2 streams, bytes. */
  readonly http2HighWaterMark?: number
  /** The result of `net.getDefaultAutoSelectFamilyAttemptTimeout()`, ms. */
  readonly autoSelectFamilyAttemptTimeout?: number
  /** The value of `Buffer.poolSize`, bytes. */
  readonly bufferPoolSize?: number
  /** The version of the asynchronous storage model of cluster members. In version 1, reads take no time. */
  readonly storageModel?: number
}

/** Lets faults act on a machine's open connections. Each method returns the number of affected connections. @internal */
export interface ConnectionFaults {
  /** Closes the accepted connections that have no response outstanding. */
  closeIdle(client: NodeId | undefined): number
  /** Makes the connections to a server drop all TCP segments from now on: the nth connection, or all. */
  silence(server: NodeId, nth: number | undefined): number
  /** Returns the reason why this server cannot simulate a failover that leaves the old writer in the state `old`; undefined if it can. */
  refusesFailover(process: object, old: 'read-only' | 'away'): string | undefined
  /** Simulates a failover: accepted connections stay with the old writer. If the old writer is `away`, they end. */
  failOver(process: object, old: 'read-only' | 'away'): number
  /** Handles the fault `demote`: fails over and leaves the old writer read-only, if the server supports this. */
  demote(process: object, count: (connections: number) => void): unknown
}

// Hosts pass their own process as the hooks object. A new hook must begin with `$`, so that it cannot collide with a method of a released host.
/** Callbacks for the host of a program. @public */
export interface HostHooks {
  /** The state that a cluster member's `view` returned after its last event. It is used instead of the process's fields. @internal */
  readonly shownState?: Readonly<Record<string, unknown>> | undefined
  /** Whether the program uses the modules of the test, and so shares them with other nodes. @internal */
  readonly sharesModules?: boolean
  /** Whether the program sends its own values as messages, as a process does, and not only bytes. @internal */
  readonly sendsValues?: boolean
  /** The reason why a cluster member has no state. @internal */
  readonly $startProblem?: string | undefined
  /** Restores the Maps, Sets and class instances in a cluster member's note or message, for checks. @internal */
  $unpack?(data: unknown): unknown
  /** Whether a member's `view` function is running, which only reads the program's state. @internal */
  readonly isViewed?: boolean
  /** Returns whether a message of this node to itself takes as long as one to another node. @internal */
  isLateToItself?(message: unknown): boolean
  /** Returns the text with which traces show a timer, if the host has set it for a storage call. @internal */
  $labelOfTimer?(name: string): string | undefined
  /** The defaults of Node with which the program has started. @internal */
  readonly nodeDefaults?: NodeDefaults | undefined
  /** The time zone of the program, such as `Europe/Berlin`. Default: UTC. */
  readonly timeZone?: string | undefined
  /** Long timers of the program, such as `a timer of 1440 min at report.js:8`, and whether they have fired. */
  readonly longTimers?: ReadonlyMap<string, boolean>
  /** Returns what to use instead of a call such as `setTimeout()`, if the host does not implement it. The call then violates `determinism`. @internal */
  insteadOf?(call: string): string | undefined
  /** The number of modules that the program has loaded. @internal */
  readonly loadedModules?: number
  /**
   * Called when an event of this process has ended and its promises have settled. Effects of this call belong to the event. They have no
   * effect if the process went down during the event.
   */
  atRest?(): void
  /**
   * Returns a function that handles a message or timer while the process is paused, as an operating system acknowledges data for a stopped program.
   * Returns undefined if the event has to wait for the process. Without this hook, all events wait.
   */
  whilePaused?(
    event: { readonly message: unknown; readonly from: NodeId } | { readonly timer: string },
  ): (() => void) | undefined
  /**
   * Called when the process has ended by a crash, an exit, or the end of the run. The host releases its resources here. The call has no
   * effect on the simulation.
   */
  atEnd?(): void
  /**
   * Called before the process is killed while its machine keeps running, so that the operating system closes its connections. Returns the machine's responses
   * while the process is down, as in `ExitOptions`.
   */
  killed?(): ExitOptions['whileDown']
  /** Called when a fault resets all connections. Returns their number. */
  resetConnections?(): number
  /** @internal */
  readonly connectionFaults?: ConnectionFaults | undefined
  /** Called when the program has an uncaught error or an unhandled rejection. Without this hook, that violates `no-uncaught-errors`. */
  uncaught?(
    error: unknown,
    origin: 'uncaughtException' | 'unhandledRejection',
    promise?: Promise<unknown>,
  ): void
  /** Called when the program handles a rejection for which `uncaught` was called before. */
  handledLate?(promise: Promise<unknown>): void
}

/**
 * The environment of a process that hosts other programs. It extends `Env` with the functions of an operating system.
 *
 * @example
 * ```ts
 * import { run, scenario, services } from 'seedbed'
 * const hosting = (env) => ({
 *   start() {
 *     env.hosts({ atEnd: () => console.log('the program is over') })
 *     env.exit('done', { restartAfter: 1000 })
 *   },
 * })
 * const programs = scenario({ name: 'programs', servers: services({ hosting }), duration: 10, checks: [] })
 * const { verdict } = await run(programs, { seed: 1 })
 * verdict // => 'pass'
 * ```
 * @public
 */
export interface HostEnv<M = any> extends Env<M> {
  readonly disk: HostDisk
  /**
   * Makes this process the host of a program. The code of the process may then call functions that handlers must not call, such as
   * `Math.random` or `setTimeout`. The host has to implement them.
   */
  hosts(hooks: HostHooks): void
  /**
   * Calls `act` after `ms` by this node's clock, for work of the operating system. It also runs while the process is paused, and is not an
   * event of the process.
   */
  background(ms: number, act: () => void): void
  /**
   * Returns a number that changes whenever a message from or to this node or the other one is lost, or one of the two goes
   * down. Returns undefined while a fault may lose messages between them.
   */
  contact(to: NodeId): number | undefined
  /**
   * Selects one of the installed versions of a program, such as `PostgreSQL 15.18`: the recorded one if the plan contains it, otherwise the first.
   */
  choose(available: readonly string[]): string
  /** Returns the value of an active fault of this kind at a node, such as `dns-failure`; undefined if there is none. It counts as noticed. */
  suffers(node: NodeId, kind: string): unknown
  /** The date at which programs see the run begin, in ISO 8601. */
  readonly startDate: string
  /** @internal */
  readonly splits?: WriteSplitter
  /** The defaults of Node that the plan has recorded. @internal */
  readonly nodeDefaults: NodeDefaults | undefined
  /** Returns the time until all faults end, ms. @internal */
  faultsLeft(): number
  /** Adds a call to a persisted store to the trace, if the run has one. The call is not an event. @internal */
  $traceStorageCall?(describe: () => string, isWrite: boolean): void
  /** Returns how often a node has moved to another address. */
  movesOf(node: NodeId): number
  /** Gives this node another address, without a restart. @internal */
  move(): void
  /**
   * Returns the resources of the host that belong to a node's machine and outlive its processes, by name, such as the files of a real server. `release` is
   * called at the end of the run.
   */
  belongingsOf(node: NodeId): Map<string, MachineResource>
  /** The version of its program that a deployment has installed on this machine; undefined before the first deployment. */
  readonly version: string | undefined
  /** Stops the program of another machine, as a deployment does: SIGTERM, and SIGKILL after `grace` ms. It stays down until `launch` is called. */
  withdraw(node: NodeId, grace: number): void
  /** Starts the program of another machine, in this version if one is given. */
  launch(node: NodeId, version?: string): void
  /** Pauses another node for `ms`, as if its machine were suspended. Its timers then fire late. @internal */
  suspend(node: NodeId, ms: number): void
  /** Calls `act` in an event of another node, after the current one, unless that node is down. Event lists show `command`. @internal */
  actOn(node: NodeId, command: string, act: (process: any) => unknown): void
  /** Ends the run after the current event. @internal */
  endRun(): void
  /** Returns the state of another machine's program. */
  statusOf(node: NodeId): ProgramStatus
  /** Ends the process. The machine keeps running, and everything written to its disk stays. Code after this call does not run. */
  exit(reason: string, options?: ExitOptions<M>): never
}

const CRASH_SIGNAL_MARK = Symbol.for('seedbed.is-crash')

/**
 * The error that unwinds a handler whose node has crashed during the handler. A handler that catches it cannot act after its
 * crash: see `Remains`. All crashes share one object, because a stack trace would cost
 * more than the crash. @internal
 */
export const CRASH_SIGNAL: Error = shareAcrossCopies(
  'crash-signal',
  Object.freeze(
    Object.assign(
      new Error(
        'this node has crashed: nothing it does has an effect any more ' +
          '(if this turns up as an unhandled rejection, a handler has started a promise that it does not return)',
      ),
      { name: 'CrashSignal', [CRASH_SIGNAL_MARK]: true },
    ),
  ),
)

/** Returns whether an error is the `CRASH_SIGNAL` of any realm. In jest, the hosts of programs run outside the sandbox of the test. */
export const isCrashSignal = (error: unknown): boolean =>
  error === CRASH_SIGNAL || CRASH_SIGNAL_MARK in Object(error)
