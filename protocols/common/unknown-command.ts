import { RemoteError } from 'seedbed'
import { unsupportedOperation } from './operations.js'
import { UNKNOWN_COMMAND } from './invalid-requests.js'

/**
 * Rejects an operation that the server does not know. A client cannot check this earlier, because a subclass of the server may add operations.
 *
 * @param reason - the reason or the error with which the request failed
 * @throws InputError if the reason is an unknown command
 */
export function checkServerKnows(client: string, input: unknown, reason: unknown): void {
  const message = reason instanceof RemoteError ? reason.message : reason
  const names = typeof message === 'string' ? message.split(UNKNOWN_COMMAND)[1] : undefined
  if (names !== undefined) throw unsupportedOperation(client, input, names)
}
