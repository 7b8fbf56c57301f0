/** Formats the arguments of `console.log` without calling their methods or getters, which could change the run. */
import { isMap, isSet } from '../../input/any-realm.js'
import { builtinModule } from './host.js'

/** Node shows objects to this depth too. */
const DEEPEST = 2
const MOST_ITEMS = 100

export function consoleLine(given: readonly unknown[]): string {
  const util = builtinModule<{ inspect(value: unknown, options: object): string }>('node:util')
  const options = { customInspect: false, breakLength: Infinity }
  return given
    .map((value) => (typeof value === 'string' ? value : (util?.inspect(value, options) ?? inspect(value))))
    .join(' ')
}

/** Shows plain data, maps and sets as Node does, for hosts without `node:util`. */
export function inspect(value: unknown, depth = 0): string {
  if (typeof value === 'string') return `'${value}'`
  if (typeof value === 'function') return '[Function]'
  if (typeof value === 'bigint') return `${value}n`
  if (typeof value !== 'object' || value === null) return String(value)
  if (value instanceof Error) return `${value.name}: ${value.message}`
  if (depth > DEEPEST) return Array.isArray(value) ? '[Array]' : '[Object]'
  const inner = (part: unknown): string => inspect(part, depth + 1)
  if (Array.isArray(value)) return listed('[', value, inner, ']')
  if (isSet(value)) return listed(`Set(${value.size}) {`, [...value], inner, '}')
  if (isMap(value))
    return listed(`Map(${value.size}) {`, [...value], (pair) => pair.map(inner).join(' => '), '}')
  const fields = Object.entries(Object.getOwnPropertyDescriptors(value)).filter(([, one]) => one.enumerable)
  return listed(
    '{',
    fields,
    ([name, one]) => `${name}: ${'value' in one ? inner(one.value) : '[Getter]'}`,
    '}',
  )
}

function listed<T>(open: string, items: readonly T[], show: (item: T) => string, close: string): string {
  const more = items.length > MOST_ITEMS ? [`... ${items.length - MOST_ITEMS} more items`] : []
  const texts = [...items.slice(0, MOST_ITEMS).map(show), ...more]
  return texts.length === 0 ? open + close : `${open} ${texts.join(', ')} ${close}`
}
