import { toWellFormed } from '../values.js'

/** One time series: the added values with their times (ms). For a histogram, the values are durations, in ms. */
export interface MetricSeries {
  readonly labels: MetricLabels
  readonly at: number[]
  readonly values: number[]
}

/** The upper bounds of the buckets of all histograms, seconds. */
export const BUCKET_BOUNDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10]

/** Converts ms to microseconds. Virtual time is always a whole number of them. */
export function toMicros(ms: number): number {
  return Math.round(ms * 1000)
}

export type MetricLabels = Readonly<Record<string, string>>

type MetricType = 'counter' | 'gauge' | 'histogram' | 'info'

/** A metric of a run, with a time series for each combination of its labels. */
export class MetricFamily {
  private readonly byLabels = new Map<string, MetricSeries>()

  /**
   * @param name - the name, without the suffix `_total` of a counter
   * @param help - the description, in one sentence
   */
  constructor(
    readonly name: string,
    readonly type: MetricType,
    readonly help: string,
  ) {}

  get series(): readonly MetricSeries[] {
    return [...this.byLabels.values()]
  }

  /** The number of lines for one sample of all its series. */
  get lines(): number {
    return this.byLabels.size * (this.type === 'histogram' ? BUCKET_BOUNDS.length + 3 : 1)
  }

  /** Adds a value to a counter or a gauge, or a duration (ms) to a histogram. */
  add(labels: MetricLabels, at: number, value = 1): void {
    const series = this.of(labels)
    series.at.push(at)
    series.values.push(value)
  }

  /** Returns the series with these labels. It begins at 0 with the run, so that a rate includes the first event. */
  of(labels: MetricLabels): MetricSeries {
    const key = JSON.stringify(labels)
    let series = this.byLabels.get(key)
    if (series === undefined) this.byLabels.set(key, (series = { labels, at: [], values: [] }))
    return series
  }
}

/** The date of virtual time 0, for tools that need a date: 2020-01-01T00:00:00Z. */
const START_UNIX_SECONDS = 1_577_836_800

const MICROS_PER_SECOND = 1_000_000

/** Returns seconds since 1970 for a time of a run (ms), as text, because a floating-point number would be rounded. */
export function toUnixSeconds(at: number): string {
  const micros = toMicros(at)
  const fraction = String(micros % MICROS_PER_SECOND)
    .padStart(6, '0')
    .replace(/0+$/, '')
  const seconds = START_UNIX_SECONDS + Math.floor(micros / MICROS_PER_SECOND)
  return fraction === '' ? String(seconds) : `${seconds}.${fraction}`
}

/** Returns nanoseconds since 1970 for a time of a run (ms), as text, because they exceed the precision of a number. */
export function toUnixNanos(at: number): string {
  return `${START_UNIX_SECONDS * MICROS_PER_SECOND + toMicros(at)}000`
}

/** Returns the date for a time of a run (ms). */
export function toIsoDate(at: number): string {
  return new Date(START_UNIX_SECONDS * 1000 + at).toISOString()
}

const MAX_LABEL_VALUES = 50

const MAX_LABEL_LENGTH = 100

/** The label value that replaces all distinct values after the first fifty. */
const OVERFLOW_LABEL = 'other'

/** Limits the number and length of the values of a label, because each value costs a time series. */
export class LabelValueLimiter {
  private readonly known = new Set<string>()

  of(name: string): string {
    const short = toWellFormed(name.slice(0, MAX_LABEL_LENGTH))
    if (this.known.has(short)) return short
    if (this.known.size >= MAX_LABEL_VALUES) return OVERFLOW_LABEL
    this.known.add(short)
    return short
  }
}
