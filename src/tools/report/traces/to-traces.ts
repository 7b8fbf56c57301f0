import type { Trace } from '../../../engine/trace/index.js'
import { getMessageName } from '../messages.js'
import { type Call, extractCalls, type ServedRequest } from '../calls.js'
import type { RunResult } from '../../../runs/run/index.js'
import { toWellFormed } from '../values.js'
import { requireFullTrace } from '../../../engine/trace/whole-trace.js'
import { toUnixNanos } from '../metrics/metric-family.js'
import { buildOperationSpans, type Span } from './operation-spans.js'
import { getStorageLabel } from '../../../engine/kernel/storage-event.js'
import { concealData } from '../../../runs/secrets/conceal.js'
import { assertRunResult } from '../../../runs/search/result-arguments.js'

/**
 * Returns spans for the messages that were sent for an operation before it ended, from their sending to their arrival. They show how a
 * protocol without calls works.
 *
 * @param owners - the result of `findOwningSpans`
 * @param spans - the spans of the operations and of all calls
 */
function buildMessageSpans(
  trace: Trace,
  owners: readonly (number | undefined)[],
  spans: readonly Span[],
): Span[] {
  const known = new Map(spans.map((span) => [span.id, span]))
  const sent = new Map<number, Span>()
  for (const { id, kind, at, node, peer, cause, payload } of trace) {
    if (kind === 'send') {
      const owner = known.get(owners[id] ?? -1)
      const type = (payload as { type?: unknown } | null)?.type
      // Messages that carry calls already have spans, or belong to the connection of one.
      if (owner === undefined || at > owner.to || /^(seedbed\/|tcp )/.test(String(type))) continue
      const name = getMessageName(payload)
      const attributes = { 'server.address': peer! }
      sent.set(id, { id, parent: owner.id, kind: 'message', node: node!, name, from: at, to: at, attributes })
    } else if ((kind === 'deliver' || kind === 'drop') && sent.has(cause ?? -1)) {
      const span = sent.get(cause!)!
      sent.set(span.id, { ...span, to: at, ...(kind === 'drop' && { error: String(payload) }) })
    }
  }
  return [...sent.values()]
}

/** Returns whether a timer belongs to a hosted program. Such a timer continues earlier work; a timer of a protocol starts new work. */
const isProgramTimer = (timer: unknown): boolean =>
  getStorageLabel(timer) !== undefined || /^of [\d.]+ ms/.test(String(timer))

/**
 * Determines from the causes of events to which span each event of a run belongs: an operation, or a request that a node handles.
 *
 * @returns for each event, the event with which its span began; undefined if the node acted on its own
 */
function findOwningSpans(trace: Trace, calls: readonly Call[]): (number | undefined)[] {
  const owners: (number | undefined)[] = []
  const arrivals = new Set<number>()
  /** Maps an event that started work on a queued request to that request's arrival event. */
  const turns = new Map<number, number>()
  const answers = new Map<number, Call>()
  for (const call of calls) {
    if (call.answered !== undefined) answers.set(call.answered.event, call)
    for (const { arrival, begun } of call.requests) {
      arrivals.add(arrival.event)
      if (begun !== undefined && begun.event !== arrival.event) turns.set(begun.event, arrival.event)
    }
  }
  const ownerOf = (event: number | undefined): number | undefined =>
    event === undefined ? undefined : (turns.get(event) ?? owners[event])
  for (const { id, kind, cause, payload } of trace) {
    if (kind === 'invoke' || arrivals.has(id)) owners.push(id)
    else if (answers.has(id)) owners.push(ownerOf(trace.get(answers.get(id)!.sent.event).cause))
    else if (kind === 'timeout' && !isProgramTimer(payload)) owners.push(undefined)
    else owners.push(ownerOf(cause))
  }
  return owners
}

/** Returns spans for the operations, calls, handled requests and messages of a run, in the order in which they began. */
function buildSpans(result: RunResult): Span[] {
  const trace = requireFullTrace(result)
  const calls = extractCalls(trace)
  const owners = findOwningSpans(trace, calls)
  const spans = [
    ...buildOperationSpans(trace, result.virtualMs),
    ...calls.flatMap((call) => [
      buildCallSpan(call, owners[call.sent.event]),
      ...call.requests.map((request) => buildRequestSpan(request, call, result.virtualMs)),
    ]),
  ]
  return [...spans, ...buildMessageSpans(trace, owners, spans)].sort((a, b) => a.id - b.id)
}

function buildCallSpan(
  { sent, caller, callee, name, patience = Infinity, answered, requests }: Call,
  parent?: number,
): Span {
  const about = {
    id: sent.event,
    ...(parent !== undefined && { parent }),
    kind: 'call',
    node: caller,
    name,
    from: sent.at,
    attributes: { 'server.address': callee },
  } as const
  const given = sent.at + patience
  if (answered !== undefined && answered.at <= given) return { ...about, to: answered.at }
  // If the call has no time limit, the span ends with its last known event.
  const known = Math.max(sent.at, ...requests.map(({ arrival, end = arrival }) => end.at))
  return { ...about, to: patience === Infinity ? known : given, error: 'no answer in time' }
}

function buildRequestSpan(request: ServedRequest, { sent, caller, name }: Call, runEnd: number): Span {
  const { node, arrival, begun, end, outcome } = request
  const waited = begun === undefined ? 0 : begun.at - arrival.at
  const error =
    end === undefined ? 'not answered by the end of the run' : outcome === 'ok' ? undefined : outcome
  return {
    id: arrival.event,
    parent: sent.event,
    kind: 'request',
    node,
    name,
    from: arrival.at,
    to: end?.at ?? runEnd,
    attributes: { 'client.address': caller, ...(waited > 0 && { 'queue.wait_ms': String(waited) }) },
    ...(error !== undefined && { error }),
  }
}

/** An attribute in OTLP. @public */
export interface OtlpAttribute {
  readonly key: string
  readonly value: { readonly stringValue: string }
}

/** A span in OTLP. Ids are hexadecimal; times are nanoseconds since 1970. @public */
export interface OtlpSpan {
  readonly traceId: string
  readonly spanId: string
  readonly parentSpanId?: string
  readonly name: string
  /** 1 for an operation of a client, 2 for a request that a node handles, 3 for a call, 4 for a message. */
  readonly kind: 1 | 2 | 3 | 4
  readonly startTimeUnixNano: string
  readonly endTimeUnixNano: string
  readonly attributes: readonly OtlpAttribute[]
  /** Present if it failed; the code is then 2. */
  readonly status?: { readonly code: 2; readonly message: string }
}

/** The result of `toTraces`: an `ExportTraceServiceRequest`. @public */
export interface OtlpTraces {
  readonly resourceSpans: readonly {
    readonly resource: { readonly attributes: readonly OtlpAttribute[] }
    readonly scopeSpans: readonly {
      readonly scope: { readonly name: string }
      readonly spans: readonly OtlpSpan[]
    }[]
  }[]
}

const OTLP_SPAN_KINDS = { operation: 1, request: 2, call: 3, message: 4 } as const

/**
 * Returns the operations of clients, with the calls, requests and messages that they caused, as OpenTelemetry traces. The object is OTLP in
 * JSON. Each node is a service. Ids consist of the digest of the run and the number of an event, so that the same seed gives the same ids.
 *
 * @throws RangeError if the run has no complete trace
 *
 * @example
 * ```ts
 * import { run } from 'seedbed'
 * import { toTraces } from 'seedbed/report'
 * import { shop } from 'seedbed/scenarios'
 * const { resourceSpans } = toTraces(await run(shop, { seed: 7, trace: true }))
 * resourceSpans[0].resource.attributes[0].key // => 'service.name'
 * ```
 * @public
 */
export function toTraces(result: RunResult): OtlpTraces {
  assertRunResult('toTraces', result)
  const spans = buildSpans(result)
  const roots = new Map<number, number>()
  for (const { id, parent } of spans) roots.set(id, parent === undefined ? id : (roots.get(parent) ?? parent))
  const byNode = new Map<string, OtlpSpan[]>()
  for (const span of spans) {
    const traceId = result.digest + toSpanId(roots.get(span.id)!)
    const nodeSpans = byNode.get(span.node) ?? []
    nodeSpans.push(toOtlpSpan(span, traceId))
    byNode.set(span.node, nodeSpans)
  }
  const about = { 'seedbed.scenario': result.scenario, 'seedbed.seed': String(result.seed) }
  return concealData({
    resourceSpans: [...byNode].map(([node, ofNode]) => ({
      resource: { attributes: toOtlpAttributes({ 'service.name': node, ...about }) },
      scopeSpans: [{ scope: { name: 'seedbed' }, spans: ofNode }],
    })),
  })
}

function toOtlpSpan(
  { id, parent, kind, name, from, to, attributes, error }: Span,
  traceId: string,
): OtlpSpan {
  return {
    traceId,
    spanId: toSpanId(id),
    ...(parent !== undefined && { parentSpanId: toSpanId(parent) }),
    name: toWellFormed(name),
    kind: OTLP_SPAN_KINDS[kind],
    startTimeUnixNano: toUnixNanos(from),
    endTimeUnixNano: toUnixNanos(to),
    attributes: toOtlpAttributes(attributes),
    ...(error !== undefined && { status: { code: 2, message: error } }),
  }
}

function toOtlpAttributes(attributes: Readonly<Record<string, string>>): OtlpAttribute[] {
  return Object.entries(attributes).map(([key, value]) => ({
    key,
    value: { stringValue: toWellFormed(value) },
  }))
}

/** Converts the number of an event to an id, which must not consist of zeros only. */
const toSpanId = (event: number): string => (event + 1).toString(16).padStart(16, '0')
