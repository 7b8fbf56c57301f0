/** Formats the arguments of `console.log` without calling their methods or getters, which could change the run. */
import { isMap, isSet } from '../../input/any-realm.js'
import { loadBuiltinModule } from './host.js'

/** The nesting depth to which logged objects are printed: the default of Node's `util.inspect`. */
const MAX_INSPECT_DEPTH = 2
const MAX_ITEMS = 100

export function formatConsoleLine(given: readonly unknown[]): string {
  const util = loadBuiltinModule<{ inspect(value: unknown, options: object): string }>('node:util')
  const options = { customInspect: false, breakLength: Infinity }
  const [first = '', ...rest] = given.map((value) =>
    typeof value === 'string' ? value : (util?.inspect(value, options) ?? inspect(value)),
  )
  const hasFormat = typeof given[0] === 'string' && rest.length > 0
  const line = hasFormat
    ? first.replace(/%[%sdifjoO]/g, (code) => (code === '%%' ? '%' : (rest.shift() ?? code)))
    : first
  return [line, ...rest].join(' ')
}

/** A minimal `util.inspect` for plain data, maps and sets, for runtimes without `node:util`. */
export function inspect(value: unknown, depth = 0): string {
  if (typeof value === 'string') return `'${value}'`
  if (typeof value === 'function') return '[Function]'
  if (typeof value === 'bigint') return `${value}n`
  if (typeof value !== 'object' || value === null) return String(value)
  if (value instanceof Error) return `${value.name}: ${value.message}`
  if (depth > MAX_INSPECT_DEPTH) return Array.isArray(value) ? '[Array]' : '[Object]'
  const inner = (part: unknown): string => inspect(part, depth + 1)
  if (Array.isArray(value)) return formatItems('[', value, inner, ']')
  if (isSet(value)) return formatItems(`Set(${value.size}) {`, [...value], inner, '}')
  if (isMap(value))
    return formatItems(`Map(${value.size}) {`, [...value], (pair) => pair.map(inner).join(' => '), '}')
  const fields = Object.entries(Object.getOwnPropertyDescriptors(value)).filter(([, one]) => one.enumerable)
  return formatItems(
    '{',
    fields,
    ([name, one]) => `${name}: ${'value' in one ? inner(one.value) : '[Getter]'}`,
    '}',
  )
}

function formatItems<T>(open: string, items: readonly T[], show: (item: T) => string, close: string): string {
  const more = items.length > MAX_ITEMS ? [`... ${items.length - MAX_ITEMS} more items`] : []
  const texts = [...items.slice(0, MAX_ITEMS).map(show), ...more]
  return texts.length === 0 ? open + close : `${open} ${texts.join(', ')} ${close}`
}
