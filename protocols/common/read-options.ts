import { shareClassIdentity } from '../../src/engine/input/copies.js'
import { findSimilarWord, invalidValue, unknownWord } from '../../src/engine/input/input-error.js'
import { isObject } from '../../src/engine/input/is-object.js'
import { warnOnce } from '../../src/engine/input/warn-once.js'
import { appendWarningCode } from '../../src/engine/input/warn.js'
import type { OptionRule, OptionRules } from './option-rules.js'

/** An `InputError` that is also a `RangeError`, which released programs expect for invalid options. */
export class OptionError extends RangeError {
  override readonly name = 'InputError'
  /** Ends a run without a verdict if a process throws this error. */
  readonly isUnusable = true

  constructor(
    readonly field: string,
    message: string,
  ) {
    super(message)
  }
}
shareClassIdentity('InputError', OptionError)

/**
 * Validates options, and returns them without those that are `undefined`. Unknown options, and invalid values with which the protocol can
 * run, are kept and get a warning.
 *
 * @param owner - the function with these options, such as `raft`
 * @param hasSubclass - whether a subclass gets the options. It may have its own, so only a name with the wrong case gets a warning.
 * It may also supply a required option or not use it, so a missing one gets a warning too
 * @throws InputError for a missing option, or a value that cannot work
 */
export function readOptions<O>(
  owner: string,
  given: O | undefined,
  rules: OptionRules<NoInfer<O>>,
  hasSubclass = false,
): O {
  const options: unknown = given ?? {}
  if (!isObject(options))
    throw new OptionError(owner, `${owner}: ${invalidValue('options', 'an object', options).message}`)
  const known: Readonly<Record<string, OptionRule>> = rules
  // Policies call this function for each request, so valid options are not copied.
  let copy: Record<string, unknown> | undefined
  for (const name in options) {
    if (!Object.hasOwn(options, name)) continue
    const value = options[name]
    const rule = Object.hasOwn(known, name) ? known[name] : undefined
    if (rule === undefined && value !== undefined) warnOfUnknown(owner, name, Object.keys(known), hasSubclass)
    const read = rule && value !== undefined ? readValue(owner, name, value, rule, hasSubclass) : value
    if (read !== undefined && read === value) continue
    // The prototype stays, because the options may be an instance of a class.
    copy ??= Object.setPrototypeOf({ ...options }, Object.getPrototypeOf(options) as object) as typeof options
    if (read === undefined) delete copy[name]
    else copy[name] = read
  }
  reportMissing(owner, options, known, hasSubclass)
  return (copy ?? options) as O
}

function reportMissing(
  owner: string,
  options: Readonly<Record<string, unknown>>,
  rules: Readonly<Record<string, OptionRule>>,
  hasSubclass: boolean,
): void {
  for (const name in rules) {
    const { ifMissing } = rules[name]
    if (ifMissing === undefined || options[name] !== undefined) continue
    const error = createValueError(owner, name, undefined, rules[name])
    if (ifMissing === 'error' && !hasSubclass) throw error
    warnOnce(appendWarningCode('invalid-option', error.message))
  }
}

function readValue(
  owner: string,
  name: string,
  value: unknown,
  rule: OptionRule,
  hasSubclass: boolean,
): unknown {
  if (rule.accepts(value))
    return rule.fields && isObject(value)
      ? readOptions<object>(`${owner}.${name}`, value, rule.fields, hasSubclass)
      : value
  const error = createValueError(owner, name, value, rule)
  const isTolerated = rule.tolerates?.(value) === true
  // `condition && value` and null are common ways to omit an option.
  const isOmitted = (value === null || value === false) && rule.ifMissing !== 'error'
  if (!isTolerated && !isOmitted) throw error
  warnOnce(appendWarningCode('invalid-option', error.message))
  return isTolerated ? value : undefined
}

function createValueError(owner: string, name: string, value: unknown, rule: OptionRule): OptionError {
  const similar = typeof value === 'string' ? findSimilarWord(value, rule.words ?? []) : undefined
  const remedy = similar === undefined ? rule.suggest?.(value) : `Did you mean "${similar}"?`
  const { message } = invalidValue(name, rule.expected, value, remedy)
  return new OptionError(`${owner}.${name}`, `${owner}: ${message}`)
}

function warnOfUnknown(owner: string, name: string, known: readonly string[], hasSubclass: boolean): void {
  if (hasSubclass && !known.some((other) => other.toLowerCase() === name.toLowerCase())) return
  const message =
    known.length === 0
      ? `${owner} has no options, but got "${name}"`
      : unknownWord(owner, name, known, 'an option').message
  warnOnce(appendWarningCode('unknown-option', message))
}
