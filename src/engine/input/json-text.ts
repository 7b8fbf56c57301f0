/** Locates errors in JSON, because `JSON.parse` reports neither lines nor duplicate keys. `index.ts` omits this file, so that only its users load the parser. */
import { type JSONPath, type JSONVisitor, printParseErrorCode, visit } from 'jsonc-parser'
import { InputError, formatValue } from './input-error.js'
import { createLineError, getLineNumber } from './line-number.js'

const MAX_JSON_DEPTH = 200

type ErrorCode = ReturnType<typeof printParseErrorCode>

/** The expected token for each error code of the parser. */
const EXPECTED: Partial<Record<ErrorCode, string>> = {
  ValueExpected: 'a value',
  PropertyNameExpected: 'the name of a field in double quotes',
  ColonExpected: 'a colon',
  CommaExpected: 'a comma',
  CloseBraceExpected: 'a comma or }',
  CloseBracketExpected: 'a comma or ]',
  EndOfFileExpected: 'the end of the file',
  UnexpectedEndOfNumber: 'a complete number',
  UnexpectedEndOfString: 'a string that is closed on its line',
  InvalidCharacter: 'a string without tabs or control characters',
}

/**
 * Rejects a text that is not JSON.
 *
 * @param name - the name of the file in errors
 * @param isOwnFormat - whether to reject duplicate keys too, and to quote the text. Files of other tools may contain secrets
 * @throws InputError with the line of the first error
 */
export function assertJson(name: string, text: string, isOwnFormat: boolean): void {
  const openValues: Set<string>[] = []
  const enter = (at: number): void => {
    if (openValues.push(new Set()) > MAX_JSON_DEPTH)
      throw createLineError(name, text, at, `values are nested more than ${MAX_JSON_DEPTH} deep`)
  }
  const leave = (): void => void openValues.pop()
  const onObjectProperty = (key: string, at: number): void => {
    const keys = openValues.at(-1)!
    if (isOwnFormat && keys.has(key))
      throw createLineError(
        name,
        text,
        at,
        `the field ${formatValue(key)} occurs twice in one object; keep one`,
      )
    keys.add(key)
  }
  const onError = (code: number, at: number, length: number): never => {
    const before = text.slice(0, at).trimEnd()
    if (before.endsWith(',') && /[\]}]/.test(text[at]))
      throw createLineError(
        name,
        text,
        before.length - 1,
        `JSON allows no comma before ${text[at]}; remove it`,
      )
    throw createLineError(
      name,
      text,
      at,
      describeError(printParseErrorCode(code), text.slice(at), length, isOwnFormat),
    )
  }
  const visitor = { onObjectBegin: enter, onArrayBegin: enter, onObjectEnd: leave, onArrayEnd: leave }
  visit(text, { ...visitor, onObjectProperty, onError }, { disallowComments: true })
}

/** @param rest - the text from the invalid token on, which has `length` characters */
function describeError(code: ErrorCode, rest: string, length: number, mayQuote: boolean): string {
  const expected = EXPECTED[code] ?? 'a value, a name in double quotes, or punctuation'
  if (rest === '' || (code === 'UnexpectedEndOfString' && length === rest.length))
    return `it is not whole JSON: the file ends here; expected ${expected}`
  if (/^(?:\/\/|\/\*|#)/.test(rest)) return 'JSON allows no comments; remove this one'
  if (rest.startsWith('<<<<<<<')) return 'this is a merge conflict; resolve it'
  if (code === 'InvalidEscapeCharacter' || code === 'InvalidUnicode')
    return 'a backslash in a string must be written twice'
  if (!mayQuote) return `this is not JSON: expected ${expected}`
  const [word] = /^[^\s,]+|^./su.exec(rest.slice(0, 20))!
  const character = `the character U+${word.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0')}`
  return `this is not JSON: found ${/^[\p{Z}\p{C}]/u.test(word) ? character : word}; expected ${expected}`
}

/**
 * Parses JSON that people may have edited.
 *
 * @throws InputError with the line of the first error. A duplicate key is an error, because one of its values would be lost
 */
export function parseJson(text: string): unknown {
  assertJson('', text, true)
  return JSON.parse(text)
}

/**
 * Prefixes an error with the line on which its field, such as `plan.faults[2].node`, occurs in a JSON text. For a missing field, it uses the
 * line of the parent object. The error is unchanged if the text has only one line, or contains no part of the path.
 */
export function addLineNumber(error: InputError, text: string): InputError {
  const wanted = error.field.split(/[.[\]]+/).filter((part) => part !== '')
  let position = 0
  const noteValue = (at: number, path: JSONPath): void => {
    if (path.length > 0 && path.every((part, i) => String(part) === wanted[i])) position = at
  }
  const onBegin: JSONVisitor['onObjectBegin'] = (at, _length, _line, _column, getPath) =>
    noteValue(at, getPath())
  visit(text, {
    onObjectBegin: onBegin,
    onArrayBegin: onBegin,
    onLiteralValue: (_value, at, _length, _line, _column, getPath) => noteValue(at, getPath()),
  })
  if (position === 0 || !/[\r\n]/.test(text.trim())) return error
  return new InputError(error.field, error.message, `line ${getLineNumber(text, position)}`)
}
