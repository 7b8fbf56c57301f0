import type { Operation } from '../operation.js'
import { parseEdn, parseJson } from './edn.js'
import { parseHistoryEvent, type HistoryEvent, formatEventValue } from './history-event.js'
import { detectFormat, type HistoryFormat } from './history-format.js'
import { ElementSplitter, HistoryFormatError } from './element-splitter.js'
import { EventSequence } from './event-sequence.js'
import type { OperationPairs } from './operation-pairs.js'
import { declareObjectKeys } from '../object-keys.js'
import { parseInterval } from './intervals.js'
import { JepsenLog } from './jepsen-log.js'
import type { TimeConflict } from './recorded-times.js'

/** @public */
export interface HistoryReaderOptions {
  /** The format of the history file. Default: detected from the beginning of the text. */
  readonly format?: HistoryFormat
  /** The file or stream name to show in error messages. Default: `history`. */
  readonly source?: string
  /**
   * Whether values are pairs `[key value]`, as Jepsen's `independent` writes them, or the field `key` names such an object. Default: false. `auto` detects it from the history, and
   * causes an error if the history is ambiguous.
   */
  readonly independent?: boolean | 'auto'
  /** The built-in model that will check the history. Operation names of other tools are translated to its names. */
  readonly model?: string
  /**
   * Whether line order or the `time` fields decide the order of events when they disagree. By default, timestamps decide if the lines
   * cannot have been written as the events happened, as in concatenated logs. Otherwise the checkers try both orders, and the verdict is
   * `unknown` if it depends on the order. Equal timestamps do not order the events of different processes.
   */
  readonly order?: 'lines' | 'time'
}

/** The allowed values of each option; undefined allows any string. */
const ALLOWED_OPTION_VALUES: Readonly<Record<string, readonly unknown[] | undefined>> = {
  format: ['jepsen-log', 'edn', 'json', 'intervals'],
  source: undefined,
  independent: [true, false, 'auto'],
  model: undefined,
  order: ['lines', 'time'],
}

function assertOptions(options: HistoryReaderOptions): void {
  for (const [name, value] of Object.entries(options)) {
    if (!Object.hasOwn(ALLOWED_OPTION_VALUES, name))
      throw new Error(
        `${formatEventValue(name)} is not an option of HistoryReader (allowed: ${Object.keys(ALLOWED_OPTION_VALUES).join(', ')})`,
      )
    if (value !== undefined && ALLOWED_OPTION_VALUES[name]?.includes(value) === false)
      throw new Error(
        `HistoryReader.${name} must be one of ${ALLOWED_OPTION_VALUES[name].map(formatEventValue).join(', ')}, but got ${formatEventValue(value)}.`,
      )
  }
}

/**
 * Reads a recorded history: the log of Jepsen, its `history.txt`, EDN, JSON or typed intervals, in chunks of any size or line by line. The text is not
 * stored. An operation's `invoked` and `completed` are the line numbers of its events, or their sequence numbers if a line has several
 * events. If the events have to be sorted by their `time` field, they are the sequence numbers after sorting.
 *
 * @example
 * ```ts
 * const reader = new HistoryReader({ source: 'history.edn' })
 * for await (const text of stream) reader.read(text)
 * reader.end()
 * checkLinearizability(reader.operations(), kv())
 * ```
 * @public
 */
export class HistoryReader {
  private readonly source: string
  private format: HistoryFormat | undefined
  private readonly sequence: EventSequence
  private readonly log = new JepsenLog()
  private cutter: ElementSplitter | undefined
  /** Buffered input: everything until the format is detected, and after that a log's incomplete last line. */
  private pending = ''
  /** Of typed intervals: the time at which the last operation of each process ends. */
  private readonly lastTimes = new Map<string, number>()
  private lines = 0
  private elements = 0
  private events = 0

  constructor(private readonly options: HistoryReaderOptions = {}) {
    assertOptions(options)
    this.source = options.source ?? 'history'
    this.format = options.format
    this.sequence = new EventSequence(this.source, options.independent ?? false, options.model)
  }

  /**
   * Reads the next line.
   *
   * @throws HistoryFormatError see {@link read}
   */
  line(text: string): void {
    this.read(`${text}\n`)
  }

  /**
   * Reads the next chunk of the input, which may end anywhere.
   *
   * @throws HistoryFormatError naming source and line if an event is malformed, completes no operation, or invokes an operation while its
   * process has another one open
   */
  read(text: string): void {
    if (this.cutter !== undefined) return this.cutter.read(text)
    this.pending += text
    this.format ??= detectFormat(this.pending)
    if (this.format === undefined) return
    if (this.format === 'jepsen-log' || this.format === 'intervals') return this.readLines()
    const parse = this.format === 'edn' ? parseEdn : parseJson
    this.cutter = new ElementSplitter(this.format, this.source, (element, line) =>
      this.element(element, line, parse),
    )
    this.cutter.read(this.pending)
    this.pending = ''
  }

  /**
   * Marks the end of the input.
   *
   * @throws HistoryFormatError if the text ends within an event or a vector, or contains no history
   */
  end(): void {
    if (this.cutter === undefined && this.pending !== '') this.read('\n')
    this.cutter?.end()
    this.sequence.end()
    if (this.events > 0) return
    throw new HistoryFormatError(
      this.source,
      1,
      this.format === 'jepsen-log'
        ? 'expected a history: the log of Jepsen or its history.txt, EDN maps or JSON objects; no line has an operation'
        : 'expected a history, found no operation of any client',
    )
  }

  /**
   * Returns the operations read so far. Operations without a completion are open.
   *
   * @param order - replaces the option `order`
   * @throws HistoryFormatError if the text read so far ends within an event, `auto` cannot detect whether keys are independent, a request
   * has its value only in its completion, a time cannot be read, or times contradict the lines and cannot order the events either
   */
  operations(order = this.options.order): readonly Operation[] {
    this.cutter?.assertWhole()
    const history = this.sequence.operations()
    const { times } = this.pairs
    if (this.format === 'intervals' || this.hasIndependentKeys) declareObjectKeys(history)
    if (this.format === 'intervals') order = 'time'
    if (order !== 'lines') this.assertTimes()
    const hasTies = times.hasTies && times.unusable === undefined && !this.completionsOnly
    if (order === 'lines' || (order === undefined && !times.decreases && !hasTies)) return history
    if (times.unusable === undefined) return times.ordered(history, order)
    throw new HistoryFormatError(
      this.source,
      times.unusable.line,
      `the events must be ordered by their times${order === undefined ? ', which contradict the lines' : ''}, but ${times.unusable.reason}; if the lines are in the true order, set order to "lines" (--order lines)`,
    )
  }

  /** @throws HistoryFormatError if a time cannot be read, or cannot be compared with the others @internal */
  assertTimes(): void {
    const { invalid } = this.pairs.times
    if (invalid === undefined) return
    const remedy = 'If the lines are in the true order, set order to "lines" (--order lines)'
    throw new HistoryFormatError(this.source, invalid.line, `time: ${invalid.reason}. ${remedy}`)
  }

  /** The line number of the first timestamp that is neither a number nor a date. @internal */
  get ignoredTime(): number | undefined {
    return this.pairs.times.ignored
  }

  /** Whether the history has completed reads, but none with a `value` or `output` field for the response. @internal */
  get lacksAnswers(): boolean {
    return this.pairs.readsHaveValues === false
  }

  /** The first place where timestamps contradict the line order; undefined if they agree. @internal */
  get timeConflict(): TimeConflict | undefined {
    return this.format === 'intervals' ? undefined : this.pairs.times.conflict(this.pairs.operations())
  }

  /** Whether the values were read as pairs `[key value]`. @internal */
  get hasIndependentKeys(): boolean {
    return this.sequence.hasIndependentKeys
  }

  private get pairs(): OperationPairs {
    return this.sequence.pairs
  }

  /** Whether operation times are event numbers, because a line has several events. Otherwise they are line numbers. */
  get countsEvents(): boolean {
    return this.pairs.countsEvents
  }

  /**
   * Whether the history has only completion events, as some transaction histories do. Real-time order is then mostly unknown.
   */
  get completionsOnly(): boolean {
    return this.pairs.completionsOnly
  }

  private readLines(): void {
    // A carriage return at the end of a chunk may be the first half of CRLF.
    const lines = this.pending.split(/\r\n|\n|\r(?!$)/)
    this.pending = lines.pop()!
    for (const line of lines) {
      this.lines++
      if (this.format === 'intervals') this.interval(line)
      else this.add(this.lines, this.lines, () => this.log.line(line))
    }
  }

  private interval(text: string): void {
    const { source, lines: line } = this
    let events: HistoryEvent[]
    try {
      events = parseInterval(text, this.lastTimes)
    } catch (error) {
      throw new HistoryFormatError(source, line, (error as Error).message)
    }
    for (const event of events) this.sequence.add(event, { line, number: ++this.events })
  }

  private element(text: string, line: number, parse: (text: string) => unknown): void {
    // The prefix that makes EDN readers skip an element.
    if (text.startsWith('#_')) return
    this.elements++
    this.add(line, this.elements, () => {
      const fields = parse(text)
      const message = extractLogMessage(fields)
      return message === undefined ? parseHistoryEvent(fields) : this.log.line(message)
    })
  }

  private add(line: number, number: number, parse: () => HistoryEvent | undefined): void {
    let event: HistoryEvent | undefined
    try {
      event = parse()
    } catch (error) {
      throw this.sequence.locateError(error, { line, number })
    }
    if (event === undefined) return
    this.events++
    this.sequence.add(event, { line, number })
  }
}

/** Returns the message of a log line that Jepsen writes as JSON (`:logging-json?`). */
function extractLogMessage(fields: unknown): string | undefined {
  const { message, logger_name: logger, type, '@timestamp': time } = (fields ?? {}) as Record<string, unknown>
  return typeof message === 'string' && typeof logger === 'string' && type === undefined
    ? `${typeof time === 'string' ? time : ''} ${logger}: ${message}`
    : undefined
}

/**
 * Parses a history from lines, or from one string.
 *
 * @throws HistoryFormatError see {@link HistoryReader.read} and {@link HistoryReader.end}
 * @example
 * ```ts
 * readHistory('{:process 0, :type :invoke, :f :read, :value nil}\n{:process 0, :type :ok, :f :read, :value 3}')
 * ```
 * @public
 */
export function readHistory(
  lines: string | Iterable<string>,
  options?: HistoryReaderOptions,
): readonly Operation[] {
  const reader = new HistoryReader(options)
  if (typeof lines === 'string') reader.read(lines)
  else for (const line of lines) reader.line(line)
  reader.end()
  return reader.operations()
}
