import { actingTurn } from './acting.js'
import { wholeStack } from './guard/calling-line.js'
import { outsideHandlers } from './guard/index.js'
import { CRASH_SIGNAL } from './host-env.js'
import type { SimNode } from './sim-node.js'

/** The default of `limits.steps`: some seconds of CPU time. */
export const MOST_STEPS = 2_000_000_000

/** The name of the global variable through which compiled code counts its steps. */
export const COUNTER = '$seedbedSteps'

/** The steps that code may take before it has to ask for more. */
const BATCH = 100_000
/** The steps that an effect costs, such as a message or a log line. */
const EFFECT = 5_000
/** The part of the limit, at its end, in which each step is examined to find the loop. */
const EXAMINED = 0.01

/** Compiled code subtracts its steps from `left`. Below 0 it calls `refill` with the offset of the loop or function in its file. */
interface Counter {
  left: number
  refill(offset: number): void
}

// A process may load this module twice, and both copies must use one counter.
if (!(COUNTER in globalThis)) {
  const value: Counter = {
    left: BATCH,
    refill(offset) {
      const turn = actingTurn()
      if (turn?.node == null) value.left = BATCH
      else turn.steps.refill(offset)
    },
  }
  Object.defineProperty(globalThis, COUNTER, { value })
}

const counter = Reflect.get(globalThis, COUNTER) as Counter

/** The error of a handler that has reached `limits.steps`. Its stack begins at the loop. */
export class EndlessError extends Error {
  override readonly name = 'EndlessError'

  constructor(limit: number, frames: readonly string[]) {
    super(
      `it has taken more than ${limit} steps for one event. Look for an endless loop, or raise limits.steps`,
    )
    this.stack = [`${this.name}: ${this.message}`, ...frames].join('\n')
  }
}

/**
 * Counts the steps of the current event, and stops a handler that takes too many. The count does not depend on the machine or its load, so the
 * handler is stopped at the same point in every run.
 */
export class Steps {
  /** The number of effects of the event. */
  effects = 0
  private spent = 0
  private granted = 0
  private readonly batch: number
  /** The stacks of the loops and functions that ran just before the limit, by offset. */
  private examined: Map<number, readonly string[]> | undefined

  /** @param endless - reports the error, and stops the acting node */
  constructor(
    readonly limit: number,
    private readonly endless: (node: SimNode, error: EndlessError) => void,
  ) {
    this.batch = Math.min(BATCH, Math.floor(limit * EXAMINED))
  }

  /** Begins the count of an event. */
  begin(): void {
    this.spent = this.effects = 0
    counter.left = this.granted = this.batch
    this.examined = undefined
  }

  /** Adds steps to the event. Returns the number that it may still take. */
  spend(steps: number): number {
    this.spent += steps
    return this.limit - this.spent - this.effects * EFFECT
  }

  refill(offset: number): void {
    const rest = this.spend(this.granted - counter.left)
    const examines = rest < 2 * this.batch + this.limit * EXAMINED
    counter.left = this.granted = examines ? 0 : this.batch
    if (!examines) return
    const stacks = (this.examined ??= new Map<number, readonly string[]>())
    if (!stacks.has(offset)) stacks.set(offset, outsideHandlers(wholeStack))
    if (rest >= 0) return
    // The outermost loop is the one that does not end: it has the shortest stack, and begins before the loops in it.
    const [[, frames]] = [...stacks].sort(([a, one], [b, other]) => one.length - other.length || a - b)
    this.stop(frames)
  }

  /** Stops the handler. Each further step of the event throws again, so the handler cannot catch the error and go on. */
  stop(frames: readonly string[]): never {
    const node = actingTurn()?.node
    // A node that has crashed during its event gets no real answers, so its loop is not a mistake.
    if (node?.up === true) this.endless(node, new EndlessError(this.limit, frames))
    throw CRASH_SIGNAL
  }
}
