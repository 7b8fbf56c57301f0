import { InputError, formatValue, unknownWord } from '../../../engine/input/index.js'
import { checkSeries } from './check-series.js'
import { type MetricSample, NUMBER_PATTERN, parseNumber } from './parse-sample.js'

const METRIC_NAME_PATTERN = /^[a-zA-Z_:][a-zA-Z0-9_:]*/

const LABEL_PATTERN = /([a-zA-Z_][a-zA-Z0-9_]*)="((?:[^"\\]|\\.)*)"/y

/** @throws InputError if the line is not a sample */
function parseSample(text: string, line: number): MetricSample {
  const place = `line ${line}`
  const name = METRIC_NAME_PATTERN.exec(text)?.[0]
  if (name === undefined)
    throw new InputError(
      place,
      `${formatValue(text)} does not begin with the name of a metric (letters, digits, "_" and ":")`,
    )
  const [labels, end] = parseLabels(text, name.length, place)
  const [sample, exemplar, ...more] = text.slice(end).split(' # ')
  const [value, timestamp] = parseValueAndTime(sample, place)
  if (exemplar !== undefined) {
    const [, after] = parseLabels(exemplar, 0, place)
    parseValueAndTime(exemplar.slice(after), place)
  }
  if (more.length > 0) throw new InputError(place, `${formatValue(more[0])} follows the exemplar`)
  return { name, labels, value, ...(timestamp !== undefined && { timestamp }), line }
}

/** Reads the labels at a position of a text, if there are any. Returns them with the position after them. */
function parseLabels(text: string, start: number, place: string): [Record<string, string>, number] {
  const labels = new Map<string, string>()
  if (text[start] !== '{') return [{}, start]
  let at = start + 1
  while (text[at] !== '}') {
    LABEL_PATTERN.lastIndex = at
    const [whole, name, value] = LABEL_PATTERN.exec(text) ?? []
    if (whole === undefined)
      throw new InputError(
        place,
        `${formatValue(text.slice(at))} does not begin with a label, such as node="n1"`,
      )
    if (labels.has(name)) throw new InputError(place, `the label "${name}" is there twice`)
    labels.set(name, unescapeText(value))
    at += whole.length
    if (text[at] === ',') at++
    else if (text[at] !== '}')
      throw new InputError(
        place,
        `the label "${name}" is followed by ${formatValue(text.slice(at))}, not by "," or "}"`,
      )
  }
  return [Object.fromEntries(labels), at + 1]
}

const unescapeText = (text: string): string =>
  text.replace(/\\(["\\n])/g, (_, letter: string) => (letter === 'n' ? '\n' : letter))

function parseValueAndTime(text: string, place: string): [number, number | undefined] {
  const [before, value, time, ...more] = text.split(' ')
  if (before !== '' || !value || more.length > 0)
    throw new InputError(
      place,
      `${formatValue(text)} is not a space and a value, with perhaps a space and a time`,
    )
  if (time !== undefined && !NUMBER_PATTERN.test(time))
    throw new InputError(place, `${formatValue(time)} is not a time in seconds`)
  return [parseNumber(value, place), time === undefined ? undefined : Number(time)]
}

/** The allowed suffixes of samples, by the type of the metric. */
const suffixes = {
  unknown: [''],
  gauge: [''],
  counter: ['_total', '_created'],
  stateset: [''],
  info: ['_info'],
  histogram: ['_bucket', '_count', '_sum', '_created'],
  gaugehistogram: ['_bucket', '_gcount', '_gsum'],
  summary: ['', '_count', '_sum', '_created'],
} as const satisfies Record<string, readonly string[]>

/** A metric in OpenMetrics text, with all its series. @public */
export interface ParsedMetric {
  readonly name: string
  readonly type: keyof typeof suffixes
  readonly unit?: string
  readonly help?: string
  readonly samples: readonly MetricSample[]
}

/**
 * Reads OpenMetrics 1.0 text, and rejects text that breaks a rule of the format. This includes errors that `promtool` accepts: a duplicate
 * series, a metric in two places, and a histogram that is not cumulative or has no bucket `+Inf`.
 *
 * @throws InputError with the line, what was found, and what is allowed
 *
 * @example
 * ```ts
 * import { parseOpenMetrics } from 'seedbed/report'
 * const [orders] = parseOpenMetrics('# TYPE orders counter\norders_total{shop="s1"} 3\n# EOF\n')
 * orders.samples[0].value // => 3
 * ```
 * @public
 */
export function parseOpenMetrics(text: string): ParsedMetric[] {
  const lines = text.split('\n')
  if (lines.at(-1) === '') lines.pop()
  const last = lines.pop()
  if (last !== '# EOF')
    throw new InputError(
      `line ${lines.length + 1}`,
      `the text ends with ${formatValue(last)}, not with "# EOF"`,
    )
  const reader = new OpenMetricsReader()
  lines.forEach((line, i) => reader.read(line, i + 1))
  return reader.end()
}

/** A metric while its lines are being read. */
interface PartialMetric {
  readonly name: string
  type?: keyof typeof suffixes
  unit?: string
  help?: string
  readonly samples: MetricSample[]
}

class OpenMetricsReader {
  private readonly metrics = new Map<string, PartialMetric>()
  private current: PartialMetric | undefined

  read(text: string, line: number): void {
    const place = `line ${line}`
    if (text === '') throw new InputError(place, 'it is empty; there are no empty lines')
    if (text.endsWith('\r'))
      throw new InputError(place, 'it ends with a carriage return; lines end with a line feed alone')
    if (text.startsWith('#')) this.describe(text, place)
    else this.add(parseSample(text, line), place)
  }

  end(): ParsedMetric[] {
    this.close()
    return [...this.metrics.values()].map((metric) => ({ ...metric, type: metric.type ?? 'unknown' }))
  }

  private describe(text: string, place: string): void {
    const [, what, name, rest = ''] =
      /^# (TYPE|UNIT|HELP) ([a-zA-Z_:][a-zA-Z0-9_:]*)(?: (.*))?$/.exec(text) ?? []
    if (what === undefined)
      throw new InputError(
        place,
        `${formatValue(text)} is not "# TYPE", "# UNIT" or "# HELP" and the name of a metric`,
      )
    const metric = this.metricNamed(name, place)
    const field = what.toLowerCase() as 'type' | 'unit' | 'help'
    if (metric.samples.length > 0)
      throw new InputError(place, `"# ${what} ${name}" comes after samples of ${name}; it must come before`)
    if (metric[field] !== undefined) throw new InputError(place, `"# ${what} ${name}" is there twice`)
    if (field === 'type' && !Object.hasOwn(suffixes, rest))
      throw unknownWord(place, rest, Object.keys(suffixes), 'a type of metrics')
    if (field === 'unit' && rest !== '' && !name.endsWith(`_${rest}`))
      throw new InputError(place, `the name ${name} does not end with its unit, "_${rest}"`)
    Object.assign(metric, { [field]: rest })
  }

  private add(sample: MetricSample, place: string): void {
    const { name } = sample
    const { current } = this
    if (current !== undefined && listSampleNames(current).includes(name))
      return void current.samples.push(sample)
    for (const metric of this.metrics.values()) {
      if (listSampleNames(metric).includes(name))
        throw new InputError(
          place,
          `${name} belongs to the metric ${metric.name}, whose lines have ended; they must stand together`,
        )
      if (metric.name === name)
        throw new InputError(
          place,
          `${name} is a ${metric.type}; its samples are called ${listSampleNames(metric).join(', ')}`,
        )
    }
    this.metricNamed(name, place).samples.push(sample)
  }

  /** Returns the current metric, or a new one. */
  private metricNamed(name: string, place: string): PartialMetric {
    if (this.current?.name === name) return this.current
    if (this.metrics.has(name))
      throw new InputError(place, `the metric ${name} was there before; its lines must stand together`)
    this.close()
    this.current = { name, samples: [] }
    this.metrics.set(name, this.current)
    return this.current
  }

  private close(): void {
    if (this.current !== undefined) checkSeries(this.current.type ?? 'unknown', this.current)
  }
}

function listSampleNames({ name, type = 'unknown' }: PartialMetric): string[] {
  return suffixes[type].map((suffix) => name + suffix)
}
