/** The records that the simulator and the reports keep of protocols that a process contains through `embed`. */
import { isObjectPrototype } from '../input/any-realm.js'
import { isObject } from '../input/is-object.js'

/** The key under which a process lists its embedded protocols, by name. It is registered, because this module may be loaded twice. */
export const EMBEDDED_PARTS = Symbol.for('seedbed.embedded')

/** An embedded protocol on one node. */
export interface EmbeddedPart {
  /** The protocol's server. Undefined on a node that only asks. */
  readonly server: object | undefined
}

export const getEmbeddedParts = <P extends EmbeddedPart>(
  process: unknown,
): ReadonlyMap<string, P> | undefined =>
  (process as { readonly [EMBEDDED_PARTS]?: ReadonlyMap<string, P> } | null)?.[EMBEDDED_PARTS]

/** The address of a message of an embedded protocol. */
export interface Address {
  /** The name of the protocol. */
  readonly $in: string
  /** The client that sends the message. Default: the server on the sending node. */
  readonly $from?: string
  /** The client that receives the message. Default: the server on the receiving node. */
  readonly $to?: string
}

export const isEnveloped = (message: unknown): message is Address =>
  typeof (message as Partial<Address> | null | undefined)?.$in === 'string'

/** Adds an address to a message. Its fields stay at the top level, so that faults and stories can select it by its `type`. */
export function addEnvelope(message: unknown, address: Address): Address {
  if (!isObject(message) || !isObjectPrototype(Object.getPrototypeOf(message)))
    return { ...address, $body: message } as Address
  // An embedded protocol may embed another one, or have fields with these names.
  if ('$in' in message || '$from' in message || '$to' in message || '$body' in message)
    return { type: message.type, ...address, $body: message } as Address
  return { ...message, ...address }
}

export function removeEnvelope(message: Address): unknown {
  const { $in: _name, $from: _from, $to: _to, ...fields } = message
  return '$body' in fields ? fields.$body : fields
}
