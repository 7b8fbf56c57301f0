import { InputError } from '../../../engine/input/index.js'
import type { Operation } from '../../history/operation.js'
import type { Model } from '../model.js'

/**
 * Replaces the output of each read that completed with `ok(undefined)` by the model's "not found" value. A model treats `undefined` as an
 * unknown output, which fits every state, so a store that loses its data and returns `map.get(key)` would pass.
 */
export function fillEmptyOutputs(history: readonly Operation[], model: Model): readonly Operation[] {
  return history.map((operation) => {
    if (operation.outcome !== 'ok' || operation.output !== undefined) return operation
    const output = getEmptyOutput(model, operation.input ?? {})
    return output === undefined ? operation : { ...operation, output }
  })
}

const OPERATION_FIELDS = ['id', 'process', 'input', 'invoked', 'outcome', 'completed']

/**
 * Catches a history that stores responses in the wrong field, such as `result`. Without outputs it would pass trivially.
 * @throws InputError if no operation has `output`, and a read has an unknown field instead
 */
export function assertHasOutputs(history: readonly Operation[], model: Model): void {
  if (history.some((operation) => 'output' in operation)) return
  const read = history.find(
    ({ input, outcome }) => outcome === 'ok' && getEmptyOutput(model, input ?? {}) !== undefined,
  )
  const other = Object.keys(read ?? {}).find((field) => !OPERATION_FIELDS.includes(field))
  if (other !== undefined)
    throw new InputError(
      `operation ${read!.id}`,
      `found the field "${other}"; expected the response in the field "output"`,
    )
}

/** Returns the output of a read that finds nothing. Returns undefined for other operations, and for user-defined models. */
function getEmptyOutput(model: Model, input: unknown): unknown {
  if (model.name === 'counter' && (input as { f?: unknown }).f === 'read' && typeof model.init() === 'number')
    return model.init()
  if (model.proven !== model.step) return undefined
  const { register, collection, growth } = model
  if (register?.kind(input) === 'read') return register.initial(model.init())
  if (collection?.kind(input) === 'take') return null
  if (growth?.kind(input) === 'has') return false
  return growth?.kind(input) === 'read' ? [] : undefined
}
