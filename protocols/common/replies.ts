import type { Check, Finding, MessageView, Monitor, NodeId, RunView } from 'seedbed'

/** A reply of `serve`, with its request. */
interface Reply<Q, A> {
  readonly server: NodeId
  readonly caller: NodeId
  readonly request: Q
  readonly answer: A
}

/** Makes the part of a monitor that judges each reply that a server sends. It ignores errors that `serve` has thrown. */
export function replies<Q, A>(
  judge: (reply: Reply<Q, A>) => Finding,
): Required<Pick<Monitor, 'sent' | 'received'>> {
  /** By caller and call. */
  const requests = new Map<NodeId, Map<number | undefined, Q>>()
  return {
    received({ from, kind, call, body }: MessageView<Q>) {
      if (kind !== 'request') return undefined
      if (!requests.has(from)) requests.set(from, new Map())
      requests.get(from)!.set(call, body)
      return undefined
    },
    sent({ from: server, to: caller, kind, call, body: answer }: MessageView<A | undefined>) {
      const request = kind === 'reply' ? requests.get(caller)?.get(call) : undefined
      return request !== undefined && answer !== undefined && judge({ server, caller, request, answer })
    },
  }
}

/** Makes a check of each reply that a server sends. */
export const ofReplies = <Q, A>(
  name: string,
  begin: (run: RunView) => (reply: Reply<Q, A>) => Finding,
): Check => ({ name, monitor: (run) => replies(begin(run)) })
