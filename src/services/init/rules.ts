export { collected, decided, type Decision, wordsIn } from '../requests/index.js'

/** A guess about projects. Each one is in an exported table, and has an example in test/services/init/examples.ts that fails without it. */
export interface Rule {
  readonly name: string
  readonly reason: string
}

/** A rule that applies to a list of words or names. */
export interface Listing extends Rule {
  /** Separated by spaces. */
  readonly list: string
}

/** Returns the lists of all rules as one. */
export const listOf = (rules: readonly Listing[]): string => rules.map(({ list }) => list).join(' ')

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
