import { type Env, InputError } from 'seedbed'
import { formatValue } from '../../src/engine/input/input-error.js'

/**
 * Returns the error for an operation that a ready client cannot carry out. Thrown in `invoke`, it ends the run without a verdict.
 *
 * @param supported - a description of the client's operations, such as `an array of { participant, work }`
 */
export function unsupportedOperation(client: string, input: unknown, supported: string): Error {
  const message = `cannot carry out the operation ${formatValue(input)}. Its operations: ${supported}. Change the workload.`
  return Object.assign(new InputError('clients.workload', message, client), { isUnusable: true })
}

/** @throws InputError unless the field `f` of the operation is one of these names */
export function checkOperation(client: string, input: unknown, names: readonly string[]): void {
  if (!names.includes((input as { f: string } | undefined)?.f as string))
    throw unsupportedOperation(client, input, names.map((name) => `{ f: '${name}' }`).join(', '))
}

/** Returns whether a node is simulated. There, an invalid request is a mistake in the test. On real nodes, it only fails. */
export const isSimulated = (env: Env): boolean => !('survives' in env)
