import type { Check, Finding, MessageView, Monitor, NodeId, RunView } from 'seedbed'

/** A reply of `serve`, with its request. */
interface Reply<Q, A> {
  readonly server: NodeId
  readonly caller: NodeId
  readonly request: Q
  readonly answer: A
}

/** The part of a monitor that follows calls. */
type CallMonitor = Required<Pick<Monitor, 'sent' | 'received'>>

/**
 * Makes the part of a monitor that pairs the replies of servers with their requests.
 *
 * @param remember - is called when a request arrives. Returns what `judge` needs, or undefined to ignore the call
 * @param judge - is called when a server sends the reply. Its body is undefined if `serve` has thrown an error
 */
export function pairCalls<Q, A, Remembered>(
  remember: (request: MessageView<Q>) => Remembered | undefined,
  judge: (reply: MessageView<A>, remembered: Remembered) => Finding,
): CallMonitor {
  /** By caller and call. */
  const calls = new Map<NodeId, Map<number | undefined, Remembered>>()
  return {
    received(message: MessageView<Q>) {
      const remembered = message.kind === 'request' ? remember(message) : undefined
      if (remembered === undefined) return undefined
      if (!calls.has(message.from)) calls.set(message.from, new Map())
      calls.get(message.from)!.set(message.call, remembered)
      return undefined
    },
    sent(message: MessageView<A>) {
      const remembered = message.kind === 'reply' ? calls.get(message.to)?.get(message.call) : undefined
      return remembered !== undefined ? judge(message, remembered) : undefined
    },
  }
}

/** Makes the part of a monitor that judges each reply that a server sends. It ignores errors that `serve` has thrown. */
export const replies = <Q, A>(judge: (reply: Reply<Q, A>) => Finding): CallMonitor =>
  pairCalls(
    ({ body }: MessageView<Q>) => body,
    ({ from: server, to: caller, body: answer }: MessageView<A | undefined>, request) =>
      answer !== undefined ? judge({ server, caller, request, answer }) : undefined,
  )

/** Makes a check of each reply that a server sends. */
export const checkOfReplies = <Q, A>(
  name: string,
  begin: (run: RunView) => (reply: Reply<Q, A>) => Finding,
): Check => ({ name, monitor: (run) => replies(begin(run)) })
