import type { Operation } from '../../history/operation.js'
import type { Model } from '../model.js'

/**
 * Returns the history of a run in which a read that ended with `ok(undefined)` has found nothing. For a model, `undefined` is an unknown
 * answer, which fits every state. A store that loses its data and answers `map.get(key)` would pass.
 */
export function withEmptyAnswers(history: readonly Operation[], model: Model): readonly Operation[] {
  return history.map((operation) => {
    if (operation.outcome !== 'ok' || operation.output !== undefined) return operation
    const output = emptyAnswer(model, operation.input ?? {})
    return output === undefined ? operation : { ...operation, output }
  })
}

/** Returns the answer of a read that finds nothing. Returns undefined for other operations, and for models of users. */
function emptyAnswer(model: Model, input: unknown): unknown {
  if (model.name === 'counter' && (input as { f?: unknown }).f === 'read' && typeof model.init() === 'number')
    return model.init()
  if (model.proven !== model.step) return undefined
  const { register, collection, growth } = model
  if (register?.kind(input) === 'read') return register.initial(model.init())
  if (collection?.kind(input) === 'take') return null
  if (growth?.kind(input) === 'has') return false
  return growth?.kind(input) === 'read' ? [] : undefined
}
