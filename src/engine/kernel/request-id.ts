/** The ids by which a server recognises a request that arrives again. */
import { formatValue } from '../input/input-error.js'
import type { CallOptions, NodeId } from './env.js'

/**
 * The key under which the message of a call carries the id that its caller has chosen. Digests leave out symbols, so the digests of stored
 * failures do not depend on it.
 */
export const REQUEST_ID = Symbol.for('seedbed.request-id')

/** Returns the default request id of a call. Duplicates of its message share the id. */
export const formatCallId = (from: NodeId, call: number): string => `call ${call} of ${from}`

/** Matches the client name in a request id. The quotes distinguish an id of the client `web` from a derived id, such as `${id}-credit`. */
const CLIENT_NAME_PATTERN = /^(c\d+|"[^"]+")$/

/** Returns the request id of a client operation. A client has one operation at a time, with increasing serial numbers. */
export const formatOperationId = (client: NodeId, serial: number): string =>
  `request ${serial} of ${CLIENT_NAME_PATTERN.test(client) ? client : `"${client}"`}`

interface ParsedOperationId {
  readonly client: string
  readonly serial: number
  /** False for a derived id, which only begins like an operation's id. Session tables of version 1.1 have entries for such ids too. */
  readonly isOfClient: boolean
}

/** Parses a request id into its client and serial number; undefined if it has another format. */
export function parseOperationId(id: string): ParsedOperationId | undefined {
  const found = /^request (0|[1-9]\d{0,14}) of (.+)$/s.exec(id)
  return found === null
    ? undefined
    : { client: found[2], serial: Number(found[1]), isOfClient: CLIENT_NAME_PATTERN.test(found[2]) }
}

/** Returns an error message if the option `id` is invalid. */
export const describeInvalidId = ({ id }: CallOptions): string | undefined =>
  id === undefined || typeof id === 'string'
    ? undefined
    : `env.call: found the id ${formatValue(id)}; expected a string`

/** @throws TypeError unless the id is a string. Without this test, all requests would count as one */
export function checkRequestId(method: string, id: unknown): void {
  if (typeof id !== 'string')
    throw new TypeError(
      `${method}: found ${formatValue(id)}; expected a string, such as the third parameter of serve(request, from, id)`,
    )
}
