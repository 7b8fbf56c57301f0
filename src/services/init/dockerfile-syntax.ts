/** Splits a Dockerfile into instructions, and their text into words. */
import { substituteVariable } from '../../engine/input/index.js'
import type { Variables } from './env-files.js'

export interface Instruction {
  /** In upper case. */
  readonly name: string
  readonly text: string
  /** The contents of its here-documents. */
  readonly documents: readonly { readonly text: string; readonly isLiteral: boolean }[]
}

const HERE_DOCUMENT = /(?<=^|\s)\d*<<(-?)(["']?)([\w.-]+)\2(?=\s|$)/g
const IGNORED = /^\s*(#|$)/

/** Returns the character that escapes others and continues lines. */
export const escapeIn = (file: string): string =>
  /^(?:#[ \t]*\w+[ \t]*=.*\n)*?#[ \t]*escape[ \t]*=[ \t]*`/i.test(file) ? '`' : '\\'

export function instructionsIn(file: string): Instruction[] {
  const lines = file.split('\n').reverse()
  const escape = escapeIn(file)
  const all: Instruction[] = []
  let whole = ''
  for (let line; (line = lines.pop()) !== undefined;) {
    if (IGNORED.test(line)) continue
    const isContinued = line.trimEnd().endsWith(escape)
    whole += isContinued ? line.trimEnd().slice(0, -1) : line
    if (isContinued && lines.some((one) => !IGNORED.test(one))) continue
    const [, name, text] = /^\s*(\S*)\s*(.*?)\s*$/s.exec(whole)!
    const markers = /^(RUN|COPY|ADD)$/i.test(name) ? [...text.matchAll(HERE_DOCUMENT)] : []
    const documents = markers.map(([, dash, quote, end]) => ({
      text: takeUntil(lines, end, dash === '-'),
      isLiteral: quote !== '',
    }))
    all.push({ name: name.toUpperCase(), text, documents })
    whole = ''
  }
  return all
}

/** Takes the lines of a here-document from a reversed list. */
function takeUntil(lines: string[], end: string, dropsTabs: boolean): string {
  const untabbed = (line: string): string => (dropsTabs ? line.replace(/^\t+/, '') : line)
  const at = lines.findLastIndex((line) => untabbed(line) === end)
  return at === -1
    ? ''
    : lines
        .splice(at)
        .slice(1)
        .reverse()
        .map((line) => `${untabbed(line)}\n`)
        .join('')
}

/** Replaces variables, and removes quotes and escapes. Unlike in a shell, `&`, `#` and `*` are ordinary characters, and a value is never split. */
export class Words {
  private at = 0

  constructor(
    private readonly text: string,
    private readonly variables: Variables,
    private readonly escape: string,
  ) {}

  all(): string[] {
    const words: string[] = []
    while (this.take(/\s*(?=\S)/y) !== undefined) words.push(this.until(/\s/))
    return words
  }

  /** Returns the text up to a character of this class outside quotes. */
  until(end = /(?!)/, isQuoted = false): string {
    let result = ''
    while (this.at < this.text.length && !end.test(this.text[this.at])) {
      const one = this.text[this.at++]
      if (one === this.escape) result += this.escaped(isQuoted)
      else if (one === '$') result += this.variable()
      else if (one === "'" && !isQuoted) result += this.take(/([^']*)'?/y)![1]
      else if (one === '"' && !isQuoted) result += this.closed(this.until(/"/, true))
      else result += one
    }
    return result
  }

  private escaped(isQuoted: boolean): string {
    const next = this.text.charAt(this.at)
    return isQuoted && !['"', '$', this.escape].includes(next) ? this.escape : this.closed(next)
  }

  private variable(): string {
    const [bare] = this.take(/\w+/y) ?? []
    if (bare !== undefined) return this.variables.get(bare) ?? ''
    const [, name, operator] = this.take(/\{(\w+)(:?[-+?]|##?|%%?|\/\/?|(?=\}))/y) ?? []
    if (name === undefined) return '$'
    const value = this.variables.get(name)
    const other = this.closed(this.until(/\}/))
    return /^[#%/]/.test(operator)
      ? edited(value ?? '', operator, other)
      : substituteVariable(operator, value, other)
  }

  /** Skips one character, and returns a text. */
  private closed(text: string): string {
    this.at++
    return text
  }

  private take(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.at
    const match = pattern.exec(this.text) ?? undefined
    if (match !== undefined) this.at = pattern.lastIndex
    return match
  }
}

/** Returns the text for `${NAME#prefix}`, `${NAME%suffix}` and `${NAME/old/new}`. A doubled sign removes the longest match, or replaces all. */
function edited(value: string, operator: string, given: string): string {
  const [glob, replacement = ''] = operator.startsWith('/') ? given.split(/\/(.*)/s) : [given]
  const pattern = glob.replace(/\W/g, (one) =>
    one === '*' ? (operator === '#' ? '.*?' : '.*') : one === '?' ? '.' : `\\${one}`,
  )
  if (operator.startsWith('#')) return value.replace(new RegExp(`^${pattern}`), '')
  if (operator.startsWith('%'))
    return value.replace(new RegExp(`^(.*${operator === '%' ? '' : '?'})${pattern}$`), '$1')
  return value.replace(new RegExp(pattern, operator === '//' ? 'g' : ''), () => replacement)
}
