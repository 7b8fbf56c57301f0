/** A guess about projects. Each one is in an exported table, and has an example in test/tools/init/examples.ts that fails without it. */
export interface Rule {
  readonly name: string
  readonly reason: string
}

/** A rule that gives an answer, or undefined to leave it to the next rule of its table. */
export interface Decision<Input, Answer> extends Rule {
  readonly decide: (input: Input) => Answer | undefined
}

/** A rule that applies to a list of words or names. */
export interface Listing extends Rule {
  /** Separated by spaces. */
  readonly list: string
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

/** Returns the lists of all rules as one. */
export const listOf = (rules: readonly Listing[]): string => rules.map(({ list }) => list).join(' ')

/** Returns the words of a name or a path in lower case: `/logOut_all` has `log`, `out` and `all`. */
export const wordsIn = (text: string): string[] =>
  text
    .replace(/(?<=[a-z]\d*)(?=[A-Z])/g, ' ')
    .toLowerCase()
    .match(/[a-z\d]+/g) ?? []

/** Returns whether the words contain one of a list. Its entry `log-out` stands for two words in a row. */
export const hasWord = (words: readonly string[], list: string): boolean =>
  list.split(' ').some((entry) => entry !== '' && `-${words.join('-')}-`.includes(`-${entry}-`))

export const endsWithWord = (words: readonly string[], list: string): boolean =>
  list.split(' ').some((entry) => entry !== '' && `-${words.join('-')}`.endsWith(`-${entry}`))

/** Returns whether a list has a whole name. An entry that ends in `*` stands for all names that begin like it. */
export const isAmong = (name: string, list: string | readonly string[]): boolean =>
  (typeof list === 'string' ? list.split(' ') : list).some((entry) =>
    entry.endsWith('*') ? name.startsWith(entry.slice(0, -1)) : entry !== '' && name === entry,
  )
