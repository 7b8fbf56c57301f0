import { ApiError } from './errors.js'
import { applied, type Event, type Resource } from './resource.js'
import type { Store } from './store.js'

/** The time for which a server waits until its cache has a revision, ms. */
const PATIENCE = 3000
/** The probability that a cache stands still after a deletion mark. Most mistakes of operators need an outdated object with such a mark. */
const AFTER_MARK = 0.2
/** The probability that it stands still after any other change. */
const AFTER_CHANGE = 0.01

/** One of the API servers of a cluster. It answers watches, and reads that accept old data, from a cache. */
export class ApiServer {
  objects: Map<string, Resource>
  /** The last change in the cache. */
  revision: number
  private readonly waiting: Event[] = []
  /** Set while the cache stands still. */
  private timer: NodeJS.Timeout | undefined
  private readonly watches = new Set<(change: Event) => void>()

  /** @param staleFor - the average time for which its cache stands still, ms; 0 for a cache that is always up to date */
  constructor(
    private readonly store: Store,
    private staleFor: number,
  ) {
    this.objects = new Map(store.objects)
    this.revision = store.revision
    store.followers.push((change) => {
      this.waiting.push(change)
      this.proceed()
    })
  }

  /** Calls `notify` for each change after `revision`, in order. Returns a function that stops this. */
  watch(revision: number, notify: (change: Event) => void): () => void {
    for (const change of this.store.changes)
      if (change.revision > revision && change.revision <= this.revision) notify(change)
    const forward = (change: Event): void => {
      if (change.revision > revision) notify(change)
    }
    this.watches.add(forward)
    return () => this.watches.delete(forward)
  }

  /** Waits until the cache has a revision. @throws ApiError when this takes too long */
  async reach(revision: number): Promise<void> {
    const end = this.store.now() + PATIENCE
    while (this.revision < revision) {
      if (this.store.now() >= end)
        throw new ApiError(
          504,
          'Timeout',
          `Too large resource version: ${revision}, current: ${this.revision}`,
          {
            causes: [{ reason: 'ResourceVersionTooLarge', message: 'Too large resource version' }],
            retryAfterSeconds: 1,
          },
        )
      await new Promise((resolve) => setTimeout(resolve, 100))
    }
  }

  /** Lets the cache stand still for a time, ms. */
  stall(time: number): void {
    clearTimeout(this.timer)
    this.timer = setTimeout(() => this.resume(), time)
  }

  /** Ends all stalls that begin at random. */
  stallOnlyOnCommand(): void {
    if (this.staleFor === 0) return
    this.staleFor = 0
    this.resume()
  }

  private resume(): void {
    clearTimeout(this.timer)
    this.timer = undefined
    this.proceed()
  }

  private proceed(): void {
    while (this.timer === undefined && this.waiting.length > 0) {
      const change = this.waiting.shift()!
      applied([change], this.objects)
      this.revision = change.revision
      for (const notify of this.watches) notify(change)
      // A cache that is behind catches up first.
      if (this.staleFor > 0 && this.waiting.length === 0) this.pause(change)
    }
  }

  private pause({ object }: Event): void {
    const isMarked = object.metadata.deletionTimestamp !== undefined
    if (this.store.random() >= (isMarked ? AFTER_MARK : AFTER_CHANGE)) return
    this.stall(this.staleFor * (0.5 + this.store.random()))
  }
}
