/** Validates the monitor (the object of event hooks) of a check or coverage goal. A hook with a misspelt name would never be called. */
import { isObjectPrototype } from '../../engine/input/any-realm.js'
import { isObject, findSimilarWord, formatValue, unknownWord } from '../../engine/input/index.js'
import { requireDataReturnValue, UnusableCheck, InvalidReturnValue } from './return-values.js'

/** The monitor hooks whose return value can report a violation, or that a coverage goal was reached. */
export const REPORTING_HOOKS = ['changed', 'wrote', 'noted', 'sent', 'received', 'end'] as const

const MONITOR_HOOKS: readonly string[] = [...REPORTING_HOOKS, 'waits']
const KNOWN_MONITOR_FIELDS = new Set([
  ...MONITOR_HOOKS,
  'kinds',
  'operates',
  'detailsOfFinding',
  'doubts',
  'gaps',
  'idle',
  'constructor',
  'toJSON',
  'toString',
])

const EXPECTED_MONITOR_TEXT = `a monitor: an object with some of ${MONITOR_HOOKS.join(', ')}`

/**
 * Validates a monitor and returns it. It may have helper methods besides its hooks.
 *
 * @throws UnusableCheck unless it is an object with hooks
 */
export function validateMonitor<M>(monitor: M): M {
  if (!isObject(requireDataReturnValue(monitor, EXPECTED_MONITOR_TEXT)))
    throw new InvalidReturnValue(monitor, EXPECTED_MONITOR_TEXT)
  const parts = monitor as Readonly<Record<string, unknown>>
  for (const hook of MONITOR_HOOKS)
    if (parts[hook] && typeof parts[hook] !== 'function')
      throw new UnusableCheck(`has ${formatValue(parts[hook])} as its ${hook}; expected a function`)
  if (MONITOR_HOOKS.some((hook) => hook in parts)) return monitor
  const misspelt = [...Object.keys(parts), ...collectMethods(parts).keys()].find(
    (name) => name !== 'constructor',
  )
  if (misspelt === undefined) return monitor
  const { message } = unknownWord('', misspelt, MONITOR_HOOKS, 'a function of a monitor')
  throw new UnusableCheck(`has a monitor without any known hook: ${message}`)
}

/**
 * @param check - the check that has created the monitor
 * @throws UnusableCheck for a method that is not a hook, and that the monitor's code does not mention
 */
export function rejectUncalledMethods(monitor: object, check: { readonly monitor: unknown }): void {
  // Fast path: this runs for every monitor in every run, and most monitors have only hooks.
  if (
    isObjectPrototype(Object.getPrototypeOf(monitor)) &&
    Object.keys(monitor).every((name) => KNOWN_MONITOR_FIELDS.has(name))
  )
    return
  const methods = collectMethods(monitor)
  const sources = [check.monitor, ...methods.values()].map(String)
  // One mention is its definition. Another one may lead to a call.
  const isMentioned = (name: string): boolean =>
    sources.some((source) => source.includes(`.${name}`) || countWord(source, name) > 1)
  const name = [...methods.keys()].find((one) => !KNOWN_MONITOR_FIELDS.has(one) && !isMentioned(one))
  if (name === undefined) return
  const near = findSimilarWord(name.replace(/^on(?=[A-Z])/, ''), MONITOR_HOOKS)
  const advice = near ? `Did you mean ${near}?` : `The hooks are ${MONITOR_HOOKS.join(', ')}.`
  throw new UnusableCheck(
    `has the function ${name}, which is no hook, and which its monitor does not call. ${advice} Rename it, or move it out of the monitor`,
  )
}

const countWord = (source: string, word: string): number =>
  source.split(/[^\w$]+/).filter((one) => one === word).length

function collectMethods(monitor: object): Map<string, unknown> {
  const methods = new Map<string, unknown>()
  // Walks the prototype chain, and stops before `Object.prototype`.
  for (let one = monitor; one === monitor || Reflect.getPrototypeOf(one) !== null;) {
    for (const name of Object.getOwnPropertyNames(one)) {
      const value: unknown = Object.getOwnPropertyDescriptor(one, name)!.value
      if (typeof value === 'function' && !methods.has(name)) methods.set(name, value)
    }
    one = Reflect.getPrototypeOf(one) ?? Object.prototype
  }
  return methods
}
