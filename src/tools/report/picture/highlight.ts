/** A piece of a source line, and its CSS class. Plain text has an empty class. */
export type Token = readonly [text: string, kind: string]

const KEYWORDS =
  'abstract as async await break case catch class const continue default delete do else enum export extends finally for from function if implements import in instanceof interface let new of override private protected public readonly return static super switch this throw try type typeof var void while yield'

/** The patterns of JavaScript and TypeScript tokens, in the order in which they are tried. */
const TOKEN_PATTERNS = {
  comment: /\/\/.*|\/\*[^]*?(?:\*\/|$)/,
  string: /'(?:\\.|[^\\'\n])*'|"(?:\\.|[^\\"\n])*"|`(?:\\[^]|[^\\`])*`|(?<=[(=,:] ?)\/(?:\\.|[^\\/\n])+\//,
  literal: /\b(?:\d[\w.]*|true|false|null|undefined)\b/,
  keyword: new RegExp(`(?<![.$#])\\b(?:${KEYWORDS.replaceAll(' ', '|')})\\b(?![:,$])`),
  call: /[\w$]+(?=\()/,
  '': /[\w$]+|[^]/,
}
const TOKEN_KINDS = Object.keys(TOKEN_PATTERNS)
const ANY_TOKEN_PATTERN = new RegExp(
  Object.values(TOKEN_PATTERNS)
    .map(({ source }) => `(${source})`)
    .join('|'),
  'g',
)

/** Splits source code into lines of tokens. The tokens of a line always add up to its text. */
export function highlight(code: string): Token[][] {
  const lines: Token[][] = [[]]
  for (const [token, ...groups] of code.matchAll(ANY_TOKEN_PATTERN))
    for (const [i, text] of token.split('\n').entries()) {
      if (i > 0) lines.push([])
      lines.at(-1)!.push([text, TOKEN_KINDS[groups.indexOf(token)]])
    }
  return lines
}
