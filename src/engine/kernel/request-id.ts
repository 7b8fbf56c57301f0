/** The ids by which a server recognises a request that arrives again. */
import { shown } from '../input/input-error.js'
import type { CallOptions, NodeId } from './env.js'

/**
 * The key under which the message of a call carries the id that its caller has chosen. Digests leave out symbols, so the digests of stored
 * failures do not depend on it.
 */
export const REQUEST_ID = Symbol.for('seedbed.request-id')

/** Returns the id of a call that has chosen none. Copies of its message share it. */
export const idOfCall = (from: NodeId, call: number): string => `call ${call} of ${from}`

/** Returns the id of an operation. Its client has only one at a time, and gives each a higher number. */
export const idOfOperation = (client: NodeId, serial: number): string => `request ${serial} of ${client}`

/** Returns the session that an id belongs to, and its number there. Each id that is not of an operation is a session of its own. */
export function sessionOf(id: string): readonly [session: string, serial: number] {
  const found = /^request (\d+) of (.+)$/s.exec(id)
  return found === null ? [`id ${id}`, 0] : [found[2], Number(found[1])]
}

/** Returns the sentence for an invalid option `id`. */
export const wrongIdIn = ({ id }: CallOptions): string | undefined =>
  id === undefined || typeof id === 'string'
    ? undefined
    : `env.call: found the id ${shown(id)}; expected a string`

/** @throws TypeError unless the id is a string. Without this test, all requests would count as one */
export function checkRequestId(method: string, id: unknown): void {
  if (typeof id !== 'string')
    throw new TypeError(
      `${method}: found ${shown(id)}; expected a string, such as the third parameter of serve(request, from, id)`,
    )
}
