import { type BatchHooks, runInOwnMacrotasks } from '../../../engine/kernel/macrotask.js'
import { takeFullSnapshot, type ObjectSnapshot } from './object-snapshot.js'

/**
 * Limits the cost of detecting mutations. After this many field comparisons, only objects that runs have already mutated are still
 * watched.
 */
const MAX_COMPARED_ENTRIES = 2_000_000

/**
 * Gives some runs private copies of the contents of shared objects. The copies are swapped in only while those runs execute. Other code, such as
 * a concurrent test, executes in between, so it neither sees the runs' changes nor loses its own.
 */
export class IsolatedObjectView implements BatchHooks {
  /** Snapshots of the watched objects as code outside the isolated runs sees them. */
  private readonly shared = new Map<object, ObjectSnapshot>()
  private compared = 0

  /** @param own - the private contents that the isolated runs start with, for objects where these differ from the current contents */
  constructor(
    private watched: readonly object[],
    private readonly mayRestore: (object: object) => boolean,
    private readonly own = new Map<object, ObjectSnapshot>(),
  ) {}

  during<T>(work: () => Promise<T>): Promise<T> {
    return runInOwnMacrotasks(work, this)
  }

  begins(): void {
    for (const object of this.watched)
      if (!this.shared.get(object)?.isSame()) this.shared.set(object, takeFullSnapshot(object))
    for (const contents of this.own.values()) contents.restore()
  }

  ends(): void {
    for (const object of this.watched) {
      const shared = this.shared.get(object)!
      this.compared += 1 + shared.entries.length
      if (!this.own.has(object) && (shared.isSame() || !this.mayRestore(object))) continue
      if (!this.own.get(object)?.isSame()) this.own.set(object, takeFullSnapshot(object))
      shared.restore()
    }
    if (this.compared > MAX_COMPARED_ENTRIES) this.watched = [...this.own.keys()]
  }
}
