/** Reads what a function refers to. A scope has the variables of all its closures, so the source text selects those of one function. */
import type { ScopeVariables } from './scopes.js'

export const getSource = (code: unknown): string =>
  typeof code === 'function' ? Function.prototype.toString.call(code) : ''

export const isNative = (code: unknown): boolean => getSource(code).endsWith('[native code] }')

export const listWords = (source: string): Set<string> => new Set(source.match(/[\w$]+/g))

/** Returns the names of a scope or module that are among the words. They are sorted, because V8's order differs between processes. */
export const listMentioned = (scope: ScopeVariables, words: ReadonlySet<string>): string[] =>
  Object.keys(scope)
    .filter((name) => words.has(name))
    .sort()

export const findScope = (scopes: readonly ScopeVariables[], name: string): ScopeVariables | undefined =>
  scopes.find((scope) => Object.hasOwn(scope, name))

/** Recognises the counters that istanbul adds to a file. */
export const isCoverageCounter = (value: object): boolean =>
  Object.hasOwn(value, 'statementMap') && Object.hasOwn(value, 's')

/** Returns source code without its comments and strings, and with only the expressions of its templates. */
export const removeTexts = (source: string): string =>
  source.replace(/\/\/.*|\/\*[^]*?\*\/|(['"])(?:\\.|(?!\1).)*\1|`(?:\\[^]|[^`])*`/g, (text) =>
    text.startsWith('`') ? `(${text.match(/(?<=\$\{)[^}]*/g)?.join() ?? ''})` : ' ',
  )

const ASSIGNMENT = String.raw`(?:\*\*|<<|>>>?|&&|\|\||\?\?|[-+*/%&|^])?=(?![=>])`
const ASSIGNED_NAMES = new RegExp(
  [
    String.raw`(?<![\w$]|[^.]\.(?!#)|#|(?:let|const|var) )#?[\w$]+\s*(?=\+\+|--|${ASSIGNMENT})`,
    String.raw`(?<=\+\+|--)\s*(?:[\w$]+\.)?#?[\w$]+`,
    String.raw`(?<=for\s*\()\s*[\w$]+(?=\s+(?:of|in)\b)`,
    // The names in a pattern, as in `[a, b] = [b, a]`.
    String.raw`(?<![\w$\])]|(?:let|const|var) )[[{][^;=]{0,200}[\]}]\s*(?==[^=>])`,
  ].join('|'),
  'g',
)

/** Returns the variables and private fields that source code may assign. It can list too many. */
export const listAssigned = (source: string): string[] =>
  source
    .match(ASSIGNED_NAMES)
    ?.join(' ')
    .match(/#?[\w$]+/g) ?? []
