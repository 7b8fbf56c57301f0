import { UnusableCheck } from '../../checks/check/return-values.js'
import { visibleKey } from '../../checks/check/values.js'
import { readModelResult } from './model-validation.js'
import type { Model } from './model.js'
import { measurePrimitive } from '../../checks/check/memory-budget.js'

/** The number of states whose full contents are stored, and the limit on comparing them with later states that have the same key. */
const MAX_SAMPLED_STATES = 500
const MAX_COMPARISONS = 2000
/** The share of the memory budget for these contents. */
const SAMPLE_SHARE = 1 / 16

/** Keeps the contents of the first states, to detect a `key` that merges different states or a `successors` that mutates its argument. */
export class ModelMistakeDetector<State> {
  /** Whether two different states have had the same key. For example, a key from `JSON.stringify` has `{}` for every Set. */
  hasMerged = false
  bytes = 0
  private readonly contents: (string | undefined)[] = []
  private comparisons = 0

  constructor(
    private readonly model: Model<State, any>,
    private readonly budget: number,
  ) {}

  /** Called with each new state, and its index. */
  found(state: State, index: number): void {
    if (index >= MAX_SAMPLED_STATES || this.bytes > this.budget * SAMPLE_SHARE) return
    this.contents[index] = serializeState(state)
    this.bytes += measurePrimitive(this.contents[index])
  }

  /** Called with a state whose key has been seen before. */
  foundAgain(state: State, index: number): void {
    if (this.comparisons < MAX_COMPARISONS && !this.hasMerged && this.contents[index] !== undefined) {
      this.comparisons++
      this.hasMerged = serializeState(state) !== this.contents[index]
    }
  }

  /** Calls `explore`, which visits the successors of a state. @throws InputError if the call mutates the state */
  exploring(state: State, index: number, explore: () => void): void {
    const before = index < this.contents.length && serializeState(state)
    explore()
    if (before === false || serializeState(state) === before) return
    readModelResult(`successors of the model ${this.model.name}`, () => {
      throw new UnusableCheck(
        'has changed the state that it was given. Copy the state, change the copy, and pass it to visit(action, next)',
      )
    })
  }
}

/** Returns a string that is equal for equal contents; undefined for a state that contains functions or itself. */
export function serializeState(state: unknown): string | undefined {
  try {
    return visibleKey(state)
  } catch {
    return undefined
  }
}
