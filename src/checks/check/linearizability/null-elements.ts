import type { Operation } from '../../history/operation.js'
import type { Model } from '../model.js'

/**
 * Returns a model without `pure` if the history puts `null` into its collection. A removal that returns `null` may then have taken that
 * element, instead of having found the collection empty.
 */
export function adaptToNullElements(model: Model, operations: readonly Operation[]): Model {
  const { collection } = model
  const hasNull =
    collection !== undefined &&
    operations.some(({ input }) => collection.kind(input) === 'put' && collection.element(input) === null)
  return hasNull ? (Object.create(model, { pure: { value: undefined } }) as Model) : model
}
