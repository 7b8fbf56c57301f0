import { EventKind, NONE, type Observer } from './observer.js'
import type { Scheduler } from './scheduler.js'
import { DiskFullError } from './disk.js'
import { seal } from './seal.js'
import type { SimNode, WorldListener } from './sim-node.js'

/** Counts the steps (such as loop iterations) of the current event, to detect infinite loops. */
export interface StepBudget {
  /** The maximum number of steps per event. */
  readonly limit: number
  /** The number of effects of the event. */
  effects: number
  /** Whether the handler of the event has been stopped. */
  readonly hasStopped: boolean
  /** Tells the watchdog thread which seed is running, or with undefined that none is. */
  occupy(seed: number | undefined): void
  /** Resets the step count for a new event. */
  begin(): void
  /** Grants instrumented code more steps, or stops it. `offset` is the source position of its loop or function. */
  refill(offset: number): void
  /** Stops the handler. Each later step of the event throws again, so the handler cannot catch the error and continue. */
  stop(frames: readonly string[]): never
}

/** A call of `env` that has ended with an error. */
export interface FailedEnvCall {
  /** A description of the failed call, such as `writes log`. */
  readonly attempt: string
  readonly reason: string
}

/** The event in progress: its node, and its trace id, which is the cause of all its effects. */
export class Turn {
  /** The node of the event. */
  node: SimNode | null = null
  cause = NONE
  kind: EventKind = EventKind.start
  /** The sender, if the event is a message. */
  from = NONE
  /** Whether the event has started promises, which must settle before the next event. */
  unsettled = false
  /** Whether a check is reading the nodes. It may read their clocks, but must not make them act. */
  watched = false
  /** A counter that increases with each event and effect. */
  progress = 0
  /** The last error that `mistake` has reported, so that it is not reported again when it is caught. */
  reported: Error | null = null
  /** Called synchronously when a process sends or writes. */
  onOutput: ((kind: 'send' | 'write') => void) | undefined
  /** Called synchronously when a program calls a persisted store. The store's events come later. */
  onStorageCall: ((describe: () => string, isWrite: boolean) => void) | undefined
  /** Called when a process sets a timer, if a report needs its line. */
  onTimer: ((name: string, micros: number) => void) | undefined
  /** Called when a process gets an error from its environment, which it may catch. */
  onRefusal: ((refusal: FailedEnvCall) => void) | undefined
  /** Freezes a value that leaves a process, and returns its hash. The option `seals: false` replaces it by a no-op. */
  seal = seal

  constructor(
    private readonly scheduler: Scheduler,
    private readonly observer: Observer,
    private readonly listener: WorldListener,
    readonly steps: StepBudget,
    /** Receives the error of a callback that the host has called during a turn, such as a tick, or of a promise of unknown origin. */
    readonly escaped: (error: unknown, promise?: Promise<unknown>) => void,
  ) {}

  /** Records an effect of the event. */
  record(kind: EventKind, node: number, peer: number, hash: number, payload: unknown): number {
    this.steps.effects++
    this.progress++
    return this.observer.record(kind, this.scheduler.now, node, peer, this.cause, hash, payload)
  }

  /** Records an effect of an earlier event. */
  recordOf(cause: number, kind: EventKind, node: number, peer: number, hash: number, payload: unknown): void {
    this.progress++
    this.observer.record(kind, this.scheduler.now, node, peer, cause, hash, payload)
  }

  /** Records the beginning of an event, which becomes the cause of what follows. */
  begin(kind: EventKind, node: number, from: number, cause: number, hash: number, payload: unknown): void {
    // A wake event may be the timeout of a call that already has its reply, which is no progress.
    if (kind !== EventKind.wake) this.progress++
    this.kind = kind
    this.from = from
    this.cause = this.observer.record(kind, this.scheduler.now, node, from, cause, hash, payload)
  }

  end(): void {
    this.node = null
    this.cause = NONE
  }

  /**
   * Called before checks read the nodes. No node can act meanwhile, not even the node of the current event.
   *
   * @returns the node of the current event, for `endLooking`
   */
  beginLooking(): SimNode | null {
    const { node } = this
    this.watched = true
    this.node = null
    return node
  }

  endLooking(acting: SimNode | null): void {
    this.watched = false
    this.node = acting
  }

  /** Lets a trace note an error of `env` before it is thrown, because the process may catch it. Returns the error. */
  refused(attempt: string, error: unknown): unknown {
    const reason = error instanceof DiskFullError ? 'the disk is full' : (error as Error).message
    this.onRefusal?.({ attempt, reason })
    return error
  }

  /** Like `seal`, for a value that a process sends, writes or reports. */
  sealFor(verb: string, object: string, value: unknown): number {
    try {
      return this.seal(value)
    } catch (error) {
      throw this.refused(`${verb} ${object}`, error)
    }
  }

  /**
   * Reports the error of a handler that uses its environment incorrectly, before the error is thrown. The handler may catch the error and
   * take it for a failed call.
   */
  mistake<E extends Error>(error: E): E {
    if (this.node === null) return error
    this.reported = error
    this.listener.uncaught?.(this.node, error)
    return error
  }
}
