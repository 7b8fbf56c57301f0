/** Alternates between a test script and the simulation: virtual time advances only while the script awaits a `sim` call. */
import { InputError } from '../../../engine/input/index.js'
import { outsideHandlers, type StoryGuard } from '../../../engine/kernel/guard/index.js'
import type { Micros } from '../../../engine/kernel/index.js'
import { toMicros, toMillis } from '../../../engine/kernel/time.js'
import type { World } from '../../../engine/kernel/world.js'
import { type SimCall, AwaitTrackingPromise } from './sim-call.js'
import { PromiseRaceTracker } from './promise-races.js'

/** What a call such as `sim.until` or `sim.advance` waits for. */
interface WaitCondition<T> {
  /** The timeout, ms. */
  readonly within: number
  /** Called between events. Returns undefined while the call has to wait. */
  readonly look?: () => { readonly value: T } | undefined
  /** Called on timeout. */
  expire(): T
}

interface PendingWait {
  readonly goal: WaitCondition<unknown>
  readonly call: SimCall
  readonly deadline: Micros
  readonly resolve: (value: never) => void
  readonly reject: (error: unknown) => void
  /** Settles the call's promise. Set once the wait is over. */
  settle?: () => void
}

export class StoryWaits {
  /** The `sim` calls whose promises the test script has not awaited yet. */
  readonly unawaited = new Set<SimCall>()
  private open: PendingWait[] = []
  /** The values and errors with which the promises of `sim` calls have settled. */
  readonly results = new Set<unknown>()
  private readonly races = new PromiseRaceTracker()
  private isDue = false

  constructor(
    private readonly world: World,
    private readonly guard: StoryGuard,
  ) {}

  add<T>(call: SimCall, goal: WaitCondition<T>): Promise<T> {
    const deadline = this.world.now + toMicros(goal.within)
    const promise = new Promise<T>(
      (resolve, reject) => void this.open.push({ goal, call, deadline, resolve, reject }),
    )
    promise.catch(() => undefined)
    this.unawaited.add(call)
    return new AwaitTrackingPromise(() => {
      this.unawaited.delete(call)
      return promise
    })
  }

  /**
   * Resumes the test script until it awaits a `sim` call again. The script may read the nodes' state, but not cause side effects in them
   * directly.
   */
  async runStory(begin?: () => void): Promise<void> {
    const { turn } = this.world
    turn.beginLooking()
    await this.guard.batch(begin ?? this.resume, this.races)
    turn.endLooking(null)
    // Every `sim` promise must be awaited at once, except that of `sim.ask`: a test may do other things while its request is in progress.
    for (const call of this.unawaited) if (call.method !== 'ask') throw createMissingAwaitError(call)
  }

  /** Runs the simulation until one of the pending `sim` calls completes or times out. */
  async runWorld(): Promise<void> {
    if (this.open.length === 0)
      throw new InputError(
        'story',
        'it awaits a promise that is not from the simulation, such as a real timer, a file or a method of a process. Use sim.advance(ms) or sim.until(condition), and load files before the story',
      )
    const deadline = this.open.reduce((least, wait) => Math.min(least, wait.deadline), Infinity)
    this.isDue = false
    const look = (): boolean => this.isDue || (!this.world.scheduler.hasUrgent && outsideHandlers(this.look))
    await this.world.run(toMillis(deadline), this.open.some(({ goal }) => goal.look) ? look : undefined)
    if (look()) return
    for (const wait of this.open) if (wait.deadline === deadline) this.attempt(wait, true)
  }

  /** @throws InputError if the test script ended without awaiting one of its `sim` calls. Calls that lost a race may still be pending */
  assertNoneLeft(): void {
    for (const call of [...this.unawaited, ...this.races.unawaited]) throw createMissingAwaitError(call)
    const { losers } = this.races
    if (this.open.length <= losers) return
    const calls = this.open.map(({ call }) => call.withLocation())
    const which = losers > 0 ? `one of the calls ${[...new Set(calls)].join(', ')}` : calls[0]
    throw new InputError(
      'story',
      `it has ended while ${which} was still waiting${losers > 0 ? ' outside of Promise.race' : ''}. Write await before the function that makes this call${which.startsWith('sim.ask') ? ', or use sim.request if you need no response' : ''}`,
    )
  }

  private readonly resume = (): void => {
    for (const { settle } of this.open) settle?.()
    this.open = this.open.filter(({ settle }) => settle === undefined)
  }

  private readonly look = (): boolean => {
    for (const wait of this.open) this.attempt(wait, false)
    return this.isDue
  }

  private attempt(wait: PendingWait, isLate: boolean): void {
    const { turn } = this.world
    const acting = turn.beginLooking()
    try {
      const found = isLate ? { value: wait.goal.expire() } : wait.goal.look?.()
      if (found !== undefined) {
        this.results.add(found.value)
        wait.settle = wait.resolve.bind(wait, found.value as never)
      }
    } catch (error) {
      this.results.add(error)
      wait.settle = wait.reject.bind(wait, error)
    }
    turn.endLooking(acting)
    this.isDue ||= wait.settle !== undefined
  }
}

function createMissingAwaitError(call: SimCall): InputError {
  const other = call.method === 'ask' ? ', or use sim.request(), which does not wait' : ''
  return new InputError('story', `${call.withLocation()} is not awaited. Write await before it${other}`)
}
