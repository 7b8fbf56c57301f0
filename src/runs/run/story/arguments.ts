/** Checks the arguments of a story's calls, because test runners do not check types. */
import { InputError, refuseUnknownFields, shown, thrownAt } from '../../../engine/input/index.js'
import type { Within } from '../../scenario/sim.js'
import { Call } from './call.js'

/** The default time limit of a wait, ms. */
const PATIENCE = 30_000

export function limitIn(options: Within | undefined = {}, method: string): number {
  checkFields(method, options, { within: true })
  return checkedTime(`sim.${method}.within`, options.within ?? PATIENCE)
}

/** Refuses unknown fields. A list, a promise or a pattern has none, and would pass for an empty object. */
export function checkFields(method: string, given: unknown, known: Readonly<Record<string, true>>): void {
  const kind = Object.prototype.toString.call(given).slice('[object '.length, -1)
  if (typeof given === 'object' && given !== null && kind !== 'Object')
    throw new InputError(
      `sim.${method}`,
      `found an instance of ${kind}; expected an object with some of ${Object.keys(known).join(', ')}`,
    )
  refuseUnknownFields(`sim.${method}`, given, known)
}

export function checkText(field: string, text: unknown, expected: string): void {
  if (typeof text !== 'string') throw new InputError(field, `found ${shown(text)}; expected ${expected}`)
}

export function checkedTime(field: string, ms: number): number {
  if (typeof ms === 'number' && ms >= 0 && ms < Infinity) return ms
  throw new InputError(field, `found ${shown(ms)}; expected a number of ms, 0 or more`)
}

const LATER = 'it takes only one node. To end a fault later, use sim.advance(ms) and its method end'
const UNTIL_END = 'it lasts until you call the method end of its result'

/** The methods for which a further argument is a likely mistake: the number of their arguments, the name of the last, and advice. */
const LAST_ARGUMENTS: Readonly<Record<string, readonly [count: number, last: string, advice: string]>> = {
  crash: [1, 'the node', LATER],
  pause: [1, 'the node', LATER],
  restart: [1, 'the node', LATER],
  hold: [1, 'the filter', UNTIL_END],
  loseAll: [1, 'the filter', UNTIL_END],
  inject: [2, 'the fields', UNTIL_END],
  assume: [1, 'the premise', 'it takes only that'],
  heal: [0, '', 'it takes no arguments. To end one fault, call the method end of its result'],
}

function refuseMore(method: string, given: readonly unknown[]): void {
  if (!Object.hasOwn(LAST_ARGUMENTS, method)) return
  const [count, last, advice] = LAST_ARGUMENTS[method]
  if (given[count] !== undefined)
    throw new InputError(
      `sim.${method}`,
      `found ${shown(given[count])}${last && ` after ${last}`}; ${advice}`,
    )
}

/** Recognises the error by its name, because the command has its own copy of the class. */
export function isInputError(error: unknown): error is InputError {
  const { name, field } = Object(error) as InputError
  return name === 'InputError' && typeof field === 'string'
}

/** Lets the methods of `sim` report invalid arguments before they throw. A story could take the error for a failed request, and catch it. */
export function reportingMistakes<S extends object>(sim: S, report: (error: InputError) => void): S {
  const methods = Object.getOwnPropertyDescriptors(Object.getPrototypeOf(sim) as object)
  for (const [name, { value: method }] of Object.entries(methods)) {
    if (typeof method !== 'function' || name === 'constructor') continue
    const reporting = (...given: unknown[]): unknown => {
      try {
        refuseMore(name, given)
        return Reflect.apply(method as () => unknown, sim, given)
      } catch (error) {
        if (!isInputError(error)) throw error
        // Below many calls of seedbed, the stack may have lost the line of the story.
        if (thrownAt(error) === undefined) error.stack = new Call(name).error(error.message).stack!
        // A story may use `sim.node` to find out whether a node exists.
        if (name !== 'node') report(error)
        throw error
      }
    }
    Object.defineProperty(sim, name, { value: reporting, writable: true, configurable: true })
  }
  return sim
}

/** Refuses values that always count as true, although they look like a condition. */
export function checkPremise(premise: unknown): void {
  const found =
    typeof premise === 'function'
      ? 'a function; call it'
      : typeof (premise as Promise<unknown> | null)?.then === 'function'
        ? 'a promise; write await before it'
        : Array.isArray(premise) && premise.length === 0 && 'an empty list; write list.length > 0'
  if (found)
    throw new InputError('sim.assume', `the premise would always count as true, because it is ${found}`)
}
