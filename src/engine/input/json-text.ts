import { getLineNumber } from './line-number.js'
import { InputError, formatValue } from './input-error.js'

/** The path to a JSON value: property names and array indexes. */
type JsonPath = readonly (string | number)[]

/** Called at the beginning of each value and field, with its position in the text. Returns true to stop the scan. */
type JsonVisitor = (path: JsonPath, at: number) => boolean

const SPACE = /[ \t\r\n]*/y
const LITERAL_PATTERN = /(?:true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?)(?![\w.])/y
// eslint-disable-next-line no-control-regex -- JSON does not allow control characters in a string
const STRING_CHARS_PATTERN = /[^"\\\x00-\x1f]*/y
const ESCAPE = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y
const MAX_JSON_DEPTH = 200

/** Scans JSON for the positions of values and syntax errors. `JSON.parse` reports neither line numbers nor duplicate keys. */
class JsonScanner {
  private at = 0
  private readonly path: (string | number)[] = []

  constructor(
    private readonly text: string,
    private readonly visit: JsonVisitor,
  ) {}

  /** @throws InputError with the line of the first syntax error */
  scan(): void {
    if (this.value()) return
    if (this.next() !== undefined) this.fail('the end of the file')
  }

  /** Scans one JSON value. Returns true if the visitor has asked to stop. */
  private value(): boolean {
    const first = this.next()
    if (this.visit(this.path, this.at)) return true
    if (first === '{' || first === '[') return this.parts(first === '{' ? '}' : ']')
    if (first === '"') this.string()
    else if (!this.skip(LITERAL_PATTERN)) this.fail('a value')
    return false
  }

  private parts(end: '}' | ']'): boolean {
    if (this.path.length === MAX_JSON_DEPTH)
      throw this.error(`values are nested more than ${MAX_JSON_DEPTH} deep`)
    const names = end === '}' ? new Set<string>() : undefined
    this.at++
    for (let index = 0; this.next() !== end; index++) {
      if (index > 0) this.comma(end)
      this.path.push(names === undefined ? index : this.name(names))
      if (this.value()) return true
      this.path.pop()
    }
    this.at++
    return false
  }

  private comma(end: string): void {
    if (this.next() !== ',') this.fail(`a comma or ${end}`)
    const comma = this.at++
    if (this.next() === end) throw this.error(`JSON allows no comma before ${end}; remove it`, comma)
  }

  private name(known: Set<string>): string {
    if (this.next() !== '"') this.fail('the name of a field in double quotes')
    const from = this.at
    this.string()
    const written = this.text.slice(from, this.at)
    const name = written.includes('\\') ? (JSON.parse(written) as string) : written.slice(1, -1)
    if (known.has(name))
      throw this.error(`the field ${formatValue(name)} occurs twice in one object; keep one`, from)
    known.add(name)
    if (this.next() !== ':') this.fail('a colon')
    this.at++
    return name
  }

  private string(): void {
    this.at++
    do this.skip(STRING_CHARS_PATTERN)
    while (this.skip(ESCAPE))
    if (this.text[this.at] === '\\') throw this.error('a backslash in a string must be written twice')
    if (this.text[this.at] !== '"') this.fail('the closing double quote of a string')
    this.at++
  }

  /** Returns the next character that is not white space. */
  private next(): string | undefined {
    if (this.text.charCodeAt(this.at) <= 32) this.skip(SPACE)
    return this.text[this.at]
  }

  private skip(pattern: RegExp): boolean {
    pattern.lastIndex = this.at
    const matches = pattern.test(this.text)
    if (matches) this.at = pattern.lastIndex
    return matches
  }

  private fail(expected: string): never {
    const rest = this.text.slice(this.at, this.at + 20)
    if (rest === '') throw this.error(`it is not whole JSON: the file ends here; expected ${expected}`)
    if (/^(?:\/\/|\/\*|#)/.test(rest)) throw this.error('JSON allows no comments; remove this one')
    if (rest.startsWith('<<<<<<<')) throw this.error('this is a merge conflict; resolve it')
    const [word] = /^[^\s,]+|^./su.exec(rest)!
    const isInvisible = /^[\p{Z}\p{C}]/u.test(word)
    const code = `the character U+${word.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0')}`
    const found = /^[\r\n]/.test(word) ? 'the end of the line' : isInvisible ? code : word
    throw this.error(`this is not JSON: found ${found}; expected ${expected}`)
  }

  private error(problem: string, at = this.at): InputError {
    return new InputError('', problem, `line ${getLineNumber(this.text, at)}`)
  }
}

/**
 * Parses JSON that people may have edited. A byte-order mark is ignored.
 *
 * @throws InputError with the line of the first error. A duplicate key is an error, because one of its values would be lost
 */
export function parseJson(text: string): unknown {
  const json = stripBom(text)
  new JsonScanner(json, () => false).scan()
  return JSON.parse(json)
}

const stripBom = (text: string): string => (text.startsWith('\uFEFF') ? text.slice(1) : text)

/**
 * Prefixes an error with the line on which its field, such as `plan.faults[2].node`, occurs in a JSON text. For a missing field, it uses the
 * line of the parent object. The error is unchanged if the text has only one line, or contains no part of the path.
 */
export function addLineNumber(error: InputError, text: string): InputError {
  const json = stripBom(text)
  const wanted = error.field.split(/[.[\]]+/).filter((part) => part !== '')
  let depth = 0
  let position = 0
  new JsonScanner(json, (path, at) => {
    if (path.length > depth && path.every((part, i) => String(part) === wanted[i]))
      [depth, position] = [path.length, at]
    return depth === wanted.length
  }).scan()
  if (depth === 0 || !/[\r\n]/.test(json.trim())) return error
  return new InputError(error.field, error.message, `line ${getLineNumber(json, position)}`)
}

/** Parses a text as JSON. Returns any other text as it is. */
export function parseJsonOrString(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return text
  }
}
