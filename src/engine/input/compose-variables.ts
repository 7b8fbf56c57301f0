/** Parses `.env` files and expands `${NAME}` references, as Docker Compose does. */

type VariableLookup = (name: string) => string | undefined

/**
 * Replaces `$NAME`, `${NAME}`, `${NAME:-default}`, `${NAME:+other}`, `${NAME:?error}` and `$$`. A required variable without a value is empty.
 * Returns undefined if a reference is invalid.
 *
 * @param missing - receives each name that has neither a value nor a default
 */
export function interpolateVariables(
  text: string,
  lookUp: VariableLookup,
  missing?: (name: string) => void,
): string | undefined {
  let at = 0
  let isValid = true
  const valueOf = (name: string, operator: string, other: string, depth: number): string => {
    const value = lookUp(name)
    if (value === undefined && depth === 0 && !/[-+]/.test(operator)) missing?.(name)
    return substituteVariable(operator, value, other)
  }
  const read = (depth: number): string => {
    let result = ''
    while (at < text.length && !(depth > 0 && text[at] === '}')) {
      const pattern = /\$(?:(\$)|([a-z_]\w*)|\{(?:([a-z_]\w*)(:?[-+?]|(?=\})))?)/iy
      pattern.lastIndex = at
      const [whole, dollar, bare, name, operator] = pattern.exec(text) ?? [text[at]]
      at += whole.length
      if (whole === '${' || depth > 20) isValid = false
      if (name === undefined || !isValid)
        result += bare === undefined ? (dollar ?? whole) : valueOf(bare, '', '', depth)
      else {
        const other = read(depth + 1)
        if (text[at++] !== '}') isValid = false
        result += valueOf(name, operator, other, depth)
      }
    }
    return result
  }
  const result = read(0)
  return isValid ? result : undefined
}

/** Returns the text for a reference such as `${NAME:-other}`, given the value of its variable. */
export function substituteVariable(operator: string, value: string | undefined, other: string): string {
  const isSet = operator.startsWith(':') ? Boolean(value) : value !== undefined
  if (operator.endsWith('+')) return isSet ? other : ''
  return !isSet && operator.endsWith('-') ? other : (value ?? '')
}

/** Matches one `NAME=value` entry of a `.env` file. A quoted value may span several lines. */
const ENV_ENTRY_PATTERN =
  /^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*[=:][ \t]*(?:"((?:\\[^]|[^"\\])*)"|'((?:\\[^]|[^'\\])*)'|(.*))/gm
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', $: '$$', '"': '"', '\\': '\\' }

/**
 * Returns the variables in the text of a `.env` file. Unlike in dotenv, `#` begins a comment only after a space, and references are replaced.
 *
 * @param outer - variables that take precedence in references
 * @param earlier - the variables of earlier files, which references fall back to
 */
export function parseComposeEnv(
  text: string,
  outer: VariableLookup = () => undefined,
  earlier: ReadonlyMap<string, string> = new Map(),
): Map<string, string> {
  const variables = new Map<string, string>()
  for (const [, name, double, single, bare] of text.matchAll(ENV_ENTRY_PATTERN)) {
    const value =
      double?.replace(/\\([^])/g, (whole, one: string) => ESCAPES[one] ?? whole) ??
      bare?.replace(/ #.*/, '').trimEnd()
    const lookUp: VariableLookup = (other) => outer(other) ?? variables.get(other) ?? earlier.get(other)
    variables.set(name, single?.replaceAll("\\'", "'") ?? interpolateVariables(value, lookUp) ?? value)
  }
  return variables
}
