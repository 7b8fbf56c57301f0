/** Finds a part of a request that an imported history records only in the completion. A checker would never see it. */
import { sameValue, visibleKey } from '../same-value.js'
import { ACKNOWLEDGEMENT, ECHOING_OPERATIONS, isWrittenValueMismatch } from './completion-mismatch.js'
import { formatEventValue, type HistoryEvent, isTransaction } from './history-event.js'

const OVERWRITING_OPERATIONS: readonly string[] = ['write', 'put']
const REMOVING_OPERATIONS: readonly string[] = ['dequeue', 'pop', 'extract']
/** Operations on one element of a set. Without a value they are meaningless, whereas a write may write nil. */
const ELEMENT_OPERATIONS: readonly string[] = ['remove', 'contains']
const WRITING_STEPS: readonly unknown[] = ['w', 'append', 'send']
const TIMEOUT = /^timed?[- _]?out$/i

/** The fields of an invocation that a completion may contradict. */
export interface RecordedRequest {
  readonly f: string
  readonly key?: unknown
  readonly value?: unknown
}

export interface LateValue {
  readonly line: number
  readonly message: string
}

/** A value of a completion that is late, unless the rest of the history explains it. */
interface Suspect extends LateValue {
  readonly isExplained: () => boolean
}

const isAbsent = (value: unknown): boolean => value === undefined || value === null

const isData = (value: unknown): boolean =>
  !isAbsent(value) &&
  typeof value !== 'boolean' &&
  !(typeof value === 'string' && ACKNOWLEDGEMENT.test(value))

/** Returns whether a value has the form of an error, such as `:timeout` or `[:timeout "n1"]`. */
const mayBeError = (value: unknown): boolean => typeof (Array.isArray(value) ? value[0] : value) === 'string'

/** Finds requests such as `:invoke :write nil` that complete with `:ok :write 3` or `:info :write 3`. */
export class LateValueDetector {
  /** The first suspect of each kind and value, in the order of the lines. */
  private readonly suspects = new Map<string, Suspect>()
  /** The values of all invocations that write or insert one. */
  private readonly written = new Set<unknown>()
  private writtenKeys: ReadonlySet<string> | undefined
  /** The kinds of completions that have a response or an error in place of the written value. */
  private readonly responseKinds = new Set<string>()
  private hasKeyedRequest = false
  private readonly lateKeys = new Set<string>()
  private outputs: readonly unknown[] = []

  constructor(private readonly model: string) {}

  /** Returns the first late value. `listOutputs` returns the responses of the history. */
  find(listOutputs: () => readonly unknown[]): LateValue | undefined {
    if (this.suspects.size === 0) return undefined
    this.outputs = listOutputs()
    this.writtenKeys = new Set([...this.written].map(visibleKey))
    return [...this.suspects.values()].find(({ isExplained }) => !isExplained())
  }

  addRequest({ f, key, value }: RecordedRequest): void {
    this.hasKeyedRequest ||= key !== undefined
    if (ECHOING_OPERATIONS.has(f) && !isAbsent(value)) this.written.add(value)
  }

  /** @param request - the invocation. The value of a compare-and-set is `[from, to]` */
  addCompletion(request: RecordedRequest, event: HistoryEvent, line: number): void {
    if (event.type === 'fail' || this.model === 'unique-ids') return
    if (request.key === undefined && event.key !== undefined) this.addLateKey(event, line)
    const { f, value, type } = event
    const asked = request.value
    if (isTransaction(value) && (f === 'txn' || isTransaction(asked))) this.addSteps(asked, event, line)
    if (ECHOING_OPERATIONS.has(f) || f === 'contains') {
      if (isAbsent(asked)) this.addWithoutValue(event, line)
      else this.addWithValue(asked, event, line)
    } else if (type !== 'info' || sameValue(asked, value)) return
    else if (f === 'cas' && Array.isArray(value) && value.length === 2)
      this.addOtherValue(asked, event, value[1], line)
    else if (REMOVING_OPERATIONS.includes(f) && !isAbsent(value)) {
      const message = `${f} completes as info with the element ${formatEventValue(value)}; expected ok if it has removed this element, or else no value`
      this.suspect('element', value, line, message, () => !this.isWritten(value))
    }
  }

  /** A key that is the same in the whole history changes nothing. */
  private addLateKey({ f, key }: HistoryEvent, line: number): void {
    this.lateKeys.add(visibleKey(key))
    const message = `${f} completes with the key ${formatEventValue(key)}, but was invoked without one; expected the same key in the invocation`
    this.suspect('key', null, line, message, () => this.lateKeys.size === 1 && !this.hasKeyedRequest)
  }

  /**
   * An invocation without a value may be a real write of nil. Its completion then has a response, such as a revision if other writes get
   * one too, or the replaced value. An `info` may have an error.
   */
  private addWithoutValue(event: HistoryEvent, line: number): void {
    const { f, type, value, output, isOfRun } = event
    const mayWriteNil = !ELEMENT_OPERATIONS.includes(f)
    if (!isData(value)) return
    if (type === 'ok' && mayWriteNil && (isOfRun || output !== undefined)) return
    if (type === 'info' && typeof value === 'string' && TIMEOUT.test(value)) return
    const kind = getCompletionKind(event)
    const isReplaced = (): boolean =>
      type === 'ok' && OVERWRITING_OPERATIONS.includes(f) && this.isWritten(value)
    const message = `${f} completes with the value ${formatEventValue(value)}, but was invoked without one; expected the same value in the invocation. ${getAdvice(event)}`
    this.suspect(
      kind,
      value,
      line,
      message,
      () => mayWriteNil && (this.responseKinds.has(kind) || isReplaced()),
    )
  }

  private addWithValue(asked: unknown, event: HistoryEvent, line: number): void {
    const { f, type, value } = event
    if (!isData(value)) return
    const isOffset = this.model === 'append-log' && typeof value === 'number'
    if (!isOffset && sameValue(asked, value)) return
    this.responseKinds.add(getCompletionKind(event))
    if (type === 'info' && isWrittenValueMismatch(f, asked, value, this.model))
      this.addOtherValue(asked, event, value, line)
  }

  /** Adds an `info` with another value than its invocation. If that may be an error, it counts only if some response has `written`. */
  private addOtherValue(asked: unknown, event: HistoryEvent, written: unknown, line: number): void {
    const { f, value } = event
    const isRead = (): boolean => this.outputs.some((output) => containsValue(output, written))
    const message = `${f} completes with the value ${formatEventValue(value)}, but was invoked with ${formatEventValue(asked)}; expected the same value. ${getAdvice(event)}`
    this.suspect('other', value, line, message, () => mayBeError(value) && !isRead())
  }

  /** The checkers compare the steps of an `ok` with its request, so here it only matters whether the request lacks their values. */
  private addSteps(asked: unknown, { f, type, value }: HistoryEvent, line: number): void {
    // These checkers take the steps of a committed transaction from its completion.
    if (type === 'ok' && isAbsent(asked) && this.model !== 'log-offsets') return
    const requested = isTransaction(asked) ? asked : []
    const late = (value as unknown[][]).find(([name, key, written], i) => {
      if (requested.length === 0 && name === 'poll') return true
      if (!WRITING_STEPS.includes(name) || isAbsent(written)) return false
      if (type === 'ok')
        return requested.length === 0 || (requested[i]?.[0] === name && isAbsent(requested[i][2]))
      const sent: unknown = name === 'send' && Array.isArray(written) ? written[1] : written
      return !requested.some(
        (step) => sameValue(step, [name, key, written]) || sameValue(step, [name, key, sent]),
      )
    })
    if (late === undefined) return
    const message = `${f} completes with the step ${formatEventValue(late)}, but was invoked with ${formatEventValue(asked)}; expected the same step in the invocation`
    this.suspect('step', null, line, message, () => false)
  }

  private isWritten(value: unknown): boolean {
    return this.writtenKeys!.has(visibleKey(value))
  }

  private suspect(
    kind: string,
    value: unknown,
    line: number,
    message: string,
    isExplained: () => boolean,
  ): void {
    const name = `${kind} ${visibleKey(value)}`
    if (!this.suspects.has(name)) this.suspects.set(name, { line, message, isExplained })
  }
}

const getCompletionKind = ({ type, f, value }: HistoryEvent): string => `${type} ${f} ${typeof value}`

const getAdvice = ({ type }: HistoryEvent): string =>
  type === 'ok'
    ? 'If it is a response, record it in the field output'
    : 'If it is an error, record it in the field error'

/** Returns whether a response is a value, or has it as an element or as an appended string. */
function containsValue(output: unknown, value: unknown): boolean {
  if (typeof output === 'string' && typeof value === 'string') return output.includes(value)
  const elements = Array.isArray(output) || output instanceof Set ? [...(output as Iterable<unknown>)] : []
  return sameValue(output, value) || elements.some((element) => sameValue(element, value))
}
