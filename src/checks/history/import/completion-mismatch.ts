/** Checks that a completion event in an imported history repeats the value of its invocation. */
import { sameValue, visibleKey } from '../same-value.js'

/** Operations of the built-in models whose completion repeats the value of the request. */
const ECHOING_OPERATIONS: ReadonlySet<string> = new Set([
  'write',
  'put',
  'append',
  'add',
  'remove',
  'insert',
  'enqueue',
  'push',
])

const OVERWRITING_OPERATIONS: ReadonlySet<string> = new Set(['write', 'put'])

const ACKNOWLEDGEMENT = /^(ok|done|success)?$/i

const isGenerated = (completed: unknown, model: string | undefined): boolean =>
  model === 'unique-ids' || (model === 'append-log' && typeof completed === 'number')

/**
 * Returns whether a write's completion contradicts its invocation, as in `:invoke :write 3`, `:ok :write 4`. Generated ids, log offsets
 * and values of another type, such as `true` or a revision, are taken for real responses, and are no mismatch.
 */
export function isWrittenValueMismatch(
  f: string,
  written: unknown,
  completed: unknown,
  model?: string,
): boolean {
  if (!ECHOING_OPERATIONS.has(f) || written === null || completed === null) return false
  if (isGenerated(completed, model)) return false
  if (typeof written !== typeof completed || typeof completed === 'boolean') return false
  if (typeof completed === 'string') {
    // An append may return the whole resulting string.
    if (ACKNOWLEDGEMENT.test(completed) || (f === 'append' && completed.endsWith(written as string)))
      return false
  }
  return !sameValue(written, completed)
}

interface LateValue {
  readonly line: number
  readonly f: string
  readonly value: unknown
}

/**
 * Finds a write whose value is recorded only in its completion, as in `:invoke :write nil`, `:ok :write 3`. That may also be a real write
 * of nil with a response: a revision, if writes with a value get such responses too, or the removed value, if another write has it.
 */
export class LateValueDetector {
  private readonly late = new Map<string, LateValue>()
  private readonly written = new Set<string>()
  private hasResponses = false

  constructor(private readonly model: string) {}

  get found(): LateValue | undefined {
    return this.hasResponses ? undefined : [...this.late].find(([key]) => !this.written.has(key))?.[1]
  }

  add(f: string, written: unknown, completed: unknown, line: number): void {
    // `remove` without a value may return the item that it has removed.
    if (!ECHOING_OPERATIONS.has(f) || f === 'remove') return
    const hasValue = written !== undefined && written !== null
    if (hasValue && OVERWRITING_OPERATIONS.has(f)) this.written.add(visibleKey(written))
    if (!this.isData(completed)) return
    if (hasValue) this.hasResponses ||= !sameValue(written, completed)
    else if (!this.late.has(visibleKey(completed)))
      this.late.set(visibleKey(completed), { line, f, value: completed })
  }

  private isData(value: unknown): boolean {
    if (value === undefined || value === null || typeof value === 'boolean') return false
    return !isGenerated(value, this.model) && !(typeof value === 'string' && ACKNOWLEDGEMENT.test(value))
  }
}
