import type { UnsimulatedWork } from './real-work.js'
import { EventKind } from '../observer.js'
import { toMillis, type Micros } from '../time.js'

/** The callbacks of the determinism guard's fast (`light`) mode, which only detects that a run may be nondeterministic. */
export interface LightGuardHooks {
  /** Whether the running code belongs to a process's handler, rather than to the simulator itself. */
  readonly handles: boolean
  suspect(): void
  /** Marks this many newly created async resources, such as real timers, as harmless, so that they do not count as nondeterminism. */
  discount(started: number): void
  strayRejection(error: unknown, promise: Promise<unknown>): void
}

/** The interface of the determinism guard of code outside a world: a story (scripted test), or an exploration. */
export interface StoryGuardHooks {
  /** Whether determinism checks are enabled for the scripted test. */
  readonly isOn: boolean
  /** Reports a call of a nondeterministic function, and throws. @param instead - the suggested replacement, such as "use env.sleep(ms)" */
  refuse(call: string, instead: string): never
  /** Warns about a read of the real clock. It is not an error, because a scripted test may measure its own duration. */
  readClock(call: string): void
  startedRealWork(work: UnsimulatedWork): void
  /** Receives each async resource that the code creates, including promises and ticks. */
  createdResource?(type: string, resource: object): void
  strayRejection(error: unknown): void
}

/** The callbacks of the determinism guard's precise (`close`) mode, which reports the node and the event that caused nondeterminism. */
export interface PreciseGuardHooks {
  /** Whether the guarded run has ended. */
  readonly over: boolean
  /** Returns the event that a node is currently handling; null between events. */
  site(): GuardedEvent | null
  /** Reports a determinism violation in an event, with `sentence` as the error message. */
  nondeterministic(site: GuardedEvent, sentence: string): void
  /** Called when a handler uses `process.nextTick` or `queueMicrotask`. Keeps the current event open until that callback has run. */
  defers(): void
  /** Reports that a handler has started a real timer or real I/O, whose completion time is nondeterministic. */
  startedRealWork(site: GuardedEvent, work: UnsimulatedWork): void
  /** Reports the rejection of a promise that was neither returned nor awaited. */
  strayRejection(site: GuardedEvent, error: unknown, promise: Promise<unknown>): void
}

/**
 * Identifies the simulated event in which a call was made or a promise was created, for determinism errors. One is allocated for each event
 * that creates promises, and hardly any is ever printed, so the description is built lazily.
 */
export class GuardedEvent {
  /** Whether the event's handler is async (has returned a promise), and so may still await the promises that it has created. */
  waits = false

  constructor(
    readonly world: PreciseGuardHooks,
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
