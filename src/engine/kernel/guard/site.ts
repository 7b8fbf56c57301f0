import type { RealWork } from './real-work.js'
import { EventKind } from '../observer.js'
import { toMillis, type Micros } from '../time.js'

/** A world under a light watch. */
export interface WatchedLightly {
  /** Whether one of its handlers called the running code. */
  readonly handles: boolean
  suspect(): void
  /** Ignores this number of resources that the host was asked to start. */
  discount(started: number): void
  strayRejection(error: unknown, promise: Promise<unknown>): void
}

/** A story, as the guard uses it. */
export interface WatchedStory {
  /** Whether it must avoid functions that the seed does not decide. */
  readonly isOn: boolean
  /** Reports the call of such a function, and throws. @param instead - the replacement for handlers */
  refuse(call: string, instead: string): never
  /** Reports a look at the real clock, which is allowed: a story may measure its own time. */
  readClock(call: string): void
  startedRealWork(work: RealWork): void
  strayRejection(error: unknown): void
}

/** The world whose handlers are watched, as the guard uses it. */
export interface Watched {
  /** Whether its run has ended. */
  readonly over: boolean
  /** The event in progress at a node, if there is one. */
  site(): Site | null
  /** Reports that something depends on more than the seed, so the run cannot be trusted. */
  nondeterministic(site: Site, sentence: string): void
  /** Makes the event wait for a callback of `process.nextTick` or `queueMicrotask`. */
  defers(): void
  /** Reports that a handler has started real work, such as a timer, whose end the seed does not decide. */
  startedRealWork(site: Site, work: RealWork): void
  /** Reports the rejection of a promise that was neither returned nor awaited. */
  strayRejection(site: Site, error: unknown, promise: Promise<unknown>): void
}

/**
 * An event in progress at a node: the place of a call, or the origin of a promise. Each event that starts promises has one object of this
 * class, and hardly any is ever read. It therefore keeps only the data of the description, and builds the text on request.
 */
export class Site {
  /** Whether its handler has returned a promise. If so, the handler may later await work that it has started. */
  waits = false

  constructor(
    readonly world: Watched,
    readonly node: string,
    readonly incarnation: number,
    /** The record of the event's beginning. */
    readonly id: number,
    private readonly kind: EventKind,
    /** The sender, if the event is a message. */
    private readonly from: string | undefined,
    private readonly time: Micros,
  ) {}

  /** A text such as `while handling a message from n2 at 153 ms`. */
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
