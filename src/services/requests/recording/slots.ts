/** Finds and replaces the single values in a request, in any encoding. */
import { unescaped } from '../json.js'
import { jsonIn, mapValues, textIn } from '../operation.js'
import { escaped } from '../styles.js'
import type { Part } from './har.js'

/** A request without its address and its cookie jar. */
export interface Recorded {
  /** The path and the query. */
  readonly target: string
  readonly headers: Readonly<Record<string, string>>
  /** The cookies that scripts of the page have set. */
  readonly cookies: Readonly<Record<string, string>>
  readonly body: string | readonly Part[] | undefined
}

/** A value in a request. */
export interface Slot {
  readonly place: 'path' | 'query' | 'header' | 'cookie' | 'body'
  /** The name of its field. In a path, this is the segment before it. */
  readonly name: string
  readonly value: string
}

export interface Rewriting {
  /** Is called for each slot, always in the same order. */
  readonly change: (slot: Slot) => string
  /** Returns whether a field is one value, even if it looks like JSON or a URL. */
  readonly isWhole: (name: string) => boolean
}

/** Matches the headers that describe the browser or the request, and hold no value of the service. */
const DESCRIBING = /^(accept(-language)?|content-type|user-agent|sec-fetch-.*|next-action|origin|referer)$/
/** Matches a string or a number of JSON or GraphQL, and the colon that makes it a name. */
const LITERAL = /("[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*|[A-Za-z_$]\w*)(\s*:)?/g
const GRAPHQL = /^\s*(query|mutation)\b[^]*\}\s*$/
const ADDRESS = /^(https?:\/\/[^/?\s]+)?(\/\S*)$/

/** Returns a request with other values. Those that stay keep their exact encoding. */
export function rewritten({ target, headers, cookies, body }: Recorded, how: Rewriting): Recorded {
  const writer = new Writer(how)
  return {
    target: writer.target(target, 'path', 'query'),
    headers: mapValues(headers, (text, name) => {
      const [, scheme = '', value] = /^([A-Za-z]+ (?=\S+$))?(.*)$/s.exec(text)!
      return DESCRIBING.test(name) ? text : scheme + writer.value({ place: 'header', name, value })
    }),
    cookies: mapValues(cookies, (text, name) => writer.encoded('cookie', name, text)),
    body: writer.body(body, headers['content-type'] ?? ''),
  }
}

class Writer {
  constructor(private readonly how: Rewriting) {}

  target(target: string, inPath: Slot['place'], inQuery: Slot['place']): string {
    const [path, query] = target.split(/\?(.*)/s) as [string, string?]
    const segments = path.split('/').map((text, i, all) => {
      const value = unescaped(text)
      const changed = text && this.how.change({ place: inPath, name: all[i - 1] ?? '', value })
      return changed === value ? text : escaped(changed)
    })
    return segments.join('/') + (query === undefined ? '' : `?${this.form(query, inQuery)}`)
  }

  body(body: Recorded['body'], type: string): Recorded['body'] {
    if (body === undefined) return undefined
    const field = (name: string, value: string): string => this.value({ place: 'body', name, value })
    if (typeof body !== 'string')
      return body.map((part) => (part.file ? part : { ...part, value: field(part.name, part.value) }))
    return type.includes('urlencoded') && !/^[[{]/.test(body) ? this.form(body, 'body') : field('', body)
  }

  encoded(place: Slot['place'], name: string, text: string): string {
    const value = unescaped(place === 'cookie' ? text : text.replaceAll('+', ' '))
    const changed = this.value({ place, name, value })
    return changed === value ? text : escaped(changed)
  }

  value(slot: Slot): string {
    const { place, name, value } = slot
    if (value === '') return value
    if (this.how.isWhole(name)) return this.how.change(slot)
    const isJson = /^\s*[[{]/.test(value) && jsonIn(value) !== undefined
    if (isJson || GRAPHQL.test(value)) return this.literals(slot)
    if (/^\s*<[^]*>\s*$/.test(value) && name === '') return this.elements(slot)
    const [, origin = '', target] = ADDRESS.exec(value) ?? []
    // A token in Base64 may begin with a slash.
    const isAddress =
      target !== undefined && (origin !== '' || /^\/([a-z][a-z\d_-]{2,}([/?]|$)|\?|$)/.test(target))
    return isAddress ? origin + this.target(target, place, place) : this.how.change(slot)
  }

  private form(text: string, place: Slot['place']): string {
    return text.replace(
      /(?<=^|&)([^=&]*=)?([^&]*)/g,
      (_, name: string | undefined = '', value: string) =>
        name + this.encoded(place, unescaped(name.slice(0, -1)), value),
    )
  }

  private elements({ place, value: text }: Slot): string {
    return text.replace(
      /(<([\w:-]+)[^<>]*>)([^<]+)(?=<\/)/g,
      (_, tag: string, name: string, value: string) => tag + this.how.change({ place, name, value }),
    )
  }

  private literals({ place, name: outer, value: text }: Slot): string {
    let name = outer
    return text.replace(LITERAL, (whole, literal: string, colon?: string) => {
      const isString = literal.startsWith('"')
      const value = isString ? textIn(jsonIn(literal)) : literal
      if (colon !== undefined) name = value
      if (colon !== undefined || !/^["\d-]/.test(literal)) return whole
      const changed = this.value({ place, name, value })
      if (changed === value) return whole
      return !isString && /^-?(0|[1-9]\d*)(\.\d+)?$/.test(changed) ? changed : JSON.stringify(changed)
    })
  }
}
