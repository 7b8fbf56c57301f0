import { holds, requirementOf } from './answers.js'
import { containsAsync, HAS_ASYNC, writesTextForFalse } from './function-source.js'

/** The doubt about a text that may describe a violation. A campaign shows it even if only one run has it. */
export const NAME_OR_SENTENCE =
  'has returned a text and never true, so the text counts as true, like a name. If it is a name, return Boolean(name). If it describes a violation, return false or use ensure'

/** A predicate of the user during one run. It reads the answers, and remembers those that may be mistakes. */
export class AskedPredicate<T> {
  private hasAnswered = false
  private isAsked = false
  private hasOddValue = false
  private wasTrue = false
  /** The first text that may be a name such as "Ann Lee", or a sentence. */
  private unclear: string | undefined

  constructor(private readonly predicate: (given: T) => unknown) {}

  /** Asks a predicate that may be true or false. */
  holds(given: T): boolean {
    const answer = this.ask(given)
    if (typeof answer === 'string' && /\s/.test(answer)) this.hasOddValue = true
    return holds(answer, this.predicate)
  }

  /** Asks a predicate that must hold. Returns true, false or its sentence. A text is a sentence only if the predicate also answers with true. */
  requires(given: T): boolean | string {
    const answer = this.ask(given)
    if (answer === true) {
      this.wasTrue = true
      return this.unclear ?? true
    }
    this.hasOddValue = true
    const found = requirementOf(answer, this.predicate)
    if (typeof found !== 'string' || this.wasTrue || writesTextForFalse(this.predicate)) return found
    this.unclear ??= found
    return true
  }

  /** Returns what is suspicious about its answers so far; see `Monitor.doubts`. */
  doubts(): string[] {
    if (this.unclear !== undefined) return [NAME_OR_SENTENCE]
    if (containsAsync(this.predicate)) return [HAS_ASYNC]
    if (this.hasOddValue)
      return ['returns values such as texts, numbers or lists, which count as true. Return true or false']
    // `find` returns undefined as long as all is well.
    if (!this.isAsked || this.hasAnswered || /\.find\(/.test(String(this.predicate))) return []
    return ['has only returned undefined. Return true or false']
  }

  private ask(given: T): unknown {
    const answer = this.predicate(given)
    this.isAsked = true
    this.hasAnswered ||= answer !== undefined
    return answer
  }
}
