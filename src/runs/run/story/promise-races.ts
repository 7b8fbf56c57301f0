/**
 * Distinguishes `sim` promises that lost a race from those with a missing `await`. Both are pending when the story ends, and a promise cannot see
 * who awaits it, so they are counted. `Promise.race`, `any`, `all` and `allSettled` split the awaiting code into one branch per pending promise.
 * When a combinator settles, each of its pending branches accounts for one pending `sim` promise. Any additional one lacks an `await`.
 */
import type { BatchHooks } from '../../../engine/kernel/macrotask.js'
import { SimCall, AwaitTrackingPromise } from './sim-call.js'

type PromiseCombinator = (promises: Iterable<unknown>) => Promise<unknown>

const COMBINATOR_NAMES = ['race', 'any', 'all', 'allSettled'] as const
const promiseStatics = Promise as unknown as Record<(typeof COMBINATOR_NAMES)[number], PromiseCombinator>

/** Replaces `Promise.race`, `any`, `all` and `allSettled` while a story's code runs. */
export class PromiseRaceTracker implements BatchHooks {
  /** The races whose promises the story has not used. */
  readonly unawaited = new Set<SimCall>()
  /** The pending promises that were passed to the promise combinators. */
  private readonly branches = new Set<Promise<unknown>>()
  /** The number of pending promises that the combinators have returned. */
  private splits = 0
  private originals: PromiseCombinator[] = []
  private readonly traps = COMBINATOR_NAMES.map((name, i) => this.trapOf(name, i))

  /** The number of `sim` promises that may still be pending because they lost a race. */
  get losers(): number {
    return Math.max(0, this.branches.size - this.splits)
  }

  begins(): void {
    this.originals = COMBINATOR_NAMES.map((name) => promiseStatics[name])
    for (const [i, name] of COMBINATOR_NAMES.entries()) promiseStatics[name] = this.traps[i]
  }

  ends(): void {
    for (const [i, name] of COMBINATOR_NAMES.entries())
      if (promiseStatics[name] === this.traps[i]) promiseStatics[name] = this.originals[i]
  }

  private trapOf(name: string, position: number): PromiseCombinator {
    const watch = (original: PromiseCombinator, given: Iterable<unknown>): Promise<unknown> =>
      this.watch(name, original, given)
    const originals = (): PromiseCombinator[] => this.originals
    return function (this: unknown, given) {
      const original = originals()[position].bind(this)
      return this === Promise && Symbol.iterator in Object(given) ? watch(original, given) : original(given)
    }
  }

  private watch(name: string, combine: PromiseCombinator, given: Iterable<unknown>): Promise<unknown> {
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
    const call = new SimCall(name, `Promise.${name}()`)
    this.unawaited.add(call)
    return new AwaitTrackingPromise(() => {
      this.unawaited.delete(call)
      return result
    })
  }
}

function whenSettled(promise: Promise<unknown>, act: () => unknown): void {
  promise.then(act, act)
}
