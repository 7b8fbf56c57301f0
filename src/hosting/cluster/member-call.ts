/** The messages between `memberClient` and members. */
import { formatValue } from '../../engine/input/index.js'

/** A client's call of a function that a member exports. */
export interface MemberCall {
  readonly type: 'member/call'
  readonly id: number
  readonly method: string
  readonly input: unknown
  readonly needsLeader: boolean
}

/** The return value or error of a member's method, or the reason why it was not called. */
export type MemberCallOutcome =
  | { readonly result: unknown }
  | { readonly error: { readonly name: string; readonly message: string; readonly code?: string | number } }
  | { readonly refused: string }

export type MemberReply = { readonly type: 'member/reply'; readonly id: number } & MemberCallOutcome

export function toErrorOutcome(thrown: unknown): MemberCallOutcome {
  const { name = 'Error', message = thrown, code } = Object(thrown) as Readonly<Record<string, unknown>>
  const hasCode = typeof code === 'string' || typeof code === 'number'
  return {
    error: {
      name: String(name),
      message: typeof message === 'string' ? message : formatValue(message),
      ...(hasCode && { code }),
    },
  }
}
