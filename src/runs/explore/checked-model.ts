/** Validates a model, and the return values of its functions. */
import { assertFunction, dataOf, truthOf, asInputError, WrongAnswer } from '../../checks/check/answers.js'
import { Texts } from '../../checks/check/texts.js'
import { invalidValue, isObject, shown, unknownWord, warn, withCode } from '../../engine/input/index.js'
import type { Model, Property } from './model.js'
import type { Origin } from '../../checks/check/origin.js'

const KINDS = ['always', 'sometimes']

/**
 * Validates properties, and wraps them so that they return only booleans. `kind` defaults to `always`.
 *
 * @param origin - the line that defines them
 * @throws InputError for an invalid property. The wrapped properties throw it for an invalid return value
 */
export function checkedProperties<State>(
  properties: readonly (Omit<Property<State>, 'kind'> & Partial<Pick<Property<State>, 'kind'>>)[],
  origin?: Origin,
): Property<State>[] {
  if (!Array.isArray(properties as unknown))
    throw invalidValue('properties', 'an array of { name, kind, holds }', properties)
  return properties.map((property, i) => {
    const field = `properties[${i}]`
    if (!isObject(property) || typeof property.name !== 'string')
      throw invalidValue(field, 'an object with { name, kind, holds }', property)
    const { name, kind = 'always' } = property
    if (!KINDS.includes(kind)) throw unknownWord(`${field}.kind`, kind, KINDS, 'a kind of property')
    assertFunction(`${field}.holds`, Reflect.get(property, 'holds'), '(state) => state.count < 3')
    const texts = new Texts((state: State) => property.holds(state))
    let hasWarned = false
    return {
      name,
      kind,
      holds(state) {
        const answer: unknown = property.holds(state)
        if (typeof answer === 'boolean') return answer
        if (typeof answer === 'string' && answer !== '') {
          if (kind === 'always' && isSentence(answer, texts, state)) return false
          if (!hasWarned)
            warn(
              withCode(
                'property-returns-string',
                `the property ${name} returned the string ${shown(answer)}, which counts as true. Return true or false`,
              ),
            )
          hasWarned = true
        }
        return reading(`the property ${name}`, () => truthOf(answer), origin)
      },
    }
  })
}

/**
 * Returns whether a returned string is a failure message. It is if it contains a word that the property wrote itself, unless it is a single
 * word and the property can also return false.
 */
function isSentence<State>(text: string, texts: Texts<State>, state: State): boolean {
  if (!texts.isOwn(text, state)) return texts.isList(text, state) && texts.otherAnswers(state).has(true)
  const others = texts.otherAnswers(state)
  return /\s/.test(text) || others.has(true) || [...others].every(Boolean)
}

/** Calls `read`, which validates a return value of the user's model. @throws InputError if the value is invalid */
export function reading<T>(who: string, read: () => T, origin?: Origin): T {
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
export function initialStates<State>(model: Model<State, any>): readonly State[] {
  for (const [method, example] of Object.entries(METHOD_EXAMPLES))
    assertFunction(`model.${method}`, Reflect.get(model, method), example)
  return reading(`initial of the model ${model.name}`, () => {
    const given: unknown = model.initial()
    const states =
      typeof given === 'object' && Symbol.iterator in Object(given) ? [...(given as State[])] : []
    if (states.length === 0) throw new WrongAnswer(given, 'a non-empty array of states')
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
  reading(`successors of the model ${model.name}`, () => {
    const expected = 'a call of visit(action, next) for each successor'
    const isIgnored = model.successors.length < 2 && Array.isArray(result)
    if (isIgnored) throw new WrongAnswer(result, expected)
    dataOf(result, expected)
  })
}
