/** Writes values as JavaScript. Text of users stays text. */

/** A line of code in place of a value in a list. */
export class Written {
  constructor(readonly text: string) {}
}

/** Matches characters that end a line or are invisible. */
const SPECIAL = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]/gu

const escaped = (text: string): string =>
  text.replace(SPECIAL, (one) => (one === '\n' ? '\\n' : `\\u{${one.codePointAt(0)!.toString(16)}}`))

/** Returns a comment on one line. */
export const comment = (text: string): string => `// ${escaped(text)}`

/** Returns a name as the key of an object. */
export function propertyKey(name: string): string {
  if (name === '__proto__') return `['${name}']`
  return /^([a-z_]\w*|[1-9]\d{0,8})$/i.test(name) ? name : code(name)
}

/**
 * Returns the code for a JSON value.
 *
 * @param indent - the indentation of the line in which it begins
 * @param width - the length from which a list or an object takes several lines
 */
export function code(value: unknown, indent = 0, width = 90): string {
  if (value instanceof Written) return value.text
  if (typeof value === 'string') return `'${escaped(value.replace(/['\\]/g, '\\$&'))}'`
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'undefined'
  const inner = Math.max(width, 90)
  const items = Array.isArray(value)
    ? value.map((one) => code(one, indent + 2, inner))
    : Object.entries(value).map(([key, one]) => `${propertyKey(key)}: ${code(one, indent + 2, inner)}`)
  const [open, close, space] = Array.isArray(value) ? ['[', ']', ''] : ['{', '}', ' ']
  if (items.length === 0) return open + close
  const line = `${open}${space}${items.join(', ')}${space}${close}`
  if (indent + line.length <= width && !items.some((item) => item.includes('\n') || item.startsWith('//')))
    return line
  return `${open}\n${items.map((item) => `${' '.repeat(indent + 2)}${item},\n`).join('')}${' '.repeat(indent)}${close}`
}
