/** Examines the object that the `monitor` of a check or a state returns. A function with an unknown name would never be called. */
import { isObjectPrototype } from '../../engine/input/any-realm.js'
import { isObject, nearest, shown, unknownWord } from '../../engine/input/index.js'
import { dataOf, UnusableCheck, WrongAnswer } from './answers.js'
import type { Judge } from './function-source.js'

/** The functions of a monitor that can find a violation or a state. */
export const JUDGING_HOOKS = ['changed', 'wrote', 'noted', 'sent', 'received', 'end'] as const

const HOOKS: readonly string[] = [...JUDGING_HOOKS, 'waits']
const KNOWN = new Set([...HOOKS, 'kinds', 'operates', 'detailsOfFinding', 'doubts', 'constructor'])

const MONITOR = `a monitor: an object with some of ${HOOKS.join(', ')}`

/**
 * Returns the monitor. It may have other methods, which its hooks call.
 *
 * @throws UnusableCheck if it is no object with hooks, or has a misspelt hook
 */
export function checkedMonitor<M>(monitor: M): M {
  if (!isObject(dataOf(monitor, MONITOR))) throw new WrongAnswer(monitor, MONITOR)
  const parts = monitor as Readonly<Record<string, unknown>>
  for (const hook of HOOKS)
    if (parts[hook] && typeof parts[hook] !== 'function')
      throw new UnusableCheck(`has ${shown(parts[hook])} as its ${hook}; expected a function`)
  const misspelt = HOOKS.some((hook) => hook in parts)
    ? uncalledMethods(parts).find((name) => nearest(name.replace(/^on(?=[A-Z])/, ''), HOOKS))
    : [...Object.keys(parts), ...uncalledMethods(parts)].at(0)
  if (misspelt === undefined) return monitor
  const { message } = unknownWord('', misspelt, HOOKS, 'a function of a monitor')
  throw new UnusableCheck(`has a part that nothing calls: ${message}`)
}

/** Returns the methods of a monitor that are no hooks, and that none of its methods names. */
export function uncalledMethods(monitor: object): string[] {
  // Each run asks this for each of its monitors, and most of them have only hooks.
  if (
    isObjectPrototype(Object.getPrototypeOf(monitor)) &&
    Object.keys(monitor).every((name) => KNOWN.has(name))
  )
    return []
  const methods = methodsOf(monitor)
  const others = [...methods.keys()].filter((name) => !KNOWN.has(name))
  const sources = [...methods.values()].map(String)
  return others.filter((name) => !sources.some((source) => source.includes(`.${name}`)))
}

function methodsOf(monitor: object): Map<string, Judge> {
  const methods = new Map<string, Judge>()
  // The last prototype is that of all objects.
  for (let one = monitor; one === monitor || Reflect.getPrototypeOf(one) !== null;) {
    for (const name of Object.getOwnPropertyNames(one)) {
      const value: unknown = Object.getOwnPropertyDescriptor(one, name)!.value
      if (typeof value === 'function' && !methods.has(name)) methods.set(name, value as Judge)
    }
    one = Reflect.getPrototypeOf(one) ?? Object.prototype
  }
  return methods
}
