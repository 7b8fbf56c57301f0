/** Validates a model, and the return values of its functions. */
import {
  assertFunction,
  requireDataReturnValue,
  toBoolean,
  toTrueOrMessage,
  asInputError,
  InvalidReturnValue,
} from '../../checks/check/return-values.js'
import { invalidValue, isObject, unknownWord } from '../../engine/input/index.js'
import type { Model, Property } from './model.js'
import type { DefinitionSite } from '../../checks/check/definition-site.js'

const PROPERTY_KINDS = ['always', 'sometimes']

/**
 * Validates properties, and wraps them so that they return only booleans. `kind` defaults to `always`.
 *
 * @param origin - the line that defines them
 * @throws InputError for an invalid property. The wrapped properties throw it for an invalid return value
 */
export function validateProperties<State>(
  properties: readonly (Omit<Property<State>, 'kind'> & Partial<Pick<Property<State>, 'kind'>>)[],
  origin?: DefinitionSite,
): Property<State>[] {
  if (!Array.isArray(properties as unknown))
    throw invalidValue('properties', 'an array of { name, kind, holds }', properties)
  return properties.map((property, i) => {
    const field = `properties[${i}]`
    if (!isObject(property) || typeof property.name !== 'string')
      throw invalidValue(field, 'an object with { name, kind, holds }', property)
    const { name, kind = 'always' } = property
    if (!PROPERTY_KINDS.includes(kind))
      throw unknownWord(`${field}.kind`, kind, PROPERTY_KINDS, 'a kind of property')
    assertFunction(`${field}.holds`, Reflect.get(property, 'holds'), '(state) => state.count < 3')
    const interpret = kind === 'always' ? toTrueOrMessage : toBoolean
    return {
      name,
      kind,
      holds(state) {
        const answer: unknown = property.holds(state)
        if (typeof answer === 'boolean') return answer
        return readModelResult(`the property ${name}`, () => interpret(answer), origin) === true
      },
    }
  })
}

/** Calls `read`, which validates a return value of the user's model. @throws InputError if the value is invalid */
export function readModelResult<T>(who: string, read: () => T, origin?: DefinitionSite): T {
  try {
    return read()
  } catch (error) {
    throw asInputError(error, 'model', who, origin)
  }
}

const METHOD_EXAMPLES = {
  initial: '() => [state]',
  successors: '(state, visit) => visit(action, next)',
  key: '(state) => JSON.stringify(state)',
}

/** Returns the initial states. @throws InputError if the model lacks a function, or has no state */
export function getInitialStates<State>(model: Model<State, any>): readonly State[] {
  for (const [method, example] of Object.entries(METHOD_EXAMPLES))
    assertFunction(`model.${method}`, Reflect.get(model, method), example)
  return readModelResult(`initial of the model ${model.name}`, () => {
    const given: unknown = model.initial()
    const states =
      typeof given === 'object' && Symbol.iterator in Object(given) ? [...(given as State[])] : []
    if (states.length === 0) throw new InvalidReturnValue(given, 'a non-empty array of states')
    return states
  })
}

/** Visits the successors of a state. @throws InputError if the model returns them instead of calling `visit` */
export function visitSuccessors<State, Action>(
  model: Model<State, Action>,
  state: State,
  visit: (action: Action, next: State) => void,
): void {
  const result = (model.successors as (...given: unknown[]) => unknown)(state, visit)
  if (typeof result !== 'object' || result === null) return
  readModelResult(`successors of the model ${model.name}`, () => {
    const expected = 'a call of visit(action, next) for each successor'
    const isIgnored = model.successors.length < 2 && Array.isArray(result)
    if (isIgnored) throw new InvalidReturnValue(result, expected)
    requireDataReturnValue(result, expected)
  })
}
