import type { Operation } from '../../history/operation.js'
import type { Model } from '../model.js'

/**
 * Disables the model's read-only hint (`pure`) if the history inserts `null` into its collection. A removal that returns `null` is
 * normally read-only, because it found the collection empty. Here it may have removed the element `null` instead.
 */
export function adaptToNullElements(model: Model, operations: readonly Operation[]): Model {
  const { collection } = model
  const hasNull =
    collection !== undefined &&
    operations.some(({ input }) => collection.kind(input) === 'put' && collection.element(input) === null)
  return hasNull ? (Object.create(model, { pure: { value: undefined } }) as Model) : model
}
