/**
 * Tells waits that have lost a race from those whose `await` is missing. Both are open when the story ends, and a wait cannot see who awaits it.
 * So the waits are counted. `Promise.race`, `any`, `all` and `allSettled` split the code that awaits them into one branch for each open promise.
 * When one of them settles, its open branches stay behind, each with one wait. Any further wait has no owner.
 */
import type { Batch } from '../../../engine/kernel/macrotask.js'
import { Call, Watched } from './call.js'

type Combine = (promises: Iterable<unknown>) => Promise<unknown>

const NAMES = ['race', 'any', 'all', 'allSettled'] as const
const statics = Promise as unknown as Record<(typeof NAMES)[number], Combine>

/** Replaces the four functions while the code of a story runs. */
export class Races implements Batch {
  /** The races whose promises the story has not used. */
  readonly unawaited = new Set<Call>()
  /** The open promises that the functions have received. */
  private readonly branches = new Set<Promise<unknown>>()
  /** The number of open promises that they have returned. */
  private splits = 0
  private originals: Combine[] = []
  private readonly traps = NAMES.map((name, i) => this.trapOf(name, i))

  /** The number of waits that may be open because they have lost a race. */
  get losers(): number {
    return Math.max(0, this.branches.size - this.splits)
  }

  begins(): void {
    this.originals = NAMES.map((name) => statics[name])
    for (const [i, name] of NAMES.entries()) statics[name] = this.traps[i]
  }

  ends(): void {
    for (const [i, name] of NAMES.entries())
      if (statics[name] === this.traps[i]) statics[name] = this.originals[i]
  }

  private trapOf(name: string, position: number): Combine {
    const watch = (original: Combine, given: Iterable<unknown>): Promise<unknown> =>
      this.watch(name, original, given)
    const originals = (): Combine[] => this.originals
    return function (this: unknown, given) {
      const original = originals()[position].bind(this)
      return this === Promise && Symbol.iterator in Object(given) ? watch(original, given) : original(given)
    }
  }

  private watch(name: string, combine: Combine, given: Iterable<unknown>): Promise<unknown> {
    const promises = Array.from(given, (one) => Promise.resolve(one))
    for (const promise of promises) {
      this.branches.add(promise)
      whenSettled(promise, () => this.branches.delete(promise))
    }
    this.splits++
    // The story gets a promise of its own, whose rejection must not count as handled.
    whenSettled(combine(promises), () => this.splits--)
    const result = combine(promises)
    if (name !== 'race' && name !== 'any') return result
    const call = new Call(name, `Promise.${name}()`)
    this.unawaited.add(call)
    return new Watched(() => {
      this.unawaited.delete(call)
      return result
    })
  }
}

function whenSettled(promise: Promise<unknown>, act: () => unknown): void {
  promise.then(act, act)
}
