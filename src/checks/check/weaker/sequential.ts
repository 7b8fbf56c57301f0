import { checkWithAndWithoutKeys } from '../keys.js'
import { prepareHistory } from '../prepare-history.js'
import { parseOptions, STEP_BUDGET_OPTION } from '../../../engine/input/parse-options.js'
import type { Operation } from '../../history/operation.js'
import { callModelStep, assertKnownOperations, type Model } from '../model.js'
import { partitionHistory } from '../linearizability/check-linearizability.js'
import { guessOrder, mergeOrders } from '../linearizability/guess-order.js'
import { adaptToNullElements } from '../linearizability/null-elements.js'
import type { Verdict } from '../linearizability/result.js'
import { searchWithModel } from '../own-model/own-model.js'
import { instanceKey, valueKey } from '../values.js'
import {
  DEFAULT_MEMORY_MB,
  MAP_ENTRY_BYTES,
  measurePrimitive,
  MEGABYTE,
  MEMORY_OPTION,
  StateSizeEstimator,
} from '../memory-budget.js'
import { describeSearchLimit, type SearchLimit } from '../linearizability/search-limit.js'

/** The result of {@link checkSequentialConsistency}. @public */
export interface SequentialResult {
  readonly verdict: Verdict
  /** How often the search appended an operation to a candidate order, including steps that it undid. */
  readonly steps: number
  /** For the verdict `ok`: a legal order of the operations that keeps each process's own order. Otherwise the longest legal prefix found. */
  readonly order: readonly Operation[]
  /** The reason for the verdict `unknown`. After a limit, it says how far the search got, and names the option to raise. */
  readonly undecided?: string
}

/**
 * Checks whether a history is sequentially consistent (Lamport 1979): whether there is one order of all operations that keeps the order of
 * each process and that `model` allows. Real time is ignored. The parts of the state cannot be checked separately, because this property
 * does not compose.
 *
 * An operation with unknown outcome may take effect at any position after the earlier operations of its process, or never.
 *
 * @param options.steps the maximum number of search steps (default 2 million); beyond it, the verdict is `unknown`
 * @param options.memory the memory for stored states, in MB (default 256); beyond it, the verdict is `unknown`
 * @example
 * ```ts
 * checkSequentialConsistency(history, kv()).verdict
 * ```
 * @public
 */
export function checkSequentialConsistency<S, I, O>(
  operations: readonly Operation<I, O>[],
  model: Model<S, I, O>,
  options: { steps?: number; memory?: number } = {},
): SequentialResult {
  parseOptions('checkSequentialConsistency', options, { steps: STEP_BUDGET_OPTION, memory: MEMORY_OPTION })
  const { steps: budget = 2_000_000, memory = DEFAULT_MEMORY_MB } = options
  const check = (history: readonly Operation[]): SequentialResult =>
    searchOrder(history, model, budget, memory)
  return checkWithAndWithoutKeys(operations, model, check, (undecided) => ({ undecided }))
}

function searchOrder(
  operations: readonly Operation[],
  model: Model,
  budget: number,
  memory: number,
): SequentialResult {
  const { history, model: prepared } = prepareHistory(operations, model)
  return searchWithModel(prepared, history, budget, (single, steps) => {
    assertKnownOperations(history, single)
    const search = (most: number): SequentialResult =>
      new SequentialOrderSearch(history, adaptToNullElements(single, history)).run(most, memory)
    const short = Math.min(steps, STEPS_BEFORE_GUESS + 2 * history.length)
    if (short === steps || history.every(({ outcome }) => outcome === 'ok' || outcome === 'fail'))
      return search(steps)
    const first = search(short)
    if (first.verdict !== 'unknown') return first
    return guessLinearization(history, single, steps, memory) ?? search(steps)
  })
}

/** With unanswered operations, an order is guessed after this many steps, plus two for each operation. */
const STEPS_BEFORE_GUESS = 1_000

/** A linearization is sequentially consistent if it keeps the order of each process. Real time makes it far easier to find. */
function guessLinearization(
  history: readonly Operation[],
  model: Model,
  budget: number,
  megabytes: number,
): SequentialResult | undefined {
  const orders: (readonly Operation[])[] = []
  let steps = 0
  for (const { operations } of partitionHistory(history, model)) {
    const guess = guessOrder(operations, model, budget - steps, megabytes * MEGABYTE)
    if (!guess.order) return undefined
    steps += guess.steps
    orders.push(guess.order)
  }
  const order = mergeOrders(orders)
  const latest = new Map<string | number, Operation>()
  for (const operation of order) {
    const before = latest.get(operation.process)
    if (!before || compareInvocations(before, operation) < 0) latest.set(operation.process, operation)
    else if (operation.outcome === 'ok') return undefined
  }
  return { verdict: 'ok', steps, order }
}

const compareInvocations = (a: Operation, b: Operation): number => a.invoked - b.invoked || a.id - b.id

/**
 * The operations of one process, in order. An operation with unknown outcome forms its own sequence, and has to wait for `after` operations of
 * `process`.
 */
interface ProcessSequence {
  readonly operations: readonly Operation<unknown, unknown>[]
  readonly optional: boolean
  readonly process: number
  readonly after: number
}

class SequentialOrderSearch {
  private readonly lines: ProcessSequence[] = []
  private readonly at: number[]
  private readonly states = new Map<string, unknown>()
  private readonly order: Operation[] = []
  private longest: Operation[] = []
  private readonly seen = new Set<string>()
  private readonly split: boolean
  private steps = 0
  private readonly sizes = new StateSizeEstimator()
  /** The memory of `seen`, and of the states of the current order. */
  private bytes = 0

  constructor(
    operations: readonly Operation[],
    private readonly model: Model,
  ) {
    this.split = operations.every(({ input }) => model.partition?.(input) !== undefined)
    const processes = new Map<string | number, Operation[]>()
    for (const operation of [...operations].sort(compareInvocations)) {
      if (operation.outcome === 'fail') continue
      const own = processes.get(operation.process) ?? []
      processes.set(operation.process, own)
      if (operation.outcome === 'ok') own.push(operation)
      else if (!model.pure?.(operation.input, undefined)) {
        const process = [...processes.keys()].indexOf(operation.process)
        this.lines.push({ operations: [operation], optional: true, process, after: own.length })
      }
    }
    this.lines.unshift(
      ...[...processes.values()].map((own, process) => ({
        operations: own,
        optional: false,
        process,
        after: 0,
      })),
    )
    this.at = this.lines.map(() => 0)
  }

  run(budget: number, megabytes: number): SequentialResult {
    // Each frame stores the next process sequence to try. When all have been tried, the search backtracks by one operation.
    const frames: { line: number; before: unknown; part: string; next: number; bytes: number }[] = []
    let next = 0
    this.seen.add(this.key())
    for (;;) {
      if (this.complete()) return { verdict: 'ok', steps: this.steps, order: this.order }
      if (this.steps > budget) return this.giveUp('steps', this.steps)
      if (this.bytes > megabytes * MEGABYTE) return this.giveUp('memory', megabytes)
      const placed = this.advance(next)
      if (placed) {
        frames.push(placed)
        next = 0
        continue
      }
      if (this.order.length > this.longest.length) this.longest = [...this.order]
      const frame = frames.pop()
      if (!frame) return { verdict: 'violation', steps: this.steps, order: this.longest }
      this.order.pop()
      this.at[frame.line]--
      this.states.set(frame.part, frame.before)
      this.bytes -= frame.bytes
      next = frame.next
    }
  }

  private giveUp(option: SearchLimit['option'], amount: number): SequentialResult {
    const order = this.order.length > this.longest.length ? this.order : this.longest
    const operations = this.lines.reduce((sum, line) => sum + line.operations.length, 0)
    const undecided = describeSearchLimit({ option, amount, ordered: order.length, operations })
    return { verdict: 'unknown', steps: this.steps, order, undecided }
  }

  private complete(): boolean {
    return this.lines.every(({ operations, optional }, l) => optional || this.at[l] === operations.length)
  }

  /**
   * Extends the candidate order by one operation. Tries the next operation of each process, from index `from` on, and skips those that are
   * illegal or lead to a visited search state.
   */
  private advance(from: number) {
    for (let l = from; l < this.lines.length; l++) {
      const { operations, process, after } = this.lines[l]
      if (this.at[l] === operations.length || this.at[process] < after) continue
      const operation = operations[this.at[l]]
      const { input, outcome } = operation
      const part = this.split ? valueKey(this.model.partition?.(input)) : ''
      const before: unknown = this.states.has(part) ? this.states.get(part) : this.model.init()
      const output: unknown = outcome === 'ok' ? operation.output : undefined
      const state = callModelStep(this.model, before, input, output)
      if (state === undefined) continue
      this.steps++
      this.at[l]++
      this.states.set(part, state)
      const key = this.key()
      if (this.seen.has(key)) {
        this.at[l]--
        this.states.set(part, before)
        continue
      }
      this.seen.add(key)
      const bytes = state === before ? 0 : this.sizes.estimate(state, key)
      this.bytes += MAP_ENTRY_BYTES + measurePrimitive(key) + bytes
      this.order.push(operation)
      // Delaying a legal read-only operation never helps, so backtracking need not try other processes at this position.
      const next = this.model.pure?.(input, output) ? this.lines.length : l + 1
      return { line: l, before, part, next, bytes }
    }
    return undefined
  }

  private key(): string {
    const identity = this.model.identity?.bind(this.model) ?? instanceKey
    const initial = identity(this.model.init())
    const states = [...this.states]
      .map(([part, state]) => [part, identity(state)] as const)
      .filter(([, state]) => state !== initial)
    states.sort(([a], [b]) => (a < b ? -1 : 1))
    return `${this.at.join()} ${states.map(([part, state]) => `${part}=${state}`).join()}`
  }
}
