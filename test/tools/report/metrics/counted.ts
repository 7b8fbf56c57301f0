import type { RunResult } from 'seedbed'
import { parseOpenMetrics, toOpenMetrics, type ParsedMetric } from 'seedbed/report'

/** The metrics of a run, by their names; their text has to keep every rule of the format. */
export function metricsOf(result: RunResult, step?: number): Map<string, ParsedMetric> {
  const metrics = parseOpenMetrics(toOpenMetrics(result, step === undefined ? {} : { step }))
  return new Map(metrics.map((metric) => [metric.name, metric]))
}

/** The last samples of a metric, summed by a label. Of a histogram, its counts. */
export function lastBy(metric: ParsedMetric | undefined, label: string): Record<string, number> {
  const sums: Record<string, number> = {}
  const samples = (metric?.samples ?? []).filter(({ name }) => !/_(bucket|sum)$/.test(name))
  const last = samples.at(-1)?.timestamp
  for (const { labels, value, timestamp } of samples)
    if (timestamp === last && value !== 0) sums[labels[label]] = (sums[labels[label]] ?? 0) + value
  return sums
}

/** Counts what the trace and the history of a run say, and what its metrics say of the same, under the same names. */
export function countedTwice(result: RunResult): { readonly events: object; readonly metrics: object } {
  const events: Record<string, Record<string, number>> = {}
  const count = (what: string, of: string | undefined, by = 1): void => {
    const counts = (events[what] ??= {})
    counts[of!] = (counts[of!] ?? 0) + by
    if (counts[of!] === 0) delete counts[of!]
  }
  for (const what of names) events[what] = {}
  for (const { kind, node, peer, payload } of result.trace!) {
    if (kind === 'send') count('messages_sent', node)
    if (kind === 'deliver') count('messages_delivered', node)
    if (kind === 'drop') count('messages_lost', peer)
    if (kind === 'write') count('disk_writes', node)
    if (kind === 'flush') count('disk_flushes', node)
    if (kind === 'crash') count('node_crashes', node)
    if (kind === 'exit') count('node_exits', node)
    if (kind === 'start' && payload !== 1) count('node_restarts', node)
    if (kind === 'start') count('node_up', node)
    if (kind === 'crash' || kind === 'exit') count('node_up', node, -1)
    if (kind === 'deliver' && (payload as { type?: string }).type === 'seedbed/request')
      count('service_requests', node)
  }
  for (const { outcome } of result.history) if (outcome) count('operation_duration_seconds', outcome)
  const metrics = metricsOf(result, Math.max(1000, result.virtualMs / 2))
  const labelOf = (what: string): string => (what.startsWith('operation') ? 'outcome' : 'node')
  return {
    events,
    metrics: Object.fromEntries(
      names.map((what) => [what, lastBy(metrics.get(`seedbed_${what}`), labelOf(what))]),
    ),
  }
}

const names = [
  'messages_sent',
  'messages_delivered',
  'messages_lost',
  'disk_writes',
  'disk_flushes',
  'node_crashes',
  'node_exits',
  'node_restarts',
  'node_up',
  'service_requests',
  'operation_duration_seconds',
]
