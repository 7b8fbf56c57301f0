import { withCode } from '../../engine/input/index.js'
import { interpretAsBoolean } from './return-values.js'
import { ReturnedStringClassifier } from './returned-strings.js'

const AMBIGUOUS_STRING_WARNING = withCode(
  'ambiguous-string',
  'returned a string, which counts as true. If it is a name, return Boolean(name). If it describes a violation, return false or use ensure',
)

/** The warning for a predicate such as `done || 'not yet'`. It is printed after the name of a check or a call. */
export const TRUTHY_STRING_WARNING = withCode(
  'truthy-string',
  'returned a string on its first call. A string counts as true, so return true or false',
)

/** Returns whether a predicate returned a string that may be meant as false. Node names are exempt. */
export const isAmbiguousString = (answer: unknown, nodes: readonly { readonly id: string }[]): boolean =>
  typeof answer === 'string' && answer !== '' && !nodes.some(({ id }) => id === answer)

/** Evaluates a user's predicate during one run, and records suspicious return values. */
export class PredicateEvaluator<T> {
  private isAsked = false
  private wasTrue = false
  private texts: ReturnedStringClassifier<T> | undefined
  /** The first returned string that was not simply read from the nodes. It becomes a violation message if the predicate later returns true. */
  private unclear: string | undefined
  private doubt: string | undefined

  constructor(
    private readonly predicate: (given: T) => unknown,
    private readonly nodes: readonly { readonly id: string }[],
  ) {}

  /** Evaluates a predicate for which false is not a violation. */
  holds(given: T): boolean {
    const answer = this.predicate(given)
    if (!this.isAsked && isAmbiguousString(answer, this.nodes)) this.doubt = TRUTHY_STRING_WARNING
    this.isAsked = true
    return interpretAsBoolean(answer)
  }

  /** Evaluates a predicate that must hold. Returns true, false or an error message: a string that the predicate composed, if it can also return true. */
  requires(given: T): boolean | string {
    const answer = this.predicate(given)
    if (answer === true) {
      this.wasTrue = true
      return this.unclear ?? true
    }
    if (typeof answer !== 'string' || answer === '') return interpretAsBoolean(answer)
    this.texts ??= new ReturnedStringClassifier(this.predicate)
    if (this.texts.isOwn(answer, given) || this.texts.isList(answer, given)) {
      if (this.wasTrue || this.texts.otherAnswers(given).has(true)) return answer
      this.unclear ??= answer
    }
    if (isAmbiguousString(answer, this.nodes)) this.doubt = AMBIGUOUS_STRING_WARNING
    return true
  }

  /** Returns warnings about the predicate's return values so far; see `Monitor.doubts`. */
  doubts(): string[] {
    return this.doubt === undefined ? [] : [this.doubt]
  }
}
