import { findThrowLocation } from '../../../engine/input/index.js'
import type { NodeId, RandomStream } from '../../../engine/kernel/index.js'
import { counter } from '../../../engine/kernel/active-turn.js'
import { CRASH_SIGNAL } from '../../../engine/kernel/host-env.js'
import { CrashUnwinder } from '../../../engine/kernel/crash-unwinder.js'
import { STEP_COST_PER_SIDE_EFFECT, MAX_STEPS, StepLimit } from '../../../engine/kernel/steps.js'
import { PlainStyleError } from '../plain-style-error.js'
import { HandlerExecution } from './handler-execution.js'

/**
 * The maximum number of sends, writes and flushes in one handler call. Each write copies its file, so an endless loop of writes would take
 * hours to reach the general limit, `MAX_STEPS`.
 */
const MAX_EFFECTS = 10_000
/**
 * The maximum number of random draws in one handler call. The model checker branches on each value of a draw, so a loop that draws until it
 * gets a certain value would never end.
 */
const MAX_RANDOM_DRAWS_PER_EVENT = 1_000

/** Stops infinite loops in a node's handlers by counting steps. Such a loop is an error of the exploration, because its event leads to no state. */
export class LoopGuard {
  private readonly limit: StepLimit
  private step!: HandlerExecution
  private event = 0
  private readonly remains = new CrashUnwinder()
  /** Absorbs the effects of a handler that continues after a crash or an unsupported call. */
  private scratch: HandlerExecution | undefined

  /** @param hasChoices - whether the model checker tries several values for each random draw */
  constructor(
    private readonly id: NodeId,
    private readonly hasChoices: boolean,
  ) {
    this.limit = new StepLimit(
      MAX_STEPS,
      (_, error) => (this.step.refusal ??= this.endless(`taken more than ${MAX_STEPS} steps`, error)),
      () => id,
    )
  }

  /** The random stream for a handler that continues after a crash or an unsupported call. */
  get random(): RandomStream {
    return this.remains.random
  }

  begin(step: HandlerExecution): void {
    this.step = step
    this.event++
    this.scratch = undefined
    this.limit.begin()
    counter.withoutWorld = this
  }

  end(): void {
    counter.withoutWorld = undefined
  }

  /** Called when instrumented code has used up its loop counter. Refills the counter, or throws if the handler has run too long or crashed. */
  refill(offset: number): void {
    if (this.step.isOver) throw CRASH_SIGNAL
    this.limit.refill(offset)
  }

  /**
   * Counts an `env` call towards the loop limits, and returns the record for its side effect. If the handler continues after a crash or an
   * unsupported call, this throws or returns a dummy record; see `CrashUnwinder`.
   */
  use(): HandlerExecution {
    const { step } = this
    if (step.isOver) return this.afterEnd(step)
    if (step.effects > MAX_EFFECTS)
      step.refuse(this.endless(`sent or written more than ${MAX_EFFECTS} times`))
    if (this.hasChoices && step.taken.length > MAX_RANDOM_DRAWS_PER_EVENT)
      step.refuse(this.endless(`drawn more than ${MAX_RANDOM_DRAWS_PER_EVENT} random numbers`))
    // Charge steps for each `env` call, so that uninstrumented code is stopped too.
    if ((counter.left -= STEP_COST_PER_SIDE_EFFECT) < 0) this.limit.refill(Infinity)
    return step
  }

  private afterEnd({ disk, refusal }: HandlerExecution): HandlerExecution {
    // Make an instrumented loop stop in its next iteration.
    counter.left = 0
    if (this.remains.throwsIn(this.event)) throw refusal ?? CRASH_SIGNAL
    return (this.scratch ??= new HandlerExecution(new Set(), disk, true, [], Infinity))
  }

  private endless(excess: string, error = new Error()): PlainStyleError {
    const place = findThrowLocation(error)?.place
    const where = place === undefined ? '' : ` at ${place}`
    return new PlainStyleError(
      this.id,
      `it does not return from the loop${where}: it has ${excess} for one event. Look for an endless loop. If the loop does end, explore a smaller case, or divide its work among several events with a timer`,
    )
  }
}
