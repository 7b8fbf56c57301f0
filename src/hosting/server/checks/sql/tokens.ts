/** Matches a comment, which may be nested once. */
const COMMENT = String.raw`--[^\n]*|(?<=^|\n)#[^\n]*|/\*(?:[^*/]|\*(?!/)|/(?!\*)|/\*[^]*?\*/)*\*/`
const WITH_ESCAPES = String.raw`'(?:[^'\\]|\\[^]|'')*'`
/** Matches a quoted name, the body of a function, a parameter, a number, a word or another character. */
const OTHER = String.raw`(?:"[^"]*")+|(?:\x60[^\x60]*\x60)+|(\$(?:[A-Za-z_]\w*)?\$)[^]*?\1|\$\d+|\d+\.\d+|[\w\u0080-\uffff][\w$\u0080-\uffff]*|\S`

const STANDARD = new RegExp(`${COMMENT}|[eE]${WITH_ESCAPES}|(?:'[^']*')+|${OTHER}`, 'g')
const OF_MYSQL = new RegExp(`${COMMENT}|${WITH_ESCAPES}|${OTHER}`, 'g')

/** Returns the pattern for the tokens of SQL. If a string would not end by the standard, a backslash escapes a quote, as in MySQL. */
const patternFor = (sql: string): RegExp =>
  sql.includes("\\'") && sql.match(STANDARD)!.includes("'") ? OF_MYSQL : STANDARD

/** Returns the tokens of each statement, without comments. Words are in lower case. */
export function tokensOf(sql: string): string[][] {
  const statements: string[][] = [[]]
  for (const token of sql.match(patternFor(sql)) ?? [])
    if (token === ';') statements.push([])
    else if (!/^(--|\/\*|#.)/.test(token))
      statements.at(-1)!.push(/^([eE]?'|["`$])/.test(token) ? token : token.toLowerCase())
  return statements.filter((tokens) => tokens.length > 0)
}

export const isName = (token = ''): boolean => /^(["`]|[a-z_\u0080-\uffff](?!'))/.test(token)

/** Returns a name or a string without its quotes. */
export const unquoted = (token: string): string =>
  /^["`']/.test(token) ? token.slice(1, -1).replaceAll(token[0] + token[0], token[0]) : token

/** Returns SQL on one line, with values instead of `$1`, `$2` and so on. @internal */
export function withSqlValues(sql: string, values: readonly (string | null)[]): string {
  const filled = sql.replace(patternFor(sql), (token) => {
    if (/^(--|#.)/.test(token)) return ''
    const value = /^\$\d+$/.test(token) ? values[Number(token.slice(1)) - 1] : undefined
    if (value === undefined) return token
    return value === null ? 'NULL' : `'${value.replaceAll("'", "''")}'`
  })
  return filled.replace(/\s+/g, ' ').trim()
}
