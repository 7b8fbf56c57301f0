import { MEGABYTE } from '../memory-budget.js'

/** The memory with which a search begins. It gets more if it stops making progress, or if its states are small. */
const INITIAL_LIMIT_BYTES = 32 * MEGABYTE

/** Below this, computing states again costs more than their memory is worth. */
const MIN_BYTES_PER_STEP_TO_FORGET_EARLY = 4096

/** A search makes progress if it needs at most this many steps for each operation that it gains, or rules out. */
const MAX_STEPS_PER_OPERATION = 256

/**
 * Decides what the linearizability search does when its memory is full. A search that moves steadily through the history, forwards or
 * backwards, needs only its recent states.
 */
export class MemoryPolicy {
  /** The bytes that the search may use now. */
  limit: number
  private highest = 0
  /** The lowest frontier since the highest one. */
  private lowest = 0
  private gained = 0
  private stepsBefore = 0
  /** Whether the search has filled its whole budget without progress. After a second time, it would mostly repeat forgotten work. */
  private isStalled = false

  constructor(private readonly budget: number) {
    this.limit = Math.min(budget, INITIAL_LIMIT_BYTES)
  }

  /** Records the number of completed operations that the current order is past. */
  track(frontier: number): void {
    if (frontier > this.highest) {
      this.gained += frontier - this.highest
      this.highest = this.lowest = frontier
    } else if (frontier < this.lowest) {
      this.gained += this.lowest - frontier
      this.lowest = frontier
    }
  }

  /** Called when the search uses more than `limit`. */
  decide(steps: number): 'continue' | 'forget' | 'stop' {
    const hasProgress = this.gained * MAX_STEPS_PER_OPERATION > steps - this.stepsBefore
    const isSmall = this.limit < MIN_BYTES_PER_STEP_TO_FORGET_EARLY * (steps - this.stepsBefore)
    this.gained = 0
    this.stepsBefore = steps
    if ((isSmall || !hasProgress) && this.limit < this.budget) {
      this.limit = Math.min(this.budget, 2 * this.limit)
      return 'continue'
    }
    if (!hasProgress && this.isStalled) return 'stop'
    this.isStalled = !hasProgress
    return 'forget'
  }
}
