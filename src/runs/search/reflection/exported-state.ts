/** Snapshots the state reachable from an export. Two copies of a module give equal snapshots, even if different compilers loaded them. */
import { getSource, listMentioned, listWords } from './closures.js'
import { isObjectOrFunction } from '../../../engine/input/is-object.js'
import { isMap, isSet } from '../../../engine/input/any-realm.js'
import { isModule, readExport, type ScopeInspector } from './scopes.js'

/** The maximum number of values to read per export, in breadth-first order. */
const MAX_VALUES = 100

export const SPY_MARKER = Symbol('spy')

/** Recognises the spies of vitest, jest and node:test. */
export const isSpy = (value: unknown): boolean =>
  typeof value === 'function' && Array.isArray((value as { mock?: { calls?: unknown } }).mock?.calls)

/** Maps paths such as `config.quorum` to primitives, to the sizes of objects, and to the file names of functions. */
export type ExportedState = ReadonlyMap<string, unknown>

export function readExportedState(name: string, exported: unknown, scopes: ScopeInspector): ExportedState {
  const state = new Map<string, unknown>()
  const seen = new Set<unknown>()
  const queue: PathAndValue[] = [[name, exported]]
  for (const [path, value] of queue) {
    if (state.size === MAX_VALUES) break
    if (!isObjectOrFunction(value)) state.set(path, String(value))
    else if (!seen.has(value) && !isModule(value)) {
      seen.add(value)
      const [summary, entries] = (typeof value === 'function' ? readFunction : readObject)(
        path,
        value,
        scopes,
      )
      state.set(path, summary)
      queue.push(...entries.slice(0, MAX_VALUES))
    }
  }
  return state
}

type PathAndValue = readonly [path: string, value: unknown]

const listOwnFields = (path: string, holder: unknown): PathAndValue[] =>
  Object.entries(Object.getOwnPropertyDescriptors(Object(holder))).map(([key, { value }]) => [
    `${path}.${key}`,
    value,
  ])

function readObject(
  path: string,
  object: object,
  scopes: ScopeInspector,
): [summary: unknown, PathAndValue[]] {
  if (isMap(object) || isSet(object)) return [object.size, []]
  const { constructor } = object
  const author = typeof constructor === 'function' ? scopes.authorOf(scopes.fileOf(constructor)) : 'native'
  if (ArrayBuffer.isView(object) || 'stack' in object || !['user', 'native'].includes(author))
    return [author, []]
  const fields = listOwnFields(path, object)
  const hidden = scopes.hiddenFieldsOf(object).map(([key, value]): PathAndValue => [`${path}.${key}`, value])
  return [fields.filter(([, value]) => value !== undefined).length, [...fields, ...hidden]]
}

/** Returns the exports that a function reads from a variable with a module, into which compilers turn its imports. */
function listImports([name, value]: PathAndValue, words: ReadonlySet<string>): PathAndValue[] {
  if (!isModule(value) || name === 'exports') return []
  return Object.keys(value).flatMap((key): PathAndValue[] =>
    words.has(key) ? [[key === 'default' ? name.replace(/^_+|\d+$/g, '') : key, readExport(value, key)]] : [],
  )
}

function readFunction(
  path: string,
  code: object,
  scopes: ScopeInspector,
): [summary: unknown, PathAndValue[]] {
  if (isSpy(code)) return [SPY_MARKER, []]
  const { file, scopes: around } = scopes.closureOf(code)
  if (scopes.authorOf(file) !== 'user') return ['function', []]
  const words = listWords(getSource(code))
  // Compilers and coverage tools add variables with these names.
  const variables = around
    .flatMap((scope) => listMentioned(scope, words).map((name): PathAndValue => [name, scope[name]]))
    .flatMap((variable) => [variable, ...listImports(variable, words)])
    .filter(([name]) => !/^(_|cov_|(exports|module|require)$)/.test(name))
  const statics = listOwnFields(path, code).filter(
    ([key]) => !/\.(name|length|prototype|arguments|caller)$/.test(key),
  )
  const methods = listOwnFields(`${path}.prototype`, Reflect.get(code, 'prototype'))
  return [
    /[\w.-]*$/.exec(file!)![0],
    [...variables.sort(([a], [b]) => (a < b ? -1 : 1)), ...statics, ...methods],
  ]
}
