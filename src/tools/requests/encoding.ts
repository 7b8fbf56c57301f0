import { fieldsOf, isScalar } from './operation.js'
import { FILE } from './values.js'

/** A PNG image of one pixel. */
export const IMAGE = atob(
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==',
)
const BOUNDARY = 'seedbed-boundary'

export interface Body {
  readonly type: string
  readonly body: string
  readonly isBinary?: boolean
}

export const written = (value: unknown): string =>
  isScalar(value) ? String(value) : (JSON.stringify(value) ?? '')

/** Returns the UTF-8 bytes of a text as characters. */
export const asBytes = (text: string): string => Buffer.from(text).toString('latin1')

const pairsOf = (value: unknown): (readonly [string, unknown])[] =>
  Object.entries(fieldsOf(value)).flatMap(([name, one]) => [one].flat().map((item) => [name, item] as const))

/** Returns fields in the form of a query. */
export const queryOf = (value: unknown): string =>
  pairsOf(value)
    .map(([name, one]) => `${escaped(name)}=${escaped(written(one))}`)
    .join('&')

/** Encodes text for a URL, even if it has half of a surrogate pair. */
export const escaped = (text: string): string => encodeURIComponent(Buffer.from(text).toString())

/** Returns a value as a body of this content type. */
export function encoded(type: string, value: unknown): Body {
  if (value === FILE) return { type, body: IMAGE, isBinary: true }
  if (type.includes('urlencoded')) return { type, body: queryOf(value) }
  if (!type.includes('multipart'))
    return { type, body: type.includes('json') ? JSON.stringify(value ?? {}) : written(value) }
  const parts = pairsOf(value).map(([name, one]) => {
    const head = `--${BOUNDARY}\r\nContent-Disposition: form-data; name="${asBytes(name).replace(/["\r\n]/g, escaped)}"`
    return one === FILE
      ? `${head}; filename="${FILE.file}"\r\nContent-Type: image/png\r\n\r\n${IMAGE}\r\n`
      : `${head}\r\n\r\n${asBytes(written(one))}\r\n`
  })
  return {
    type: `multipart/form-data; boundary=${BOUNDARY}`,
    body: `${parts.join('')}--${BOUNDARY}--\r\n`,
    isBinary: true,
  }
}
