import { InputError } from '../../../engine/input/index.js'
import { type MetricSample, parseNumber } from './parse-sample.js'

/** A metric with all of its samples. */
interface SampledMetric {
  readonly name: string
  readonly samples: readonly MetricSample[]
}

/**
 * Checks the samples of a metric together: each series occurs once, its samples are adjacent and in chronological order, and the buckets of a
 * histogram are cumulative.
 *
 * @throws InputError with the line
 */
export function checkSeries(type: string, { name, samples }: SampledMetric): void {
  /** The label that distinguishes samples of the same series. */
  const own = { histogram: 'le', gaugehistogram: 'le', summary: 'quantile', stateset: name }[type]
  const known = new Set<string>()
  let before: Point | undefined
  for (const point of groupIntoPoints(samples, own)) {
    const [first] = point.samples
    const place = `line ${first.line}`
    if (point.series !== before?.series) {
      if (known.has(point.series))
        throw new InputError(
          place,
          `the series ${formatSeries(first, own)} was there before; its samples must stand together`,
        )
      known.add(point.series)
    } else if (!(first.timestamp! > before.samples[0].timestamp!))
      throw new InputError(
        place,
        `the time of ${formatSeries(first, own)} is not after that of the sample before, in line ${before.samples[0].line}`,
      )
    checkPoint(type, point)
    before = point
  }
}

/** The samples of a series at one time. */
interface Point {
  readonly series: string
  readonly samples: MetricSample[]
}

function* groupIntoPoints(samples: readonly MetricSample[], own: string | undefined): Iterable<Point> {
  let point: Point | undefined
  for (const sample of samples) {
    const series = getSeriesKey(sample, own)
    if (point?.series === series && point.samples[0].timestamp === sample.timestamp)
      point.samples.push(sample)
    else {
      if (point !== undefined) yield point
      point = { series, samples: [sample] }
    }
  }
  if (point !== undefined) yield point
}

function getSeriesKey({ labels }: MetricSample, without?: string): string {
  return JSON.stringify(
    Object.entries(labels)
      .filter(([name]) => name !== without)
      .sort(([a], [b]) => (a < b ? -1 : 1)),
  )
}

function formatSeries({ name, labels }: MetricSample, without?: string): string {
  const all = Object.entries(labels).filter(([label]) => label !== without)
  return `${name}{${all.map(([label, value]) => `${label}=${JSON.stringify(value)}`).join(',')}}`
}

function checkValue(type: string, { name, value }: MetricSample, place: string): void {
  const counts = /^(counter|histogram|summary)$/.test(type) && /_(total|bucket|count|sum)$/.test(name)
  if (counts && !(value >= 0)) throw new InputError(place, `${name} counts, and cannot be ${value}`)
  if (type === 'info' && value !== 1)
    throw new InputError(place, `${name} is an info, whose value is 1, not ${value}`)
  if (type === 'stateset' && value !== 0 && value !== 1)
    throw new InputError(place, `${name} is a stateset, whose values are 0 and 1, not ${value}`)
}

function checkPoint(type: string, { samples }: Point): void {
  const lines = new Map<string, number>()
  for (const sample of samples) {
    checkValue(type, sample, `line ${sample.line}`)
    const key = formatSeries(sample)
    if (lines.has(key))
      throw new InputError(`line ${sample.line}`, `${key} is there twice, first in line ${lines.get(key)}`)
    lines.set(key, sample.line)
  }
  if (type.endsWith('histogram')) checkBuckets(samples)
}

function checkBuckets(point: readonly MetricSample[]): void {
  let bound = -Infinity
  let below = 0
  for (const { name, labels, value, line } of point) {
    if (!name.endsWith('_bucket')) continue
    const place = `line ${line}`
    if (labels.le === undefined)
      throw new InputError(place, `${name} has no label "le", the upper bound of the bucket`)
    const le = parseNumber(labels.le, place)
    if (!(le > bound))
      throw new InputError(place, `the bucket le="${labels.le}" comes after le="${bound}"; bounds must rise`)
    if (value < below)
      throw new InputError(
        place,
        `the bucket le="${labels.le}" holds ${value}, fewer than the ${below} of the one before; buckets are cumulative`,
      )
    bound = le
    below = value
  }
  const { name, line } = point.at(-1)!
  if (bound !== Infinity)
    throw new InputError(`line ${line}`, `the histogram ${name} has no bucket le="+Inf"`)
  const count = point.find((sample) => /_g?count$/.test(sample.name))
  if (count !== undefined && count.value !== below)
    throw new InputError(
      `line ${count.line}`,
      `${count.name} is ${count.value}, and the bucket le="+Inf" holds ${below}; they must be equal`,
    )
  if (count === undefined && point.some((sample) => /_g?sum$/.test(sample.name)))
    throw new InputError(`line ${line}`, `the histogram has a sum, and no count`)
}
