import type { RealWork } from './real-work.js'
import { EventKind } from '../observer.js'
import { toMillis, type Micros } from '../time.js'

/** The interface of a light guard, which only detects that a run may be nondeterministic. */
export interface LightGuardHooks {
  /** Whether a handler of the guarded world called the running code. */
  readonly handles: boolean
  suspect(): void
  /** Excludes this many async resources from the guard's count. */
  discount(started: number): void
  strayRejection(error: unknown, promise: Promise<unknown>): void
}

/** The interface of the determinism guard of a story (scripted test). */
export interface StoryGuardHooks {
  /** Whether the story must avoid nondeterministic functions. */
  readonly isOn: boolean
  /** Reports a call of a nondeterministic function, and throws. @param instead - the advice that a handler would get */
  refuse(call: string, instead: string): never
  /** Reports a read of the real clock, which is allowed: a story may measure its own duration. */
  readClock(call: string): void
  startedRealWork(work: RealWork): void
  strayRejection(error: unknown): void
}

/** The interface of a close guard, which reports the node and the event that caused nondeterminism. */
export interface CloseGuardHooks {
  /** Whether the guarded run has ended. */
  readonly over: boolean
  /** The event in progress at a node, if there is one. */
  site(): GuardedEvent | null
  /** Reports that something depends on more than the seed, so the run cannot be trusted. */
  nondeterministic(site: GuardedEvent, sentence: string): void
  /** Makes the event wait for a callback of `process.nextTick` or `queueMicrotask`. */
  defers(): void
  /** Reports that a handler has started real work, such as a timer, whose end the seed does not decide. */
  startedRealWork(site: GuardedEvent, work: RealWork): void
  /** Reports the rejection of a promise that was neither returned nor awaited. */
  strayRejection(site: GuardedEvent, error: unknown, promise: Promise<unknown>): void
}

/**
 * An event in progress at a node: the place of a call, or the origin of a promise. Each event that starts promises has one object of this
 * class, and hardly any is ever read. It therefore keeps only the data of the description, and builds the text on request.
 */
export class GuardedEvent {
  /** Whether the event's handler has returned a promise. If so, the handler may later await work that it has started. */
  waits = false

  constructor(
    readonly world: CloseGuardHooks,
    readonly node: string,
    readonly incarnation: number,
    /** The trace id of the event. */
    readonly id: number,
    private readonly kind: EventKind,
    /** The sender, if the event is a message. */
    private readonly from: string | undefined,
    private readonly time: Micros,
  ) {}

  /** A string such as `while handling a message from n2 at 153 ms`. */
  get during(): string {
    return `while handling ${this.event} at ${toMillis(this.time)} ms`
  }

  private get event(): string {
    switch (this.kind) {
      case EventKind.deliver:
        return this.from === undefined ? 'a message' : `a message from ${this.from}`
      case EventKind.timeout:
        return 'a timer'
      case EventKind.invoke:
        return 'an operation'
      case EventKind.start:
        return 'its start'
      case EventKind.operate:
        return 'a command or a custom fault'
      default:
        return 'what it had waited for'
    }
  }
}
