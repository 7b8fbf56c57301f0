import { shareAcrossCopies } from '../../engine/input/index.js'
import type { Operation } from './operation.js'

/** The inputs are marked, because they outlast copies of operations. */
const inputs = shareAcrossCopies('inputs-with-object-keys', new WeakSet<object>())

/** Records that the keys of a history name objects, because its format or an option of its reader says so. */
export function declareObjectKeys(history: readonly Operation[]): void {
  for (const { input } of history) inputs.add(input as object)
}

export const declaresObjectKeys = (history: readonly Operation[]): boolean =>
  history.some(({ input }) => inputs.has(input as object))
