import { describe, expect, it } from 'vitest'
import { at, run, type RunResult } from 'seedbed'
import { toTraces, type OtlpSpan } from 'seedbed/report'
import { raftKv, resilientCalls, shop } from 'seedbed/scenarios'
import { lastBy, metricsOf } from '../metrics/counted.js'
import { queue } from '../queue.js'

interface Placed extends OtlpSpan {
  readonly node: string
}

/** The spans of a run, with the nodes at which they were. */
function spansOf(result: RunResult): Placed[] {
  return toTraces(result).resourceSpans.flatMap(({ resource, scopeSpans }) =>
    scopeSpans[0].spans.map((span) => ({ ...span, node: resource.attributes[0].value.stringValue })),
  )
}

/** A span and all that came of it, one a line. */
function tree(spans: readonly Placed[], of?: string, depth = 0): string[] {
  return spans
    .filter(({ parentSpanId }) => parentSpanId === of)
    .flatMap(({ spanId, kind, node, name, startTimeUnixNano, endTimeUnixNano, status }) => {
      const ms = (time: string): number => Number(time.slice(0, -3)) / 1000 - 1_577_836_800_000
      const what = ['', 'operation', 'request', 'call', 'message'][kind]
      const line = `${'  '.repeat(depth)}${ms(startTimeUnixNano)}-${ms(endTimeUnixNano)} ${node} ${what} ${name}`
      return [status ? `${line}: ${status.message}` : line, ...tree(spans, spanId, depth + 1)]
    })
}

describe('the OpenTelemetry traces of a run', () => {
  it('nest each span under its cause, even if a request was queued', async () => {
    const result = await run(queue({ at: [100, 110] }), { seed: 1, trace: true })
    expect(tree(spansOf(result))).toEqual([
      '100-140 n1 call sell',
      '  105-135 n2 request sell',
      '    125-135 n2 call take',
      '      130-130 n3 request take',
      '110-170 n1 call sell',
      '  115-165 n2 request sell',
      '    155-165 n2 call take',
      '      160-160 n3 request take',
    ])
  })

  it('give an error status to calls without a response', async () => {
    const faults = [at(110).crash('n2').until(150)]
    const result = await run(queue({ at: [100], faults }), { seed: 1, trace: true })
    expect(tree(spansOf(result))).toEqual([
      '100-600 n1 call sell: no answer in time',
      '  105-110 n2 request sell: node down',
    ])
  })

  it.each([
    ['raft-kv', raftKv],
    ['shop', shop],
    ['resilient-calls', resilientCalls],
  ])('are valid OTLP and agree with the metrics for %s', async (_name, subject) => {
    const result = await run(subject, { seed: 1, trace: true, parameters: { seconds: 4 } })
    const spans = spansOf(result)
    const byId = new Map(spans.map((span) => [span.spanId, span]))
    expect(byId.size).toBe(spans.length)
    const wrong = spans.filter(
      ({ traceId, spanId, parentSpanId, name, startTimeUnixNano, endTimeUnixNano }) =>
        !/^[0-9a-f]{32}$/.test(traceId) ||
        !/^(?!0+$)[0-9a-f]{16}$/.test(spanId) ||
        name === '' ||
        BigInt(endTimeUnixNano) < BigInt(startTimeUnixNano) ||
        (parentSpanId !== undefined && byId.get(parentSpanId)?.traceId !== traceId),
    )
    expect(wrong).toEqual([])
    const requests: Record<string, number> = {}
    for (const { kind, node } of spans) if (kind === 2) requests[node] = (requests[node] ?? 0) + 1
    expect(requests).toEqual(lastBy(metricsOf(result, 10_000).get('seedbed_service_requests'), 'node'))
    expect(spans.filter(({ kind }) => kind === 1)).toHaveLength(result.history.length)
  })
})
