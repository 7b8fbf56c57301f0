import { isUint8Array } from '../../engine/input/any-realm.js'
import { toBinaryString } from '../../engine/input/bytes.js'

/** The fields of stored data that determine a run, or that are sent again. */
const INPUT_FIELDS = ['plan', 'parameters', 'script']

/** The types of values that hold bytes. `JSON.stringify` writes a Uint8Array as an `object` with indexes. */
export type BytesType = 'Buffer' | 'Uint8Array' | 'array' | 'object'

/** Bytes in plain data, one in each character of `text`. */
export interface Bytes {
  readonly text: string
  readonly type: BytesType
}

/** @param field - the name of the value's field, which is empty for a name. `isInput` says whether it is within one of `INPUT_FIELDS` */
type Change<T> = (value: T, field: string, isInput: boolean) => unknown

const isByte = (value: unknown): boolean => typeof value === 'number' && (value & 0xff) === value

function readBytes(value: object): Bytes | undefined {
  if (isUint8Array(value))
    return {
      text: toBinaryString(value),
      type: value.constructor.name === 'Buffer' ? 'Buffer' : 'Uint8Array',
    }
  if (!isByte(Reflect.get(value, 0)) || ArrayBuffer.isView(value)) return undefined
  if (!Object.entries(value).every(([index, item], i) => index === String(i) && isByte(item)))
    return undefined
  const text = toBinaryString(Uint8Array.from(Object.values(value) as number[]))
  return { text, type: Array.isArray(value) ? 'array' : 'object' }
}

/**
 * Returns plain data with other strings, numbers and names of fields. Parts without a change keep their identity.
 *
 * @param changeBytes - returns the value that replaces bytes, or undefined if they stay
 */
export function mapScalars<T>(data: T, change: Change<string | number>, changeBytes?: Change<Bytes>): T {
  const map = (value: unknown, field: string, isInput: boolean): unknown => {
    if (typeof value === 'string' || typeof value === 'number') return change(value, field, isInput)
    if (typeof value !== 'object' || value === null) return value
    const bytes = changeBytes && readBytes(value)
    if (bytes !== undefined) return changeBytes!(bytes, field, isInput) ?? value
    if (ArrayBuffer.isView(value)) return value
    if (Array.isArray(value)) {
      const items = value.map((item) => map(item, field, isInput))
      return items.every((item, i) => Object.is(item, value[i])) ? value : items
    }
    const before: [string, unknown][] = Object.entries(value)
    const after = before.map(
      ([name, part]) =>
        [String(change(name, '', isInput)), map(part, name, isInput || INPUT_FIELDS.includes(name))] as const,
    )
    const isSame = after.every(([name, part], i) => name === before[i][0] && Object.is(part, before[i][1]))
    return isSame ? value : Object.fromEntries(after)
  }
  return map(data, '', false) as T
}
