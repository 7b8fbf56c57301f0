/** The filter through which all output passes. It replaces the secrets of variables by `${NAME}`, and private values of recordings by placeholders. */
import { shareAcrossCopies } from '../../engine/input/copies.js'
import { toNumbers } from './encodings.js'
import { isDistinctive, replaceMatches } from './finder.js'
import { type Bytes, mapScalars } from './map-scalars.js'
import { PrivateText, type PrivateValue } from './private-text.js'
import { SecretFilter, toName } from './secret-filter.js'
import { getVariablesVersion, listVariables, readEnvironment } from './variables.js'

let cached: { readonly version: number; readonly filter: SecretFilter } | undefined

/** Returns the filter for the current variables. */
export function getFilter(): SecretFilter {
  readEnvironment()
  const version = getVariablesVersion()
  if (cached?.version !== version) cached = { version, filter: new SecretFilter(listVariables()) }
  return cached.filter
}

/** The private values of this thread. */
const recorded = shareAcrossCopies<{
  values: Map<string, PrivateValue>
  all?: PrivateText
  distinctive?: PrivateText
}>('recorded-values', { values: new Map() })

/** Removes these values of a recording from all later output of this thread. */
export function keepPrivate(added: readonly PrivateValue[]): void {
  if (added.every(({ value }) => recorded.values.has(value))) return
  for (const one of added) recorded.values.set(one.value, one)
  const all = [...recorded.values.values()]
  recorded.all = new PrivateText(all)
  recorded.distinctive = new PrivateText(all.filter(({ value }) => isDistinctive(value)))
}

/** Returns a message or a log without secrets, and without any private value of a recording. */
export const concealMessage = (text: string): string =>
  getFilter().replace(recorded.all?.hidden(text) ?? text, toName)

/** Removes the private values of recordings. Single words and numbers stay, so that the format stays valid. */
export const concealRecorded = (text: string): string => recorded.distinctive?.hidden(text) ?? text

/** Returns a text without secrets. */
export const concealSecrets = (text: string): string => getFilter().replace(concealRecorded(text), toName)

/** Returns a part of a stream or of a longer text without secrets. It may begin or end within one. */
export const concealPart = (text: string): string => concealSecrets(`…${text}…`).slice(1, -1)

/** Returns as many lines, without the secrets of variables. A secret may span several of them. */
export function concealLines(lines: readonly string[]): string[] {
  const text = lines.join('\n')
  const matches = getFilter().find(text)
  return replaceMatches(text, matches, ({ of }, found) => found.replace(/.+/g, () => toName(of))).split('\n')
}

/** Returns the numbers of bytes, with names in place of their secrets. Returns undefined if they have none. */
function concealBytes({ text }: Bytes, filter: SecretFilter): (number | string)[] | undefined {
  const found = [
    ...filter.find(text, { isBytes: true }).map((match) => ({ ...match, name: toName(match.of) })),
    ...(recorded.distinctive?.find(text, { isBytes: true }) ?? []).map((match) => ({
      ...match,
      name: match.of.name,
    })),
  ]
  if (found.length === 0) return undefined
  const [from, to] = [Math.min(...found.map((one) => one.from)), Math.max(...found.map((one) => one.to))]
  const names = [...new Set(found.map(({ name }) => name))].join('')
  return [...toNumbers(text.slice(0, from)), names, ...toNumbers(text.slice(to))]
}

/** Returns plain data without secrets. A number stays a number, unless it has a whole secret. */
export function concealData<T>(data: T): T {
  const filter = getFilter()
  if (filter.isEmpty && recorded.distinctive === undefined) return data
  const concealScalar = (value: string | number, field: string): unknown => {
    if (typeof value === 'string') return filter.replace(concealRecorded(value), toName, field)
    const text = filter.replace(String(value), toName, field, { isExact: true })
    return text === String(value) ? value : text
  }
  return mapScalars(data, concealScalar, (bytes) => concealBytes(bytes, filter))
}

/** Returns a JSON text without secrets. It stays valid JSON. */
export const concealJson = (json: string): string =>
  concealSecrets(json) === json ? json : JSON.stringify(concealData(JSON.parse(json)))
