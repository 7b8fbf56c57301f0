/** Keeps requests whole in files. JSON has no bytes, bigints, `NaN` or `Infinity`, and a replay without them would be another run. */
import { isUint8Array } from '../../engine/input/any-realm.js'
import { InputError } from '../../engine/input/index.js'
import { decode, encode } from '../../engine/kernel/encoding.js'
import type { PlannedOperation } from '../run/pending-operations.js'

interface WithOperations {
  readonly operations: readonly (PlannedOperation & { readonly encoded?: true })[]
}

function exceedsJson(value: unknown): boolean {
  if (typeof value === 'number') return !Number.isFinite(value) || Object.is(value, -0)
  if (typeof value !== 'object' || value === null) return typeof value === 'bigint'
  if (Array.isArray(value)) return value.includes(undefined) || value.some(exceedsJson)
  return isUint8Array(value) || Object.values(value).some(exceedsJson)
}

/** Returns a plan for JSON. An operation with `encoded` has tagged strings in its input, such as `~B` and base64 for a Buffer. */
export const encodeRequests = <P extends WithOperations>(plan: P): P => ({
  ...plan,
  operations: plan.operations.map((operation) =>
    exceedsJson(operation.input)
      ? { ...operation, input: JSON.parse(encode(operation.input)) as unknown, encoded: true }
      : operation,
  ),
})

/** Undoes `encodeRequests`. @throws InputError for an invalid tag */
export const decodeRequests = <P extends WithOperations>(plan: P): P => ({
  ...plan,
  operations: plan.operations.map(({ encoded, ...operation }, i) => {
    try {
      return encoded ? { ...operation, input: decode(JSON.stringify(operation.input)) } : operation
    } catch {
      throw new InputError(
        `plan.operations[${i}].input`,
        'has an invalid tag. Allowed: ~B or ~b with base64, ~i with an integer, ~n with a number, ~s with a string, and ~u',
      )
    }
  }),
})
