import { InputError } from '../../../engine/input/index.js'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import {
  type HttpRequest,
  PLACEHOLDER,
  quotedForPattern,
  recordedSecrets,
  type Secret,
} from '../../requests/index.js'

/** The fields of results that hold no data of the service. */
const FIXED = new Set(['kind', 'state', 'change', 'route', 'method', 'place', 'when', 'reset', 'recording'])

const inJson = (text: string): string => JSON.stringify(text).slice(1, -1)
const inBytes = (text: string): string => Buffer.from(text).toString('latin1')

/** The secrets of recordings. Requests and results have placeholders; only the connection gets the values. */
export class Secrets {
  private readonly files = new Map<string, ReadonlyMap<string, Secret>>()
  /** The values that the service has received, in the forms in which it may show them. */
  private readonly sent = new Map<string, { readonly placeholder: string; readonly recording: string }>()

  /** Begins a search or a confirmation, whose result must not depend on earlier ones. */
  forget(): void {
    this.sent.clear()
  }

  /** @throws InputError when the recording is gone or has changed */
  revealed(request: HttpRequest): HttpRequest {
    const { recording, url, headers, body, isBinary } = request
    if (recording === undefined) return request
    const put = (text: string, encode: (value: string) => string = String): string =>
      text.replace(PLACEHOLDER, (placeholder) => encode(this.valueOf(placeholder, recording)))
    const isJson = /^\s*[[{"]/.test(body ?? '')
    const isForm = headers['content-type']?.includes('urlencoded')
    const encode = isBinary ? inBytes : isJson ? inJson : isForm ? encodeURIComponent : String
    return {
      ...request,
      url: put(url, encodeURIComponent),
      headers: Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, put(value)])),
      ...(body !== undefined && { body: put(body, encode) }),
    }
  }

  /** Returns plain data with placeholders in place of the secrets that were sent. */
  hidden<T>(data: T): T {
    if (this.sent.size === 0) return data
    const forms = [...this.sent.keys()].sort((a, b) => b.length - a.length).map(quotedForPattern)
    const pattern = new RegExp(
      String.raw`(?<![a-zA-Z\d](?<!%..|\\.))(?:${forms.join('|')})(?![a-zA-Z\d])`,
      'g',
    )
    let found: string | undefined
    const hide = (value: unknown): unknown => {
      if (typeof value === 'string')
        return value.replace(pattern, (form) => {
          found = this.sent.get(form)!.recording
          return this.sent.get(form)!.placeholder
        })
      if (Array.isArray(value)) return value.map(hide)
      if (value instanceof Set) return new Set([...value].map(hide))
      if (value instanceof Map) return new Map([...value].map(([key, one]) => [key, hide(one)]))
      if (typeof value !== 'object' || value === null) return value
      const isRequest = 'route' in value && 'url' in value
      if (isRequest) found = undefined
      const isFixed = (key: string, one: unknown): boolean =>
        key === 'failure' || (FIXED.has(key) && typeof one === 'string')
      const entries = Object.entries(value).map(
        ([key, one]: [string, unknown]) => [key, isFixed(key, one) ? one : hide(one)] as const,
      )
      return { ...(isRequest && found !== undefined && { recording: found }), ...Object.fromEntries(entries) }
    }
    return hide(data) as T
  }

  private valueOf(placeholder: string, recording: string): string {
    if (!this.files.has(recording))
      this.files.set(
        recording,
        outsideHandlers(() => secretsOf(recording)),
      )
    const secret = this.files.get(recording)!.get(placeholder)
    if (secret === undefined)
      throw new InputError(recording, `it has changed, and has no value for ${placeholder}`)
    const { value, isPublic } = secret
    const inHtml = value.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
    const inForm = String(new URLSearchParams({ x: value })).slice(2)
    const forms = [
      value,
      inJson(value),
      inJson(inJson(value)),
      inBytes(value),
      inHtml,
      inForm,
      encodeURIComponent(value),
      value.replaceAll("'", "''"),
    ]
    for (const form of isPublic ? [] : forms) this.sent.set(form, { placeholder, recording })
    return value
  }
}

function secretsOf(recording: string): Map<string, Secret> {
  try {
    return recordedSecrets(recording)
  } catch (error) {
    if (!(error instanceof InputError)) throw error
    throw new InputError(
      '',
      `a request needs a secret from a recording, relative to the working directory: ${error.message}`,
    )
  }
}
