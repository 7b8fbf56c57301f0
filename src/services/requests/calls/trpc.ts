/** The requests and answers of tRPC over HTTP. */
import { isObject } from '../../../engine/input/index.js'
import { type Call, fieldsOf, jsonIn, type Message } from '../operation.js'
import { escaped } from '../styles.js'
import type { WrittenCall } from './call.js'

const PROCEDURES = /^(.*)\/([\w$-]+(?:(?:[.,]|%2C)[\w$-]+)*)$/i

/** Returns whether a value has the form that superjson gives it. */
const isTransformed = (value: unknown): boolean =>
  isObject(value) && 'json' in value && Object.keys(value).every((key) => key === 'json' || key === 'meta')

const bare = (value: unknown): unknown => (isTransformed(value) ? fieldsOf(value).json : value)

/**
 * Returns a procedure as a call.
 *
 * @param serialize - returns an input in the form of the transformer, or as a batch
 */
export function procedureOf(
  { kind, name, endpoint }: Pick<Call, 'kind' | 'name' | 'endpoint'>,
  serialize: (input: unknown) => unknown,
  batch?: string,
): Call {
  const path = batch === undefined ? `${endpoint}/${name}` : `${endpoint}/${batch}?batch=1`
  return {
    kind,
    name,
    endpoint,
    wrap(input) {
      const text = JSON.stringify(serialize(input)) as string | undefined
      if (kind === 'mutation') return { method: 'POST', target: path, body: text ?? '' }
      const query = text === undefined ? '' : `${batch === undefined ? '?' : '&'}input=${escaped(text)}`
      return { method: 'GET', target: path + query }
    },
    unwrap: (json) => bare(fieldsOf(fieldsOf([json].flat()[0]).result).data),
  }
}

/** Returns the procedures in a request; undefined if nothing in it shows tRPC. Of a batch, it returns the input of the first. */
export function trpcIn(
  { method, target, body }: Message,
  headers: Readonly<Record<string, string>>,
): WrittenCall | undefined {
  const [path, search] = target.split(/\?(.*)/s)
  const [, endpoint, list] = PROCEDURES.exec(path) ?? []
  if (list === undefined || !['GET', 'POST'].includes(method)) return undefined
  const query = new URLSearchParams(search)
  const sent = jsonIn((method === 'GET' ? query.get('input') : body) ?? '')
  const isBatch = query.get('batch') === '1' && Object.keys(fieldsOf(sent)).every((key) => /^\d+$/.test(key))
  const first = isBatch ? fieldsOf(sent)[0] : sent
  const signs = [
    isBatch && isObject(sent),
    /(^|\/)trpc$/.test(endpoint),
    Object.keys(headers).some((name) => /^(x-)?trpc-/.test(name)),
    list.includes('.') && (isTransformed(sent) || (method === 'GET' && sent !== undefined)),
  ]
  if (!signs.includes(true)) return undefined
  const serialize = (input: unknown): unknown => {
    const own = isTransformed(first) ? { ...fieldsOf(first), json: input ?? null } : input
    return isBatch ? { ...fieldsOf(sent), 0: own } : own
  }
  const name = [...new Set(list.split(/,|%2C/i))].join('+')
  const kind = method === 'GET' ? 'query' : 'mutation'
  return {
    ...procedureOf({ kind, name, endpoint }, serialize, isBatch ? list : undefined),
    input: bare(first),
  }
}
