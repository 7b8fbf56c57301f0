import type { Trace, TraceEvent } from '../../../engine/trace/index.js'
import { abbreviate, getOperationName } from '../values.js'

/** The maximum number of characters of a request or a response in a span. */
const MAX_ATTRIBUTE_LENGTH = 200

/** A tracing span at one node. Its id is the id of its first event. */
export interface Span {
  readonly id: number
  /** The span that caused it; absent if a client or a node started it on its own. */
  readonly parent?: number
  readonly kind: 'operation' | 'call' | 'request' | 'message'
  readonly node: string
  readonly name: string
  /** The start time, in ms. */
  readonly from: number
  readonly to: number
  readonly attributes: Readonly<Record<string, string>>
  /** The reason of its failure, if it failed. */
  readonly error?: string
}

/** Returns spans for operations. A client has one operation at a time. */
export function buildOperationSpans(trace: Trace, end: number): Span[] {
  const open = new Map<string, TraceEvent>()
  const spans: Span[] = []
  const close = (node: string, to: number, attributes: Span['attributes'], error?: string): void => {
    const begun = open.get(node)
    if (begun === undefined) return
    open.delete(node)
    const { id, at: from, payload } = begun
    const input = { 'operation.input': abbreviate(payload, MAX_ATTRIBUTE_LENGTH) }
    const about = { kind: 'operation', node, name: getOperationName(payload), from, to } as const
    spans.push({
      id,
      ...about,
      attributes: { ...input, ...attributes },
      ...(error !== undefined && { error }),
    })
  }
  for (const event of trace) {
    const { kind, at, payload } = event
    const node = event.node!
    if (kind === 'invoke') open.set(node, event)
    else if (kind === 'complete') {
      const { outcome, output } = payload as { outcome: string; output?: unknown }
      const attributes = {
        'operation.outcome': outcome,
        ...(output !== undefined && { 'operation.output': abbreviate(output, MAX_ATTRIBUTE_LENGTH) }),
      }
      close(node, at, attributes, outcome === 'ok' ? undefined : outcome)
    } else if (kind === 'crash' || kind === 'exit')
      close(node, at, { 'operation.outcome': 'info' }, 'the client went down')
  }
  for (const node of [...open.keys()]) close(node, end, {}, 'not answered by the end of the run')
  return spans
}
