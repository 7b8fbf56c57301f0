import { measureRun, Sampling, chooseSampleInterval } from './measure-run.js'
import type { RunResult } from '../../../runs/run/index.js'
import {
  BUCKET_BOUNDS,
  MetricFamily,
  type MetricLabels,
  type MetricSeries,
  toMicros,
} from './metric-family.js'
import { concealSecrets } from '../../../runs/secrets/conceal.js'
import { assertRunResult } from '../../../runs/search/result-arguments.js'

const suffixes = { counter: '_total', gauge: '', info: '_info' } as const

/** Returns the lines of a metric family in OpenMetrics text. `common` contains labels for all its series. */
function* formatFamily(family: MetricFamily, sampling: Sampling, common: MetricLabels): Iterable<string> {
  const { name, type, help, series } = family
  yield `# TYPE ${name} ${type}`
  if (name.endsWith('_seconds')) yield `# UNIT ${name} seconds`
  yield `# HELP ${name} ${escapeText(help)}`
  for (const { labels, at, values } of series) {
    const one = { labels: { ...common, ...labels }, at, values }
    if (type === 'histogram') yield* formatHistogram(name, one, sampling)
    else {
      const start = `${name}${suffixes[type]}${formatLabels(one.labels)}`
      const sums = sampling.sums(at, (i) => values[i])
      yield* sampling.stamps.map((stamp, sample) => `${start} ${sums[sample]} ${stamp}`)
    }
  }
}

/** Returns the lines of a histogram. Sums are computed in whole microseconds, so that rounding errors do not add up. */
function* formatHistogram(name: string, series: MetricSeries, sampling: Sampling): Iterable<string> {
  const { labels, at } = series
  const micros = series.values.map(toMicros)
  const count = sampling.sums(at, () => 1)
  const sum = sampling.sums(at, (i) => micros[i])
  const buckets = [...BUCKET_BOUNDS, Infinity].map((bound) => ({
    start: `${name}_bucket${formatLabels({ ...labels, le: formatBucketBound(bound) })}`,
    counts: sampling.sums(at, (i) => Number(micros[i] <= bound * 1e6)),
  }))
  const all = formatLabels(labels)
  for (const [sample, stamp] of sampling.stamps.entries()) {
    for (const { start, counts } of buckets) yield `${start} ${counts[sample]} ${stamp}`
    yield `${name}_count${all} ${count[sample]} ${stamp}`
    yield `${name}_sum${all} ${sum[sample] / 1e6} ${stamp}`
  }
}

/** Formats a bound for OpenMetrics: `1.0`, `0.25`, `+Inf`. */
function formatBucketBound(bound: number): string {
  if (bound === Infinity) return '+Inf'
  return Number.isInteger(bound) ? bound.toFixed(1) : String(bound)
}

function formatLabels(labels: MetricLabels): string {
  return `{${Object.entries(labels)
    .map(([name, value]) => `${name}="${escapeText(value)}"`)
    .join(',')}}`
}

function escapeText(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll('"', '\\"')
}

/** Options of `toOpenMetrics`. @public */
export interface OpenMetricsOptions {
  /**
   * The virtual time between two samples, in ms. Default: 1000; less for a run of up to 74 s, and more if the text would have a million lines.
   */
  readonly step?: number
}

/**
 * Returns the metrics of a run as OpenMetrics 1.0 text with timestamps, for Prometheus. Virtual time begins at 2020-01-01T00:00:00Z. All
 * series have the labels `scenario` and `seed`, and runs of a mutant also `mutant`.
 *
 * @throws RangeError if the run has no complete trace, or `step` is not above 0
 *
 * @example
 * ```ts
 * import { run } from 'seedbed'
 * import { toOpenMetrics } from 'seedbed/report'
 * import { shop } from 'seedbed/scenarios'
 * const text = toOpenMetrics(await run(shop, { seed: 7, trace: true }))
 * text.endsWith('# EOF\n') // => true
 * ```
 * @public
 */
export function toOpenMetrics(result: RunResult, options: OpenMetricsOptions = {}): string {
  assertRunResult('toOpenMetrics', result)
  const families = measureRun(result)
  const { step = chooseSampleInterval(result.virtualMs, families) } = options
  if (!(step > 0 && step < Infinity)) throw new RangeError(`step: ${step} is not a number of ms above 0`)
  const sampling = new Sampling(result.virtualMs, step)
  const common = getRunLabels(result)
  const lines = [createRunInfoMetric(result, step), ...families].flatMap((family) => [
    ...formatFamily(family, sampling, common),
  ])
  return concealSecrets(`${lines.join('\n')}\n# EOF\n`)
}

/** Returns the labels for all series of a run. */
export function getRunLabels({ scenario, seed, mutant }: RunResult): MetricLabels {
  return { scenario, seed: String(seed), ...(mutant !== undefined && { mutant }) }
}

function createRunInfoMetric({ verdict, digest }: RunResult, step: number): MetricFamily {
  const info = new MetricFamily(
    'seedbed_run',
    'info',
    `The run. Time is virtual, with a sample every ${step / 1000} s.`,
  )
  info.add({ verdict, digest }, 0)
  return info
}
