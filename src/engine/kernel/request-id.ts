/** Request ids, with which servers detect duplicated and retried requests. */
import { formatValue } from '../input/input-error.js'
import type { CallOptions, NodeId } from './env.js'

/**
 * The key under which an RPC request carries the id that its caller has chosen. Symbol keys are not hashed, so the id does not change the
 * digests of saved failures.
 */
export const REQUEST_ID = Symbol.for('seedbed.request-id')

/** Returns the default request id of an `env.call`, such as "call 3 of n1". Network duplicates of the request share it. */
export const formatCallId = (from: NodeId, call: number): string => `call ${call} of ${from}`

/** Matches the client name that ends a request id: `c1`, or a quoted name such as `"web"`. It rejects ids with a suffix, such as `c1-credit`. */
const CLIENT_NAME_PATTERN = /^(c\d+|"[^"]+")$/

/** Returns the request id of a client operation. A client has one operation at a time, with increasing serial numbers. */
export const formatOperationId = (client: NodeId, serial: number): string =>
  `request ${serial} of ${CLIENT_NAME_PATTERN.test(client) ? client : `"${client}"`}`

interface ParsedOperationId {
  readonly client: string
  readonly serial: number
  /** False if a suffix was appended to a client's request id, as in "request 3 of c1-credit". Stored session tables may contain such ids. */
  readonly isOfClient: boolean
}

/** Parses a request id into its client and serial number; undefined if it has another format. */
export function parseOperationId(id: string): ParsedOperationId | undefined {
  const found = /^request (0|[1-9]\d{0,14}) of (.+)$/s.exec(id)
  return found === null
    ? undefined
    : { client: found[2], serial: Number(found[1]), isOfClient: CLIENT_NAME_PATTERN.test(found[2]) }
}

/** Returns an error message if the `id` option of `env.call` is given and is not a string. */
export const describeInvalidId = ({ id }: CallOptions): string | undefined =>
  id === undefined || typeof id === 'string'
    ? undefined
    : `env.call: found the id ${formatValue(id)}; expected a string`

/** @throws TypeError unless a request id is a string. If ids were undefined, all requests would look like duplicates of each other */
export function checkRequestId(method: string, id: unknown): void {
  if (typeof id !== 'string')
    throw new TypeError(
      `${method}: found ${formatValue(id)}; expected a string, such as the third parameter of serve(request, from, id)`,
    )
}
