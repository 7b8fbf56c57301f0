import { thrownAt } from '../../../engine/input/index.js'
import { counter, CRASH_SIGNAL, type NodeId, type RandomStream } from '../../../engine/kernel/index.js'
import { Remains } from '../../../engine/kernel/remains.js'
import { EFFECT, MOST_STEPS, StepLimit } from '../../../engine/kernel/steps.js'
import { PlainStyleError } from './snapshots.js'
import { Step } from './step.js'

/** The maximum number of effects per event. Each write copies its file, so a loop of writes would take hours to reach the step limit. */
const MOST_EFFECTS = 10_000
/** The maximum number of random draws per event, if each has several values. A rejection sampling loop would branch forever. */
const MOST_DRAWS = 1_000

/** Stops infinite loops in a node's handlers by counting steps. Such a loop is an error of the exploration, because its event leads to no state. */
export class LoopGuard {
  private readonly limit: StepLimit
  private step!: Step
  private event = 0
  private readonly remains = new Remains()
  /** Absorbs the effects of a handler that continues after a crash or an unsupported call. */
  private scratch: Step | undefined

  /** @param hasChoices - whether a draw has several results */
  constructor(
    private readonly id: NodeId,
    private readonly hasChoices: boolean,
  ) {
    this.limit = new StepLimit(
      MOST_STEPS,
      (_, error) => (this.step.refusal ??= this.endless(`taken more than ${MOST_STEPS} steps`, error)),
      () => id,
    )
  }

  /** The random stream for a handler that continues after a crash or an unsupported call. */
  get random(): RandomStream {
    return this.remains.random
  }

  begin(step: Step): void {
    this.step = step
    this.event++
    this.scratch = undefined
    this.limit.begin()
    counter.withoutWorld = this
  }

  end(): void {
    counter.withoutWorld = undefined
  }

  /** Grants instrumented code more steps, or stops it at the step limit. */
  refill(offset: number): void {
    if (this.step.isOver) throw CRASH_SIGNAL
    this.limit.refill(offset)
  }

  /** Counts a use of the environment, and returns the step that records its effect. After the end of the step, it throws or has no effect; see `Remains`. */
  use(): Step {
    const { step } = this
    if (step.isOver) return this.afterEnd(step)
    if (step.effects > MOST_EFFECTS)
      step.refuse(this.endless(`sent or written more than ${MOST_EFFECTS} times`))
    if (this.hasChoices && step.taken.length > MOST_DRAWS)
      step.refuse(this.endless(`drawn more than ${MOST_DRAWS} random numbers`))
    // Charge steps for each `env` call, so that uninstrumented code is stopped too.
    if ((counter.left -= EFFECT) < 0) this.limit.refill(Infinity)
    return step
  }

  private afterEnd({ disk, refusal }: Step): Step {
    // Make an instrumented loop stop in its next iteration.
    counter.left = 0
    if (this.remains.throwsIn(this.event)) throw refusal ?? CRASH_SIGNAL
    return (this.scratch ??= new Step(new Set(), disk, true, [], Infinity))
  }

  private endless(excess: string, error = new Error()): PlainStyleError {
    const place = thrownAt(error)?.place
    const where = place === undefined ? '' : ` at ${place}`
    return new PlainStyleError(
      this.id,
      `it does not return from the loop${where}: it has ${excess} for one event. Look for an endless loop. If the loop does end, explore a smaller case, or divide its work among several events with a timer`,
    )
  }
}
