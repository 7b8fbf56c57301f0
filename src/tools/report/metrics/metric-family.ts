import { wellFormed } from '../values.js'

/** One time series: the added values with their times (ms). For a histogram, the values are durations, in ms. */
export interface MetricSeries {
  readonly labels: MetricLabels
  readonly at: number[]
  readonly values: number[]
}

/** The upper bounds of the buckets of all histograms, seconds. */
export const bounds = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10]

/** Converts ms to microseconds. Virtual time is always a whole number of them. */
export function microsOf(ms: number): number {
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
    return this.byLabels.size * (this.type === 'histogram' ? bounds.length + 3 : 1)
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
const BEGINNING = 1_577_836_800

const MICROS = 1_000_000

/** Returns seconds since 1970 for a time of a run (ms), as text, because a floating-point number would be rounded. */
export function unixSeconds(at: number): string {
  const micros = microsOf(at)
  const fraction = String(micros % MICROS)
    .padStart(6, '0')
    .replace(/0+$/, '')
  const seconds = BEGINNING + Math.floor(micros / MICROS)
  return fraction === '' ? String(seconds) : `${seconds}.${fraction}`
}

/** Returns nanoseconds since 1970 for a time of a run (ms), as text, because they exceed the precision of a number. */
export function unixNanos(at: number): string {
  return `${BEGINNING * MICROS + microsOf(at)}000`
}

/** Returns the date for a time of a run (ms). */
export function dateOf(at: number): string {
  return new Date(BEGINNING * 1000 + at).toISOString()
}

const MOST = 50

const LONGEST = 100

/** The label value that replaces all distinct values after the first fifty. */
const OTHER = 'other'

/** Limits the number and length of the values of a label, because each value costs a time series. */
export class FewNames {
  private readonly known = new Set<string>()

  of(name: string): string {
    const short = wellFormed(name.slice(0, LONGEST))
    if (this.known.has(short)) return short
    if (this.known.size >= MOST) return OTHER
    this.known.add(short)
    return short
  }
}
