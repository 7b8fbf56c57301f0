import {
  asTestMistake,
  findSimilarWord,
  InputError,
  invalidValue,
  unknownWord,
} from '../../src/engine/input/input-error.js'
import { isObject } from '../../src/engine/input/is-object.js'
import type { OptionRule, OptionRules } from './option-rules.js'

/**
 * Validates options, and returns them without those that are `undefined`.
 *
 * @param owner - the function with these options, such as `raft`
 * @param hasSubclass - whether a subclass gets the options. It may have its own, so only a name with the wrong case is rejected
 * @throws InputError for a missing, unknown or invalid option. In a process, it ends the run without a verdict
 */
export function readOptions<O>(
  owner: string,
  given: O | undefined,
  rules: OptionRules<NoInfer<O>>,
  hasSubclass = false,
): O {
  const options: unknown = given ?? {}
  if (!isObject(options))
    throw asTestMistake(new InputError(owner, invalidValue('options', 'an object', options).message))
  const known: Readonly<Record<string, OptionRule>> = rules
  // Policies call this function for each request, so valid options are not copied.
  let copy: Record<string, unknown> | undefined
  for (const name in options) {
    if (!Object.hasOwn(options, name)) continue
    const value = options[name]
    const rule = Object.hasOwn(known, name) ? known[name] : undefined
    if (rule === undefined && value !== undefined) rejectUnknown(owner, name, Object.keys(known), hasSubclass)
    const read = rule && value !== undefined ? readValue(owner, name, value, rule, hasSubclass) : value
    if (read !== undefined && read === value) continue
    // The prototype stays, because the options may be an instance of a class.
    copy ??= Object.setPrototypeOf({ ...options }, Object.getPrototypeOf(options) as object) as typeof options
    if (read === undefined) delete copy[name]
    else copy[name] = read
  }
  rejectMissing(owner, options, known)
  return (copy ?? options) as O
}

function rejectMissing(
  owner: string,
  options: Readonly<Record<string, unknown>>,
  rules: Readonly<Record<string, OptionRule>>,
): void {
  for (const name in rules)
    if (rules[name].isRequired && options[name] === undefined)
      throw createValueError(owner, name, undefined, rules[name])
}

function readValue(
  owner: string,
  name: string,
  value: unknown,
  rule: OptionRule,
  hasSubclass: boolean,
): unknown {
  if (!rule.accepts(value)) throw createValueError(owner, name, value, rule)
  return rule.fields && isObject(value)
    ? readOptions<object>(`${owner}.${name}`, value, rule.fields, hasSubclass)
    : value
}

function createValueError(owner: string, name: string, value: unknown, rule: OptionRule): InputError {
  const similar = typeof value === 'string' ? findSimilarWord(value, rule.words ?? []) : undefined
  const remedy = similar === undefined ? rule.suggest?.(value) : `Did you mean "${similar}"?`
  const { message } = invalidValue(name, rule.expected, value, remedy)
  return asTestMistake(new InputError(`${owner}.${name}`, message, owner))
}

function rejectUnknown(owner: string, name: string, known: readonly string[], hasSubclass: boolean): void {
  if (hasSubclass && !known.some((other) => other.toLowerCase() === name.toLowerCase())) return
  throw asTestMistake(
    known.length === 0
      ? new InputError(`${owner}.${name}`, `${owner} has no options, but got "${name}"`, '')
      : unknownWord(`${owner}.${name}`, name, known, 'an option'),
  )
}
