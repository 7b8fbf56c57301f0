import { withCode } from '../../engine/input/index.js'
import { truthOf } from './answers.js'
import { Texts } from './texts.js'

const NAME_OR_SENTENCE = withCode(
  'ambiguous-string',
  'returned a string, which counts as true. If it is a name, return Boolean(name). If it describes a violation, return false or use ensure',
)

/** The warning for a predicate such as `done || 'not yet'`. It is printed after the name of a check or a call. */
export const TEXT_AT_ONCE = withCode(
  'truthy-string',
  'returned a string on its first call. A string counts as true, so return true or false',
)

/** Returns whether a predicate returned a string that may be meant as false. Node names are exempt. */
export const isUnclearText = (answer: unknown, nodes: readonly { readonly id: string }[]): boolean =>
  typeof answer === 'string' && answer !== '' && !nodes.some(({ id }) => id === answer)

/** Evaluates a user's predicate during one run, and records suspicious return values. */
export class AskedPredicate<T> {
  private isAsked = false
  private wasTrue = false
  private texts: Texts<T> | undefined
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
    if (!this.isAsked && isUnclearText(answer, this.nodes)) this.doubt = TEXT_AT_ONCE
    this.isAsked = true
    return truthOf(answer)
  }

  /** Evaluates a predicate that must hold. Returns true, false or an error message: a string that the predicate composed, if it can also return true. */
  requires(given: T): boolean | string {
    const answer = this.predicate(given)
    if (answer === true) {
      this.wasTrue = true
      return this.unclear ?? true
    }
    if (typeof answer !== 'string' || answer === '') return truthOf(answer)
    this.texts ??= new Texts(this.predicate)
    if (this.texts.isOwn(answer, given) || this.texts.isList(answer, given)) {
      if (this.wasTrue || this.texts.otherAnswers(given).has(true)) return answer
      this.unclear ??= answer
    }
    if (isUnclearText(answer, this.nodes)) this.doubt = NAME_OR_SENTENCE
    return true
  }

  /** Returns warnings about the predicate's return values so far; see `Monitor.doubts`. */
  doubts(): string[] {
    return this.doubt === undefined ? [] : [this.doubt]
  }
}
