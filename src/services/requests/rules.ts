/** A guess that gives an answer, or undefined to leave it to the next rule of its table. test/services/requests/rules.test.ts fails for a rule without an example that it decides. */
export interface Decision<Input, Answer> {
  readonly name: string
  readonly reason: string
  readonly decide: (input: Input) => Answer | undefined
}

/** Returns the answer of the first rule that has one. */
export function decided<Input, Answer>(
  rules: readonly Decision<Input, Answer>[],
  input: Input,
): Answer | undefined {
  for (const rule of rules) {
    const answer = rule.decide(input)
    if (answer !== undefined) return answer
  }
  return undefined
}

/** Returns the answers of all rules. */
export const collected = <Input, Item>(
  rules: readonly Decision<Input, readonly Item[]>[],
  input: Input,
): Item[] => rules.flatMap((rule) => rule.decide(input) ?? [])

/** Returns an answer if a condition holds. */
export const when = <const Answer>(holds: boolean, answer: Answer): Answer | undefined =>
  holds ? answer : undefined

/** Returns the words of a name or a path in lower case: `/logOut_all` has `log`, `out` and `all`. */
export const wordsIn = (text: string): string[] =>
  text
    .replace(/(?<=[a-z]\d*)(?=[A-Z])/g, ' ')
    .toLowerCase()
    .match(/[a-z\d]+/g) ?? []

/** Words that people join to others without a separator, as in `/addtocart` and `oldpassword`. */
const JOINED = `(?:${[
  'add create get make place change update send request check verify reset forgot confirm refresh',
  'to from by my new old all user admin customer account item order cart product payment total',
  'email mail password token otp code id name number date time url count',
]
  .join(' ')
  .replaceAll(' ', '|')}){0,3}`

const patternOf = (entry: string): string =>
  entry
    .replace(/(?<=\w)(?=\w)/g, '-?')
    .replaceAll('(s)', 's?')
    .replaceAll('*', '[a-z]*')

/**
 * A list of whole words: `order` is in `/createOrder`, and not in `/border`. An entry may span words, so `logout` is in `/log-out`.
 * `(s)` allows the plural, and `*` stands for the rest of a word.
 */
export class Words {
  private readonly patterns = new Map<string, RegExp>()

  /** @param list - the entries, separated by spaces */
  constructor(private readonly list: string) {}

  isIn(text: string): boolean {
    return this.matches(`-${JOINED}`, `${JOINED}\\d*-`, text)
  }

  begins(text: string): boolean {
    return this.matches('^-', `${JOINED}\\d*-`, text)
  }

  ends(text: string): boolean {
    return this.matches(`-${JOINED}`, '-$', text)
  }

  is(text: string): boolean {
    return this.matches('^-', '-$', text)
  }

  private matches(before: string, after: string, text: string): boolean {
    const words = `-${wordsIn(text).join('-')}-`
    // A pattern with joined words takes long to compile, and most texts have no entry at all.
    return this.getPattern('', '').test(words) && this.getPattern(before, after).test(words)
  }

  private getPattern(before: string, after: string): RegExp {
    const key = `${before.length} ${after.length}`
    if (!this.patterns.has(key))
      this.patterns.set(
        key,
        new RegExp(`${before}(?:${this.list.split(' ').map(patternOf).join('|')})${after}`),
      )
    return this.patterns.get(key)!
  }
}
