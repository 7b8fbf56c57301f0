/** Checks the arguments of a story's calls, because test runners do not check types. */
import {
  InputError,
  invalidValue,
  refuseUnknownFields,
  shown,
  thrownAt,
} from '../../../engine/input/index.js'
import type { Within } from '../../scenario/sim.js'
import { Call } from './call.js'

/** The default time limit of a wait, ms. */
const PATIENCE = 30_000

export function limitIn(options: Within | undefined = {}, method: string): number {
  checkFields(method, options, { within: true })
  return checkedTime(`sim.${method}.within`, options.within ?? PATIENCE)
}

/** Rejects unknown fields, and non-plain objects: an array, a promise or a RegExp would otherwise pass as an empty object. */
export function checkFields(method: string, given: unknown, known: Readonly<Record<string, true>>): void {
  const kind = Object.prototype.toString.call(given).slice('[object '.length, -1)
  if (typeof given === 'object' && given !== null && kind !== 'Object')
    throw new InputError(
      `sim.${method}`,
      `the argument must be a plain object with any of the fields ${Object.keys(known).join(', ')}, but got an instance of ${kind}`,
    )
  refuseUnknownFields(`sim.${method}`, given, known)
}

export function checkText(field: string, text: unknown, expected: string): void {
  if (typeof text !== 'string') throw invalidValue(field, expected, text)
}

/** Validates the string that follows the node in a call. */
export function checkSecondArgument(field: string, found: unknown, name: string): void {
  if (typeof found !== 'string')
    throw new InputError(field, invalidValue(`the ${name} after the node`, 'a string', found).message)
}

export function checkedTime(field: string, ms: number): number {
  if (typeof ms === 'number' && ms >= 0 && ms < Infinity) return ms
  throw invalidValue(field, 'a non-negative number of milliseconds', ms)
}

const LATER =
  'it takes only one node. To end the fault later, await sim.advance(ms) and call end() on the fault'
const UNTIL_END = 'it lasts until you call end() on the return value'

/** The methods for which an extra argument is a likely mistake: the argument count, the name of the last argument, and advice. */
const LAST_ARGUMENTS: Readonly<Record<string, readonly [count: number, last: string, advice: string]>> = {
  crash: [1, 'the node', LATER],
  pause: [1, 'the node', LATER],
  restart: [1, 'the node', LATER],
  hold: [1, 'the filter', UNTIL_END],
  loseAll: [1, 'the filter', UNTIL_END],
  inject: [2, 'the fields', UNTIL_END],
  assume: [1, 'the premise', 'it takes only one argument'],
  heal: [0, '', 'it takes no arguments. To end one fault, call end() on that fault'],
}

function refuseMore(method: string, given: readonly unknown[]): void {
  if (!Object.hasOwn(LAST_ARGUMENTS, method)) return
  const [count, last, advice] = LAST_ARGUMENTS[method]
  if (given[count] !== undefined)
    throw new InputError(
      `sim.${method}`,
      `unexpected argument ${shown(given[count])}${last && ` after ${last}`}; ${advice}`,
    )
}

/** Recognises an InputError by its name, because the CLI has its own copy of the class. */
export function isInputError(error: unknown): error is InputError {
  const { name, field } = Object(error) as InputError
  return name === 'InputError' && typeof field === 'string'
}

/** Wraps the methods of `sim` to report invalid arguments before they throw. A story could otherwise catch the error as if a request had failed. */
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
        // The stack may be truncated before the story's frame if many seedbed frames precede it.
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

/** Rejects arguments of `sim.assume` that look like a condition but are always truthy. */
export function checkPremise(premise: unknown): void {
  const found =
    typeof premise === 'function'
      ? 'a function; call it'
      : typeof (premise as Promise<unknown> | null)?.then === 'function'
        ? 'a promise; write await before it'
        : Array.isArray(premise) && premise.length === 0 && 'an empty array; write array.length > 0'
  if (found)
    throw new InputError('sim.assume', `the premise would always count as true, because it is ${found}`)
}
