/** Turns values into the parts of a request. */
import { isObject } from '../../engine/input/index.js'
import { type Fields, fieldsOf, isScalar, type Operation, type Parameter, PARAMETER } from './operation.js'
import { escaped, jsonOf, pairsFor, textFor, written } from './styles.js'
import { FILE, sampleFor, Upload } from './uploads.js'
import { xmlOf } from './xml.js'

const BOUNDARY = 'seedbed-boundary'

export interface Body {
  readonly type: string
  readonly body: string
  readonly isBinary?: boolean
}

type Described = Pick<NonNullable<Operation['body']>, 'schema' | 'encoding'>

/** Returns the UTF-8 bytes of a text as characters. */
export const asBytes = (text: string): string => Buffer.from(text).toString('latin1')

/** Returns fields in the form of a query. */
export const queryOf = (value: unknown, styles: Described['encoding'] = {}): string =>
  Object.entries(fieldsOf(value))
    .flatMap(([name, one]) => pairsFor(name, one, styles[name]))
    .join('&')

/** Returns the path with its query, and the headers, for the values of an operation's parameters. */
export function serialised(
  { path, parameters }: Operation,
  values: Readonly<Record<Parameter['place'], Fields>>,
): { path: string; query: string; headers: Record<string, string> } {
  const declared = (place: Parameter['place'], name: string): Omit<Parameter, 'schema'> =>
    parameters.find(
      (one) => one.place === place && (place === 'header' ? one.name.toLowerCase() : one.name) === name,
    ) ?? { place, name }
  const pairs = (place: 'query' | 'cookie'): string[] =>
    Object.entries(values[place]).flatMap(([name, one]) =>
      pairsFor(name, one, declared(place, name), place === 'query'),
    )
  const headers = Object.entries(values.header).map(
    ([name, one]) => [name, textFor(declared('header', name), one)] as const,
  )
  const cookie = pairs('cookie').join('; ')
  return {
    path: path.replace(PARAMETER, (_, name: string) => textFor(declared('path', name), values.path[name])),
    query: pairs('query').join('&'),
    headers: { ...Object.fromEntries(headers), ...(cookie !== '' && { cookie }) },
  }
}

/** Returns a value as a body of this content type. */
export function encoded(
  type: string,
  value: unknown,
  { schema, encoding }: Described = { schema: {} },
): Body {
  if (value instanceof Upload) return { type, body: ofType(value, type).bytes, isBinary: true }
  if (type.includes('urlencoded')) return { type, body: queryOf(value, encoding) }
  if (type.includes('json')) return { type, body: jsonOf(value ?? {})! }
  if (/[/+]xml\b/.test(type) && typeof value === 'object') return { type, body: xmlOf(value, schema) }
  if (!type.includes('multipart')) return { type, body: written(value) }
  const parts = Object.entries(fieldsOf(value)).flatMap(([name, one]) => {
    const { contentType, style, explode } = encoding?.[name] ?? {}
    return itemsFor(one, style, explode).map((item) => partOf(name, item, contentType))
  })
  return multipartOf(parts)
}

export const multipartOf = (parts: readonly string[]): Body => ({
  type: `multipart/form-data; boundary=${BOUNDARY}`,
  body: `${parts.join('')}--${BOUNDARY}--\r\n`,
  isBinary: true,
})

/** Returns the values of the parts for one field. */
function itemsFor(value: unknown, style: string | undefined, explode = true): unknown[] {
  if (style === 'json' || !Array.isArray(value)) return [value]
  return explode || !value.every(isScalar) ? value : [textFor({ name: '', place: 'header', style }, value)]
}

const ofType = (file: Upload, type = ''): Upload => (file === FILE ? (sampleFor(type) ?? file) : file)

const quoted = (name: string): string => `"${asBytes(name).replace(/["\r\n]/g, escaped)}"`

export function partOf(name: string, value: unknown, stated?: string): string {
  const head = `--${BOUNDARY}\r\nContent-Disposition: form-data; name=${quoted(name)}`
  if (value instanceof Upload) {
    const file = ofType(value, stated)
    const type = stated === undefined || /[*,]/.test(stated) ? file.type : stated
    return `${head}; filename=${quoted(file.file)}\r\nContent-Type: ${type}\r\n\r\n${file.bytes}\r\n`
  }
  const type = stated?.split(',')[0] ?? (isObject(value) ? 'application/json' : undefined)
  return `${head}${type === undefined ? '' : `\r\nContent-Type: ${type}`}\r\n\r\n${asBytes(written(value))}\r\n`
}
