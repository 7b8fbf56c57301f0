import { type Batch, inOwnTurns } from '../../../engine/kernel/macrotask.js'
import { allOf, type Contents } from './contents.js'

/** The number of entries that one view compares. Beyond this number, the view watches only the objects that runs have changed. */
const MOST_COMPARED = 2_000_000

/**
 * Gives some runs private copies of the contents of shared objects. The copies are swapped in only while those runs execute. Other code, such as
 * a concurrent test, executes in between, so it neither sees the runs' changes nor loses its own.
 */
export class PrivateView implements Batch {
  /** The contents that other code sees. */
  private readonly shared = new Map<object, Contents>()
  private compared = 0

  /** @param own - the contents that the runs see, where they differ */
  constructor(
    private watched: readonly object[],
    private readonly mayRestore: (object: object) => boolean,
    private readonly own = new Map<object, Contents>(),
  ) {}

  during<T>(work: () => Promise<T>): Promise<T> {
    return inOwnTurns(work, this)
  }

  begins(): void {
    for (const object of this.watched)
      if (!this.shared.get(object)?.isSame()) this.shared.set(object, allOf(object))
    for (const contents of this.own.values()) contents.restore()
  }

  ends(): void {
    for (const object of this.watched) {
      const shared = this.shared.get(object)!
      this.compared += 1 + shared.entries.length
      if (!this.own.has(object) && (shared.isSame() || !this.mayRestore(object))) continue
      if (!this.own.get(object)?.isSame()) this.own.set(object, allOf(object))
      shared.restore()
    }
    if (this.compared > MOST_COMPARED) this.watched = [...this.own.keys()]
  }
}
