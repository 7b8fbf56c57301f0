import { actingTurn, STEP_BATCH_SIZE, counter } from './active-turn.js'
import type { NodeId } from './env.js'
import { captureFullStack } from './guard/calling-line.js'
import { getCurrentEvent, outsideHandlers, getLightGuard } from './guard/context.js'
import { CRASH_SIGNAL } from './host-env.js'
import type { StepBudget } from './turn.js'
import { shareClassIdentity } from '../input/index.js'

/** The default of `limits.steps`: some seconds of CPU time. */
export const MAX_STEPS = 2_000_000_000

/** The steps that an effect costs, such as a message or a log line. A loop that only sends messages reaches `limits.pending` first. */
export const STEPS_PER_EFFECT = 1_000
/** The final fraction of the step limit, during which stacks are recorded to locate the infinite loop. */
const STACK_SAMPLING_SHARE = 0.01

/**
 * Returns the heartbeat from which a watchdog thread detects that uninstrumented code blocks this thread. The first number counts events.
 * The second is the seed plus 1 while a world runs, and otherwise 0. The watchdog stores shared memory under this symbol.
 */
const getThreadHeartbeat = (): Float64Array =>
  (Reflect.get(globalThis, Symbol.for('seedbed.pulse')) as Float64Array | undefined) ?? new Float64Array(2)

/** Returns the node of the event, or the node whose handler has started the running promise and not returned it. */
const getActiveNode = (): NodeId | undefined => actingTurn()?.node?.id ?? getCurrentEvent()?.node

/** The error of a handler that has reached `limits.steps`. Its stack begins at the loop. @internal */
export class EndlessError extends Error {
  override readonly name = 'EndlessError'

  constructor(limit: number, frames: readonly string[]) {
    super(
      `it has taken more than ${limit} steps for one event. Look for an endless loop, or raise limits.steps`,
    )
    this.stack = [`${this.name}: ${this.message}`, ...frames].join('\n')
  }
}
shareClassIdentity('EndlessError', EndlessError)

/**
 * Counts the steps of the current event, and stops a handler that takes too many. The count does not depend on the machine or its load, so the
 * handler is stopped at the same point in every run.
 */
export class StepLimit implements StepBudget {
  effects = 0
  hasStopped = false
  private readonly pulse = getThreadHeartbeat()
  private spent = 0
  private granted = 0
  private readonly batch: number
  /** The stacks of the loops and functions that ran just before the limit, by offset. */
  private examined: Map<number, readonly string[]> | undefined

  /**
   * @param endless - reports the error, and stops the node. It ignores a node that has crashed during the event, because its `env` calls no
   * longer work, so its loop is not a bug
   * @param acting - returns the node whose code is running
   */
  constructor(
    readonly limit: number,
    private readonly endless: (node: NodeId, error: EndlessError) => void,
    private readonly acting = getActiveNode,
  ) {
    this.batch = Math.min(STEP_BATCH_SIZE, Math.floor(limit * STACK_SAMPLING_SHARE))
  }

  occupy(seed: number | undefined): void {
    this.pulse[0]++
    this.pulse[1] = seed === undefined ? 0 : seed + 1
  }

  begin(): void {
    this.pulse[0]++
    this.hasStopped = false
    this.spent = this.effects = 0
    counter.left = this.granted = this.batch
    this.examined = undefined
  }

  /** Adds steps to the event. Returns the number that it may still take. */
  private spend(steps: number): number {
    this.spent += steps
    return this.limit - this.spent - this.effects * STEPS_PER_EFFECT
  }

  refill(offset: number): void {
    const isOfHandler = this.acting() !== undefined || getLightGuard()?.handles === true
    const rest = isOfHandler ? this.spend(this.granted - counter.left) : Infinity
    const examines = rest < 2 * this.batch + this.limit * STACK_SAMPLING_SHARE
    counter.left = this.granted = examines ? 0 : this.batch
    if (!examines) return
    const stacks = (this.examined ??= new Map<number, readonly string[]>())
    if (!stacks.has(offset)) stacks.set(offset, outsideHandlers(captureFullStack))
    if (rest >= 0) return
    // The outermost loop is the one that does not end: it has the shortest stack, and begins before the loops in it.
    const [[, frames]] = [...stacks].sort(([a, one], [b, other]) => one.length - other.length || a - b)
    this.stop(frames)
  }

  stop(frames: readonly string[]): never {
    const node = this.acting()
    this.hasStopped = true
    // A light guard does not know which node created a promise, so the run is repeated with a close guard.
    if (node === undefined) getLightGuard()?.suspect()
    else this.endless(node, new EndlessError(this.limit, frames))
    throw CRASH_SIGNAL
  }
}
