import type { Verdict } from '../../../../src/checks/check/index.js'
import type { Operation } from '../../../../src/checks/history/index.js'
import type { Random } from '../random.js'

export type History = readonly Operation[]

/** A checker with its independent judge. */
export interface Row {
  /** The name of the checker. Rows with one name are added up. */
  readonly name: string
  /** The exported functions that the row judges. */
  readonly covers: readonly string[]
  readonly generate: (random: Random) => History
  /** The verdict by the definition. `unknown`: the history has nothing to judge, or is outside of the definition. */
  readonly judge: (history: History) => Verdict
  readonly check: (history: History) => Verdict
}

/** A system for one random history. */
export interface System {
  input(): object
  /** Executes an operation correctly, and returns its answer. */
  apply(input: any, process: number): unknown
  /** Returns an answer that may be wrong. */
  corrupt(input: any, output: any): unknown
}

/**
 * Returns a generator of histories with up to 7 operations. Their times overlap and are often equal. Operations fail, end with `info` or
 * never complete, and the last two kinds take effect late or never. In half of the histories, answers are corrupted and failed operations
 * take effect.
 */
export const historiesOf =
  (create: (random: Random) => System) =>
  (random: Random): History => {
    const system = create(random)
    const wrong = random.pick([0, 0, 0.4, 0.7])
    const freeFrom: number[] = []
    let now = 0
    const plans = Array.from({ length: 4 + random.below(4) }, (_, id) => {
      const invoked = (now += random.below(3))
      const completed = invoked + random.pick([0, 0, 1, 1, 4])
      const outcome = random.chance(0.75) ? 'ok' : random.pick(['fail', 'info', 'info', undefined] as const)
      let process = random.below(2)
      while (freeFrom[process] > invoked) process++
      freeFrom[process] = outcome === undefined ? Infinity : completed
      const at = invoked + random.next() * (outcome === 'ok' ? completed - invoked : 6)
      const operation: Operation = {
        id,
        process,
        input: system.input(),
        invoked,
        ...(outcome && { outcome, completed }),
      }
      return { operation, at }
    })
    for (const plan of plans.toSorted((a, b) => a.at - b.at)) {
      const { input, outcome, process } = plan.operation
      if (outcome !== 'ok' && !random.chance(outcome === 'fail' ? wrong : 0.6)) continue
      const output = system.apply(input, process as number)
      if (outcome === 'ok')
        plan.operation = {
          ...plan.operation,
          output: random.chance(wrong) ? system.corrupt(input, output) : output,
        }
    }
    return plans.map(({ operation }) => operation)
  }

/** Returns the operations with one of these names that may have taken effect. */
export const possible = (history: History, ...names: string[]): Operation[] =>
  history.filter(({ input, outcome }) => names.includes(input.f) && outcome !== 'fail')

export const answered = (history: History, ...names: string[]): Operation[] =>
  possible(history, ...names).filter(({ outcome }) => outcome === 'ok')

export const somePair = <T>(items: readonly T[], holds: (a: T, b: T) => boolean): boolean =>
  items.some((a, i) => items.some((b, j) => i !== j && holds(a, b)))

export const subsets = <T>(items: readonly T[]): T[][] =>
  items.reduce<T[][]>((all, item) => [...all, ...all.map((some) => [...some, item])], [[]])

export const verdictOf = (isViolated: boolean, canJudge: boolean): Verdict =>
  isViolated ? 'violation' : canJudge ? 'ok' : 'unknown'
