/** The body of a message in Maelstrom's protocol. */
export interface Body {
  readonly type: string
  readonly msg_id?: number
  readonly in_reply_to?: number
  readonly [field: string]: unknown
}

/** The sender of the first messages, such as `init`. It is not a simulated node, so these messages are never lost. */
export const STARTER = 'c0'

/** Error codes of the protocol that services return. */
export const NOT_SUPPORTED = 10

export const KEY_DOES_NOT_EXIST = 20

export const PRECONDITION_FAILED = 22

/** Returns an error as readable text. */
export const errorText = ({ code, text }: Body): string =>
  `error ${String(code)}${typeof text === 'string' ? `: ${text}` : ''}`
