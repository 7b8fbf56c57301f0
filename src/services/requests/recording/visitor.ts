import { leavesOf, plain } from '../operation.js'
import type { HttpAnswer } from '../source.js'
import { User } from '../user.js'
import { searchable, valuesLike } from './answer-text.js'
import type { Origin } from './origins.js'
import { valuesAt } from './places.js'
import { isId } from './shapes.js'

/** A value in an answer, with the plain name of its field, or of the segment before it. */
export interface NamedValue {
  readonly name: string
  readonly value: string
}

/** One simulated user of a recording. */
export class Visitor {
  user: User
  /** Its values by the recorded ones. Values that are equal in the recording stay equal. */
  readonly kept = new Map<string, string>()
  /** Its paths by the recorded ones. */
  readonly paths = new Map<string, string>()
  /** The successful answers, by the positions of their steps. */
  readonly answers = new Map<number, HttpAnswer>()
  /** The address to which the issuer has sent it back. */
  callback: URL | undefined
  private readonly texts = new WeakMap<HttpAnswer, string>()

  /** @param first - the user whose answers stand in for those that this one did not get, such as that of a thing which exists only once */
  constructor(
    readonly label: string,
    readonly first?: Visitor,
  ) {
    this.user = new User(label)
  }

  /** Returns its value at a place. A thing that has the same id as in the recording is the same thing, wherever a list has it. */
  valueAt({ step, at, value }: Origin): string | undefined {
    const answer = this.answerTo(step)
    if (answer === undefined) return undefined
    const all = 'pattern' in at ? valuesLike(this.textOf(answer), at) : valuesAt(answer.json, at)
    if (all.includes(value)) return value
    return 'pattern' in at ? (all.at(at.index) ?? all.at(-1)) : all[0]
  }

  /** Returns the values in an answer that may be ids or tokens. */
  valuesIn(step: number): NamedValue[] {
    const answer = this.answerTo(step)
    if (answer === undefined) return []
    const tags =
      answer.json === undefined ? (this.textOf(answer).match(/<[^<>]+>/g) ?? []).slice(0, 5000) : []
    const pairs = [
      ...leavesOf(answer.json).map(([keys, value]) => [keys.at(-1), value]),
      ...tags.map((tag) =>
        [/\sname=["']([^"']*)/, /\s(?:value|content)=["']([^"']+)/].map((one) => one.exec(tag)?.[1]),
      ),
      ...tags.flatMap((tag) =>
        Array.from(tag.matchAll(/\/([\w-]+)(?=\/([\w.~-]+))/g), (match) => match.slice(1)),
      ),
    ]
    return pairs.flatMap(([name = '', value = '']) => (isId(value) ? [{ name: plain(name), value }] : []))
  }

  private answerTo(step: number): HttpAnswer | undefined {
    return this.answers.get(step) ?? this.first?.answers.get(step)
  }

  private textOf(answer: HttpAnswer): string {
    if (!this.texts.has(answer)) this.texts.set(answer, searchable(answer))
    return this.texts.get(answer)!
  }
}
