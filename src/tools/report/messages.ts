import { formatStartLine, extractBodyText } from '../../engine/trace/http-format.js'
import type { Trace, TraceEvent } from '../../engine/trace/index.js'
import { isEnveloped, removeEnvelope } from '../../engine/kernel/embedding.js'
import { isSameData } from '../../engine/input/same-data.js'
import { groupBy } from './values.js'

export { stripHtml } from '../../engine/trace/http-format.js'

interface MessageFields {
  readonly type?: unknown
  readonly method?: unknown
  readonly body?: unknown
  readonly error?: unknown
  readonly data?: unknown
}

/**
 * Returns the name of a message: its type, the method of a service, or the name of the content of an `env.call`. Returns `nameless` if it
 * has none.
 */
export function getMessageName(message: unknown, nameless = 'message'): string {
  const { type, method, body, error, data } = (message ?? {}) as MessageFields
  if (type === 'seedbed/request') return getMessageName(body, 'request')
  if (type === 'seedbed/reply' || type === 'member/reply')
    return error === undefined ? 'reply' : 'error reply'
  if ((type === 'service/request' || type === 'member/call') && typeof method === 'string') return method
  if (type === 'service/cancel') return 'cancel'
  if (type === 'tcp data' && typeof data === 'string') return formatStartLine(data) ?? type
  return typeof type === 'string' ? type : nameless
}

/** Returns the content of a message without its name. */
export function getMessageContent(message: unknown): unknown {
  if (isEnveloped(message)) return getMessageContent(removeEnvelope(message))
  if (typeof message !== 'object' || message === null || Array.isArray(message)) return message
  const { type, ...rest } = message as MessageFields & Readonly<Record<string, unknown>>
  if (type === 'seedbed/request') return getMessageContent(rest.body)
  if (type === 'seedbed/reply') return rest.error ?? rest.body
  if (type === 'service/request') return rest.input
  if (type === 'member/call') {
    const { f, ...others } = Object(rest.input) as Readonly<Record<string, unknown>>
    return f === rest.method ? others : rest.input
  }
  if (type === 'member/reply')
    return (rest.error as Error | undefined)?.message ?? rest.refused ?? rest.result
  if (isSocketMessage(message)) return typeof rest.data === 'string' ? extractBodyText(rest.data) : undefined
  return typeof type === 'string' ? rest : message
}

/** Returns whether a message is a segment or a datagram of a hosted program. */
export function isSocketMessage(message: unknown): boolean {
  const { type } = (message ?? {}) as MessageFields
  return (typeof type === 'string' && type.startsWith('tcp ')) || isDatagram(message)
}

export function isDatagram(message: unknown): message is { readonly data: string } {
  const { type, data } = (message ?? {}) as MessageFields
  return type === 'udp' && typeof data === 'string'
}

/** The sends of each trace that has a `replay` fault, by link. */
const replayableSendsCache = new WeakMap<Trace, Map<string, TraceEvent[]>>()

/** Returns the send event for a deliver or drop event; undefined if it is missing from a partial trace. */
export function findSendEvent(
  { kind, cause, payload, node, peer }: TraceEvent,
  trace: Trace,
): TraceEvent | undefined {
  const sent = cause === undefined ? undefined : trace.get(cause)
  if (sent?.kind !== 'send') return undefined
  if (kind !== 'deliver' || isSameData(sent.payload, payload)) return sent
  // A `replay` fault delivers an old message together with a later one, which is recorded as its cause. Find the original send by its payload.
  if (!replayableSendsCache.has(trace)) {
    const byKind = groupBy(trace, (event) => event.kind)
    const replays = byKind
      .get('fault')
      ?.some((event) => (event.payload as { readonly fault?: string }).fault === 'replay')
    replayableSendsCache.set(
      trace,
      groupBy(replays ? byKind.get('send')! : [], (event) => `${event.node} ${event.peer}`),
    )
  }
  const earlier = replayableSendsCache.get(trace)!.get(`${peer} ${node}`)
  return earlier?.findLast((event) => event.id < sent.id && isSameData(event.payload, payload)) ?? sent
}

export const findSentPayload = (event: TraceEvent, trace: Trace): unknown =>
  findSendEvent(event, trace)?.payload

/** Returns whether a fault has corrupted the message of a deliver event. */
export const isCorrupted = (event: TraceEvent, trace: Trace): boolean =>
  !isSameData(findSentPayload(event, trace) ?? event.payload, event.payload)

/** Returns whether an event concerns only the grader of a lab. */
export const isGraderEvent = ({ node, peer = node }: TraceEvent, grader: readonly string[]): boolean =>
  grader.includes(node!) && grader.includes(peer!)
