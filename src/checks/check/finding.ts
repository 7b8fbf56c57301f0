import { findingOf, giving, UnusableCheck, WrongAnswer } from './answers.js'
import {
  containsAsync,
  HAS_ASYNC,
  hasNoEffect,
  type Judge,
  lacksReturn,
  maySay,
  returnsOnlyFalse,
} from './function-source.js'

const EXPECTED = 'a sentence that says what is violated'

/**
 * Reads the answers of one check during a run, like `findingOf`. Here `false` means that all is well, and in `ensure` it means the opposite. So
 * the first `false` of each function is compared with its source.
 */
export class Findings {
  private readonly doubted = new Set<string>()
  private readonly examined = new Set<Judge>()

  /** @throws UnusableCheck for an answer of the wrong type, or if the function returns false and can return no sentence */
  read(answer: unknown, judge: Judge): string | undefined {
    if (answer === false && !this.examined.has(judge)) this.examine(judge)
    return findingOf(answer)
  }

  /** Examines the functions that are all that a check has. @throws UnusableCheck if none can return or throw anything */
  expectAnswer(judges: readonly Judge[]): void {
    if (judges.some(containsAsync)) this.doubt(HAS_ASYNC)
    if (!judges.every(lacksReturn)) return
    if (judges.length > 0 && judges.every(hasNoEffect))
      throw new UnusableCheck(`can find nothing, because its function has no return; expected ${EXPECTED}`)
    this.doubt(`has no function with a return, so it can report nothing. Return ${EXPECTED}`)
  }

  private doubt(sentence: string): void {
    this.doubted.add(sentence)
  }

  /** Returns what is suspicious so far; see `Monitor.doubts`. */
  doubts(): string[] {
    return [...this.doubted]
  }

  private examine(judge: Judge): void {
    this.examined.add(judge)
    const meaning = 'false, which means here that the property holds'
    if (returnsOnlyFalse(judge))
      throw new UnusableCheck(`returned ${meaning}, and can return nothing else; expected ${EXPECTED}`)
    if (!maySay(judge)) this.doubt(`returns ${meaning}. To report a violation, return ${EXPECTED}`)
  }
}

/**
 * Returns a function that asks a judge of the user, and gives its sentence or undefined. `false` is refused, because it is what `output === expected` gives for a violation.
 * @internal
 */
export function sentenceFrom<T>(judge: (given: T) => unknown): (given: T) => string | undefined {
  const ask = giving(judge, EXPECTED)
  return (given) => {
    const answer = ask(given)
    if (answer === false) throw new WrongAnswer(answer, `${EXPECTED}, or undefined if nothing is`)
    return findingOf(answer)
  }
}
