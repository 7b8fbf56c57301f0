import { type Operation, type Outcome, UNNAMED_PROCESS as UNNAMED } from '../operation.js'
import { sameValue } from '../same-value.js'
import { isWrittenValueMismatch, LateValueDetector } from './completion-mismatch.js'
import { type HistoryEvent, formatEventValue } from './history-event.js'
import { hasResponseValue } from './operation-names.js'
import { RecordedTimes } from './recorded-times.js'

interface RecordedInput {
  f: string
  key?: string | number
  value?: unknown
  owner?: unknown
  token?: unknown
  from?: unknown
  to?: unknown
}

/** The position of an event: its line, and its number among the events of the file. */
interface EventPosition {
  readonly line: number
  readonly number: number
}

/** Operations for which a `nil` value is data to write. For all others, `nil` means that there is no argument. */
const WRITE_OPERATIONS = new Set(['write', 'put', 'enqueue', 'push', 'append'])

/** Combines invocations and completions into operations. */
export class OperationPairs {
  readonly times = new RecordedTimes()
  readonly lateValues: LateValueDetector | undefined
  /** Whether the completion of any read has a field for its response; undefined before the first one. */
  readsHaveValues: boolean | undefined
  private readonly recorded: Operation<RecordedInput, unknown>[] = []
  private readonly open = new Map<string | number, { id: number; place: EventPosition }>()
  /** The sequence number of each event in the file: `numbers[2 * id]` for an operation's invocation, `[2 * id + 1]` for its completion. */
  private readonly numbers: number[] = []
  private latest = 0
  /** Whether operation times are event numbers, because a line has several events. Otherwise they are line numbers. */
  private byNumber = false
  /** For histories without invocation events: the time of each process's last completion. */
  private readonly uninvoked = new Map<string | number, number>()
  /**
   * The ids of compare-and-sets that an old Jepsen log marks as `:fail` without a reason. They count as failed comparisons, unless other
   * operations also fail without a reason (`unexplained`).
   */
  private readonly refused: number[] = []
  private unexplained = false

  /**
   * @param independent - whether values are pairs `[key value]`; with `auto`, they stay pairs here
   * @param model - the built-in model. Other models may give any meaning to the value of a completion
   */
  constructor(
    private readonly independent: boolean | 'auto',
    private readonly model?: string,
  ) {
    this.lateValues = model === undefined ? undefined : new LateValueDetector(model)
  }

  /** Whether times are sequence numbers of events, because a line has several events. */
  get countsEvents(): boolean {
    return this.byNumber
  }

  /** Whether the history has only completion events, like the example histories of the Elle transaction checker. */
  get completionsOnly(): boolean {
    return this.uninvoked.size > 0
  }

  /** @throws Error if the event completes no operation, contradicts its invocation, or invokes an operation while its process has another one open */
  add(event: HistoryEvent, place: EventPosition): void {
    if (event.type === 'invoke') this.invoke(event, place)
    else this.complete(event, event.type, place)
  }

  operations(): Operation<RecordedInput, unknown>[] {
    const history = this.recorded.slice()
    // If writes and reads also fail without a reason, a compare-and-set may have failed for another reason than its comparison.
    if (this.unexplained)
      for (const id of this.refused) {
        const { output: _, ...operation } = history[id]
        history[id] = { ...operation, outcome: 'fail' }
      }
    return history
  }

  private invoke(event: HistoryEvent, place: EventPosition): void {
    const { process = UNNAMED } = event
    const open = this.open.get(process)
    if (open)
      throw new Error(
        process === UNNAMED
          ? `${event.f} is invoked while the operation of ${this.at(open.place)} is open; expected the field process, which tells operations apart that overlap`
          : `process ${process} invokes ${event.f}, but the operation it invoked on ${this.at(open.place)} is open; expected its completion first`,
      )
    if (this.uninvoked.size > 0)
      throw new Error(
        `process ${process} invokes ${event.f}, but operations before it were completed without an invocation; expected invocations for all or for none`,
      )
    const id = this.recorded.length
    const invoked = this.timeOf(place)
    this.recorded.push({
      id,
      process,
      input: this.inputOf(event),
      invoked,
      ...(event.isOperatorCommand && { operatorCommand: event.f }),
    })
    this.numbers.push(place.number, 0)
    this.times.add(2 * id, process, event.time, place.line)
    this.open.set(process, { id, place })
  }

  private complete(event: HistoryEvent, outcome: Outcome, place: EventPosition): void {
    const { process = UNNAMED, f } = event
    const open = this.open.get(process)
    if (!open) {
      // Ignores a lone `:info` event of a named process. That is how Jepsen logs its own changes to the cluster, which are not operations.
      if (outcome === 'info' && typeof process === 'string' && process !== UNNAMED) return
      if (f === 'txn' && (this.recorded.length === 0 || this.uninvoked.size > 0))
        return this.completeUninvoked(event, outcome, place)
      throw new Error(
        `process ${process} completes ${f}, but has no open operation; expected its invocation first`,
      )
    }
    const operation = this.recorded[open.id]
    const { input } = operation
    if (input.f !== f)
      throw new Error(
        `process ${process} completes ${f}, but invoked ${input.f} on ${this.at(open.place)}; expected the completion of ${input.f}`,
      )
    const misfit = this.misfitOf(event, input)
    if (misfit !== undefined) {
      const [field, asked, found] = misfit
      throw new Error(
        `process ${process} completes ${f} with the ${field} ${formatEventValue(found)}, but invoked it with ${formatEventValue(asked)} on ${this.at(open.place)}; expected the same ${field}`,
      )
    }
    if (outcome === 'ok') this.observeValue(event, input, place)
    const unexplained = event.unexplained && f === 'cas'
    // Some tools record a failed comparison as `fail` with `output: false`. It becomes a completed operation that returned false.
    const refused = unexplained || (f === 'cas' && outcome === 'fail' && event.output === false)
    if (unexplained) this.refused.push(open.id)
    else if (event.unexplained) this.unexplained = true
    const output = refused ? false : outcome === 'ok' ? this.outputOf(event, input) : undefined
    const completed = this.timeOf(place)
    // Reads the invocation time again, because `timeOf` may have switched from line numbers to event numbers.
    const { id, invoked } = this.recorded[open.id]
    if (refused) outcome = 'ok'
    this.recorded[id] =
      output === undefined
        ? { id, process, input, invoked, outcome, completed }
        : { id, process, input, invoked, outcome, completed, output }
    if (operation.operatorCommand !== undefined) this.recorded[id] = { ...operation, ...this.recorded[id] }
    this.numbers[2 * open.id + 1] = place.number
    this.times.add(2 * id + 1, process, event.time, place.line)
    this.open.delete(process)
  }

  /** Records where the recorder has put the value of a successful operation. */
  private observeValue(event: HistoryEvent, input: RecordedInput, { line }: EventPosition): void {
    const { f, output } = event
    if (f === 'read' || f === 'get')
      this.readsHaveValues ||= event.value !== undefined || output !== undefined
    if (event.isOfRun || output !== undefined) return
    this.lateValues?.add(f, ...this.withoutSameKey(input, this.keyed(event).value), line)
  }

  /** Returns the field in which a completion contradicts its invocation. */
  private misfitOf(
    event: HistoryEvent,
    input: RecordedInput,
  ): [field: string, asked: unknown, found: unknown] | undefined {
    // Only `ok` events are split into `[key value]`, because the value of a `fail` event may be an error instead.
    const isAnswer = event.type === 'ok' && (event.output === undefined || Array.isArray(event.value))
    const { key, value } = isAnswer ? this.keyed(event) : event
    const differ = (asked: unknown, found: unknown): boolean =>
      asked !== undefined && found !== undefined && !sameValue(asked, found)
    if (differ(input.key, key)) return ['key', input.key, key]
    if (event.type !== 'ok') return undefined
    const asked = getRequestValue(input)
    const [written, completed] = this.withoutSameKey(input, value)
    if (input.f === 'cas')
      return Array.isArray(completed) && differ(written, completed) ? ['value', asked, value] : undefined
    if (this.model === undefined) return undefined
    const fields = input.f === 'acquire' ? (['owner'] as const) : (['owner', 'token', 'from'] as const)
    const field = fields.find((name) => differ(input[name], event[name]))
    if (field !== undefined) return [field, input[field], event[field]]
    return !event.isOfRun && isWrittenValueMismatch(input.f, written, completed, this.model)
      ? ['value', asked, value]
      : undefined
  }

  /** Returns the values of an invocation and its completion. Strips the key if both may be `[key value]` pairs with the same key. */
  private withoutSameKey(input: RecordedInput, value: unknown): [asked: unknown, completed: unknown] {
    const asked = getRequestValue(input)
    const mayHaveKey = this.independent === 'auto' && (input.f !== 'cas' || Array.isArray(input.to))
    return mayHaveKey && isPair(asked) && isPair(value) && asked[0] === value[0]
      ? [asked[1], value[1]]
      : [asked, value]
  }

  /** Adds a transaction that has a completion event but no invocation. It is assumed to have begun when its process's previous one ended. */
  private completeUninvoked(event: HistoryEvent, outcome: Outcome, place: EventPosition): void {
    const { process = UNNAMED, f, value } = event
    const invoked = this.uninvoked.get(process) ?? 0
    const completed = this.timeOf(place)
    const id = this.recorded.length
    this.recorded.push({
      id,
      process,
      input: { f, value },
      invoked,
      outcome,
      completed,
      ...(outcome === 'ok' && { output: value }),
    })
    this.numbers.push(invoked, place.number)
    this.times.add(2 * id + 1, process, event.time, place.line)
    this.uninvoked.set(process, completed)
  }

  private inputOf(event: HistoryEvent): RecordedInput {
    const { f } = event
    const { key, value } = this.keyed(event)
    const input: RecordedInput = key === undefined ? { f } : { f, key }
    if (event.owner !== undefined) input.owner = event.owner
    if (event.token !== undefined) input.token = event.token
    if (event.from !== undefined) input.from = event.from
    if (f === 'cas') {
      if (!Array.isArray(value) || value.length !== 2)
        throw new Error(`cas: expected a value of [from to], found ${formatEventValue(value)}`)
      input.from = value[0]
      input.to = value[1]
    } else if (value !== undefined && (value !== null || WRITE_OPERATIONS.has(f))) input.value = value
    return input
  }

  private outputOf(event: HistoryEvent, input: RecordedInput): unknown {
    if (event.output !== undefined) return event.output
    const { value } = this.keyed(event)
    // In most histories, a failed compare-and-set has the type :fail. In some, the response is whether it succeeded.
    if (input.f === 'cas') return this.withoutSameKey(input, value)[1] !== false
    // A read whose completion has no `value` returned nil, as in Jepsen, unless the tool wrote the response into the invocation. The output
    // must not stay undefined, because checkers treat that as unknown and accept it in every state.
    if (value === undefined && hasResponseValue(input.f) && input.f !== 'acquire' && input.f !== 'txn')
      return input.value ?? null
    if (input.value === undefined || hasResponseValue(input.f)) return value
    // Most clients repeat the written value in the completion. That is not a response.
    return sameValue(value, input.value) ? undefined : value
  }

  private keyed(event: HistoryEvent): Pick<HistoryEvent, 'key' | 'value'> {
    if (this.independent !== true) return event
    const { value } = event
    if (!Array.isArray(value) || value.length !== 2)
      throw new Error(`independent: expected a value of [key value], found ${formatEventValue(value)}`)
    const [first, second] = value as [string | number, unknown]
    return { key: first, value: second }
  }

  private timeOf({ line, number }: EventPosition): number {
    if (!this.byNumber && line <= this.latest) this.countEvents()
    this.latest = this.byNumber ? number : line
    return this.latest
  }

  private countEvents(): void {
    this.byNumber = true
    for (const operation of this.recorded) {
      const { id, completed } = operation
      this.recorded[id] = {
        ...operation,
        invoked: this.numbers[2 * id],
        ...(completed !== undefined && { completed: this.numbers[2 * id + 1] }),
      }
    }
    for (const { process, completed = 0 } of this.recorded)
      if (this.uninvoked.has(process)) this.uninvoked.set(process, completed)
  }

  private at({ line, number }: EventPosition): string {
    return this.byNumber ? `line ${line} (event ${number})` : `line ${line}`
  }
}

export type ImportedOperation = Operation<RecordedInput, unknown>

/**
 * Returns whether the values of a history are pairs `[key value]`, as Jepsen's `independent` writes them.
 *
 * `yes`: every value is a pair, and some invocation refers to a key: `:read [3 nil]`, `:cas [3 [0 1]]`. `unclear`: every value is a pair,
 * but the invocations of reads contain their responses, so the pairs may be plain values.
 */
export function detectIndependentKeys(history: readonly ImportedOperation[]): 'yes' | 'no' | 'unclear' {
  let asked = false
  let filled = false
  for (const { input } of history) {
    const pair = getRequestValue(input)
    if (input.key !== undefined || !isPair(pair)) return 'no'
    if (input.f === 'cas' || input.f === 'txn') {
      if (!Array.isArray(pair[1])) return 'no'
      asked = true
    } else if (pair[1] === null) asked = true
    else if (hasResponseValue(input.f)) filled = true
  }
  return asked ? 'yes' : filled && !history.some(hasMismatchedKey) ? 'unclear' : 'no'
}

/** Returns whether the response to a request `[key value]` begins with another key. */
export function hasMismatchedKey({ input, output }: ImportedOperation): boolean {
  return Array.isArray(output) && output[0] !== (getRequestValue(input) as unknown[])[0]
}

/** Moves the key out of Jepsen's `[key value]` pairs: `{ f: 'write', value: [3, 7] }` becomes `{ f: 'write', key: 3, value: 7 }`. */
export function splitIndependentKeys(history: readonly ImportedOperation[]): ImportedOperation[] {
  return history.map((operation) => {
    const { input, output } = operation
    const [key, value] = getRequestValue(input) as [unknown, unknown]
    const answer: unknown = Array.isArray(output) ? ((output as unknown[])[1] ?? null) : output
    // For a transaction, the outer key becomes a prefix of each step's key: `[3, [['r', 'x', 1]]]` becomes `[['r', '3/x', 1]]`.
    const within = (steps: unknown): unknown =>
      (steps as unknown[][]).map(([f, name, ...rest]) => [f, `${String(key)}/${String(name)}`, ...rest])
    return {
      ...operation,
      input: input.f === 'txn' ? { f: 'txn', value: within(value) } : createKeyedInput(input.f, key, value),
      ...(output !== undefined && { output: input.f === 'txn' ? within(answer) : answer }),
    }
  })
}

function createKeyedInput(f: string, name: unknown, value: unknown): RecordedInput {
  const key = typeof name === 'number' ? name : String(name)
  if (f !== 'cas') return { f, key, ...((value !== null || WRITE_OPERATIONS.has(f)) && { value }) }
  const [from, to] = value as unknown[]
  return { f, key, from, to }
}

function getRequestValue(input: RecordedInput): unknown {
  return input.f === 'cas' ? [input.from, input.to] : input.value
}

function isPair(value: unknown): value is [unknown, unknown] {
  return Array.isArray(value) && value.length === 2 && typeof value[0] !== 'object'
}
