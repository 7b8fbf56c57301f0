/** Matches a string, a quoted name, or a comment. A comment that begins with `/*!` contains code. */
export const NO_CODE =
  /'[^'\\]*(?:\\[^][^'\\]*)*'|"[^"\\]*(?:\\[^][^"\\]*)*"|`[^`]*`|(?:#|--(?=\s|$))[^\n]*|\/\*(?!M?!)[^]*?\*\//

const patterns = new Map<string, RegExp>()

/** Replaces a pattern outside of strings, quoted names and comments. Case is ignored. */
export function replacedInCode(sql: string, { source }: RegExp, replace: (found: string) => string): string {
  if (!patterns.has(source)) patterns.set(source, new RegExp(`(${source})|${NO_CODE.source}`, 'gi'))
  return sql.replace(patterns.get(source)!, (all, found?: string) =>
    found === undefined ? all : replace(found),
  )
}

const ALL_NO_CODE = new RegExp(`${NO_CODE.source}|/\\*M?!\\d*|\\*/`, 'g')

/** Returns SQL without comments, and with strings as the standard writes them. Reports and checks read this form. */
export const standard = (sql: string): string =>
  sql
    .replace(ALL_NO_CODE, (found) => {
      if (found[0] === '`') return found
      if (found[0] !== "'" && found[0] !== '"') return ' '
      return `'${found.slice(1, -1).replace(/\\([\\'"])|'/g, (all, one: string = all) => (one === "'" ? "''" : one))}'`
    })
    .trim()

/** Returns SQL in lower case, without comments, without the quotes of names, and with empty strings. */
export const codeOf = (sql: string): string =>
  sql
    .replace(ALL_NO_CODE, (found) =>
      found[0] === '`' ? found.slice(1, -1).replace(/\W/g, '_').padEnd(1) : /^['"]/.test(found) ? "''" : ' ',
    )
    .replace(/\s+/g, ' ')
    .replace(/^ |[ ;]+$/g, '')
    .toLowerCase()

export const quoted = (name: string): string => `\`${name.replaceAll('`', '``')}\``

/** Returns a string as SQL that means the same in every SQL mode. */
export const literal = (text: string): string => `_utf8mb4 x'${Buffer.from(text).toString('hex')}'`
