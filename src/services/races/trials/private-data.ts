/** Replaces private values in plain data, such as requests and findings. */
import { PrivateText, type PrivateValue, type Redactor } from '../../../runs/secrets/private-text.js'
import { type HttpRequest, withValues } from '../../requests/index.js'
import { isEdit } from './edits.js'

/** The fields of results and operations whose texts are no data of the service. */
const FIXED = new Set(
  'kind state change route method place when reset recording recordings failure user label server node'.split(
    ' ',
  ),
)
const ADDRESSES = new Set(['url', 'origin', 'referer'])

/** @param request - the request that has the text */
type Change = (text: string, request?: object) => string

/** Returns plain data with other texts. In rows, the names of fields and the numbers count as texts too. */
export function mapTexts<T>(data: T, change: Change, completed = (_request: object): object => ({})): T {
  const map = (value: unknown, isRow: boolean, outer?: object): unknown => {
    if (typeof value === 'string') return change(value, outer)
    if (typeof value === 'number' && isRow)
      return change(`${value}`) === `${value}` ? value : change(`${value}`)
    if (Array.isArray(value)) return value.map((one) => map(one, isRow, outer))
    if (value instanceof Set) return new Set([...value].map((one) => map(one, isRow)))
    if (value instanceof Map) return new Map([...value].map(([key, one]) => [key, map(one, isRow)]))
    if (typeof value !== 'object' || value === null) return value
    const request = !isRow && 'route' in value && 'url' in value ? value : outer
    const isHeaders = outer !== undefined
    const entries = Object.entries(value).map(([key, one]: [string, unknown]): [string, unknown] => {
      if (isRow) return [change(key), map(one, true)]
      // The route of an edit is a sentence with its values.
      if (key === 'route' && isEdit(value as HttpRequest)) return [key, map(one, false, request)]
      if (isHeaders ? key === 'content-type' : FIXED.has(key)) return [key, one]
      if (ADDRESSES.has(key) && typeof one === 'string')
        return [
          key,
          one.replace(
            /^(\w+:\/\/[^/?]*|)(.*)/s,
            (_, origin: string, rest: string) => origin + change(rest, request),
          ),
        ]
      return [key, map(one, 'table' in value && (key === 'row' || key === 'before'), request)]
    })
    return { ...(request === value && completed(value)), ...Object.fromEntries(entries) }
  }
  return map(data, false) as T
}

const ENCODINGS = ['', '|url', '|form', '|bytes'].flatMap((outer) =>
  ['', '|json', '|json|json', '|url'].map((inner) => inner + outer),
)

/** Returns a reference that gives the found text again, or else another spelling of it. */
const referenceTo: Redactor = ({ name, value }, found, ending) => {
  const written = (encodings: string): string => `{{${name}${ending && `+${ending}`}${encodings}}}`
  const isIn = (sign: RegExp): boolean => found.split(sign).length > value.split(sign).length
  return (
    ENCODINGS.map(written).find((one) => withValues(one, () => value) === found) ??
    written((isIn(/\\|%5c/i) ? '|json' : '') + (isIn(/%[\da-f]{2}|\+/i) ? '|url' : ''))
  )
}

/** Returns data with references in place of these values. `withValues` undoes it. */
export function withReferences<T>(data: T, values: readonly PrivateValue[]): T {
  const exact = new PrivateText(values, true)
  return values.length === 0 ? data : mapTexts(data, (text) => exact.hidden(text, referenceTo))
}

/** Returns a result without these values. Its requests have references, so that they can be sent. */
export function withoutPrivate<T>(data: T, values: readonly PrivateValue[]): T {
  if (values.length === 0) return data
  const exact = new PrivateText(values, true)
  const all = new PrivateText(values)
  return mapTexts(data, (text, request) => (request ? exact.hidden(text, referenceTo) : all.hidden(text)))
}
