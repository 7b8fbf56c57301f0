import { appendWarningCode } from '../../engine/input/index.js'
import { interpretAsBoolean } from './return-values.js'
import { ReturnedStringClassifier } from './returned-strings.js'

const AMBIGUOUS_STRING_WARNING = appendWarningCode(
  'ambiguous-string',
  'returned a string, which counts as true. If it is a name, return Boolean(name). If it describes a violation, return false or use ensure',
)

/** The warning for a predicate such as `done || 'not yet'`, which is always truthy. The caller prefixes the name of the check or call. */
export const TRUTHY_STRING_WARNING = appendWarningCode(
  'truthy-string',
  'returned a string on its first call. A string counts as true, so return true or false',
)

/**
 * Returns whether a predicate's result is a string that may be an error message, although it is truthy. Node ids such as `n1` are
 * exempt.
 */
export const isAmbiguousString = (answer: unknown, nodes: readonly { readonly id: string }[]): boolean =>
  typeof answer === 'string' && answer !== '' && !nodes.some(({ id }) => id === answer)

/** Evaluates a user's predicate during one run, and records suspicious return values. */
export class PredicateEvaluator<T> {
  private isAsked = false
  private wasTrue = false
  private texts: ReturnedStringClassifier<T> | undefined
  /**
   * The first returned string that may be an error message. If the predicate later returns `true`, it must have the form
   * `ok || 'message'`, so this string is then reported as a violation.
   */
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

  /**
   * Evaluates a predicate that must hold, and returns true, false or an error message. A returned string counts as an error message if the
   * predicate built it and can also return `true`, as in `ok || 'oversold'`. Other strings, as in `leader?.name`, count as true.
   */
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
