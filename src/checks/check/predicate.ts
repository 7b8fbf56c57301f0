import { holds, requirementOf } from './answers.js'
import { containsAsync, HAS_ASYNC } from './function-source.js'

/** A predicate of the user during one run. It reads the answers, and remembers those that may be mistakes. */
export class AskedPredicate<T> {
  private hasAnswered = false
  private isAsked = false
  private hasOddValue = false

  constructor(private readonly predicate: (given: T) => unknown) {}

  /** Asks a predicate that may be true or false. */
  holds(given: T): boolean {
    const answer = this.ask(given)
    if (typeof answer === 'string' && /\s/.test(answer)) this.hasOddValue = true
    return holds(answer, this.predicate)
  }

  /** Asks a predicate that must hold. Returns true, false or its sentence. */
  requires(given: T): boolean | string {
    const answer = this.ask(given)
    if (answer !== true) this.hasOddValue = true
    return requirementOf(answer, this.predicate)
  }

  /** Returns what is suspicious about its answers so far; see `Monitor.doubts`. */
  doubts(): string[] {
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
