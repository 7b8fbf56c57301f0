import { actingTurn, STEPS_BETWEEN_LIMIT_CHECKS, counter } from './active-turn.js'
import type { NodeId } from './env.js'
import { captureFullStack } from './guard/calling-line.js'
import { getCurrentEvent, outsideHandlers, getLightGuard } from './guard/context.js'
import { CRASH_SIGNAL } from './host-env.js'
import type { StepBudget } from './turn.js'
import { shareClassIdentity } from '../input/index.js'

/** The default number of steps (such as loop iterations) after which a handler counts as an infinite loop: a few seconds of CPU time. */
export const MAX_STEPS = 2_000_000_000

/** How many steps a send, write or log line counts towards the infinite-loop limit. A loop that only sends hits `limits.pending` first. */
export const STEP_COST_PER_SIDE_EFFECT = 1_000
/** The final fraction of the step limit, during which stacks are recorded to locate the infinite loop. */
const STACK_SAMPLING_STEP_FRACTION = 0.01

/**
 * Returns the shared memory that a watchdog thread polls to detect a hang in uninstrumented code. Index 0 counts events. Index 1 is the seed
 * plus 1 while a simulation runs, and otherwise 0. Without a watchdog, it returns a dummy array.
 */
const getThreadHeartbeat = (): Float64Array =>
  (Reflect.get(globalThis, Symbol.for('seedbed.pulse')) as Float64Array | undefined) ?? new Float64Array(2)

/** Returns the node whose code is running: that of the current event or, in an unawaited promise's callback, the node that created it. */
const getActiveNode = (): NodeId | undefined => actingTurn()?.node?.id ?? getCurrentEvent()?.node

/** The error for a handler in an apparently infinite loop, which has exceeded `limits.steps`. Its stack begins at the loop. @internal */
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
 * Aborts infinite loops by counting a handler's steps, such as loop iterations. Unlike a timeout, the count does not depend on the machine or
 * its load, so the handler is aborted at the same point in every run.
 */
export class StepLimit implements StepBudget {
  effects = 0
  total = 0
  hasStopped = false
  private readonly pulse = getThreadHeartbeat()
  private spent = 0
  private granted = 0
  private readonly batch: number
  /** Stack samples for locating an infinite loop, taken just before the step limit. The key is the source offset of a loop or function. */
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
    this.batch = Math.min(STEPS_BETWEEN_LIMIT_CHECKS, Math.floor(limit * STACK_SAMPLING_STEP_FRACTION))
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

  /** Charges steps to the current event, and returns how many remain before the infinite-loop limit. */
  private spend(steps: number): number {
    this.spent += steps
    this.total += steps
    return this.limit - this.spent - this.effects * STEP_COST_PER_SIDE_EFFECT
  }

  refill(offset: number): void {
    const isOfHandler = this.acting() !== undefined || getLightGuard()?.handles === true
    const rest = isOfHandler ? this.spend(this.granted - counter.left) : Infinity
    const examines = rest < 2 * this.batch + this.limit * STACK_SAMPLING_STEP_FRACTION
    counter.left = this.granted = examines ? 0 : this.batch
    if (!examines) return
    const stacks = (this.examined ??= new Map<number, readonly string[]>())
    if (!stacks.has(offset)) stacks.set(offset, outsideHandlers(captureFullStack))
    if (rest >= 0) return
    // Blame the outermost loop, since inner loops may well terminate. It has the shortest stack and, among those, the lowest source offset.
    const [[, frames]] = [...stacks].sort(([a, one], [b, other]) => one.length - other.length || a - b)
    this.stop(frames)
  }

  stop(frames: readonly string[]): never {
    const node = this.acting()
    this.hasStopped = true
    // The determinism guard's fast mode cannot tell which node a promise callback belongs to, so request a rerun in the precise mode.
    if (node === undefined) getLightGuard()?.suspect()
    else this.endless(node, new EndlessError(this.limit, frames))
    throw CRASH_SIGNAL
  }
}
