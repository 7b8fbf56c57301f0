import { isSegment } from '../machine/tcp/segment.js'
import { isUdp } from '../machine/udp/datagram.js'
import { unpackValue } from './packed-values.js'

export interface LabelOption {
  readonly toLabel: ((message: any) => string | undefined) | undefined
}

export const isSocketMessage = (message: unknown): boolean => isSegment(message) || isUdp(message)

/** Labels a message of `send` or `call`. The user's function gets a copy, so it cannot change what the receiver gets. */
export function labelMemberMessage(message: unknown, { toLabel }: LabelOption): string | undefined {
  if (toLabel === undefined || message === undefined || isSocketMessage(message)) return undefined
  const { type } = Object(message) as { readonly type?: unknown }
  return type === 'member/call' || type === 'member/reply' ? undefined : toLabel(unpackValue(message))
}
