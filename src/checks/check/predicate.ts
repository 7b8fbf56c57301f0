import { truthOf } from './answers.js'
import { Texts } from './texts.js'

const NAME_OR_SENTENCE =
  'has returned a text that counts as true, like a name. If it is a name, return Boolean(name). If it describes a violation, return false or use ensure'

/** Says that a condition may be `done || 'not yet'`. It follows the name of a check or of a call. */
export const TEXT_AT_ONCE =
  'has returned a text as its first answer. A text counts as true, so return true or false'

/** Returns whether the first answer of a condition is a text that may stand for false. The name of a node does not. */
export const isUnclearText = (answer: unknown, nodes: readonly { readonly id: string }[]): boolean =>
  typeof answer === 'string' && answer !== '' && !nodes.some(({ id }) => id === answer)

/** A predicate of the user during one run. It reads the answers, and remembers those that may be mistakes. */
export class AskedPredicate<T> {
  private isAsked = false
  private wasTrue = false
  private texts: Texts<T> | undefined
  /** The first text with a word of the predicate's own. It is a sentence if the predicate returns true later. */
  private unclear: string | undefined
  private doubt: string | undefined

  constructor(
    private readonly predicate: (given: T) => unknown,
    private readonly nodes: readonly { readonly id: string }[],
  ) {}

  /** Asks a predicate that may be true or false. */
  holds(given: T): boolean {
    const answer = this.predicate(given)
    if (!this.isAsked && isUnclearText(answer, this.nodes)) this.doubt = TEXT_AT_ONCE
    this.isAsked = true
    return truthOf(answer)
  }

  /** Asks a predicate that must hold. Returns true, false or its sentence: a text of its own, where it could also return true. */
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

  /** Returns what is suspicious about its answers so far; see `Monitor.doubts`. */
  doubts(): string[] {
    return this.doubt === undefined ? [] : [this.doubt]
  }
}
