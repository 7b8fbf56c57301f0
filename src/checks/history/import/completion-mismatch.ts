/** Checks that a completion event in an imported history repeats the value of its invocation. */
import { sameValue } from '../same-value.js'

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
 * of nil with a response such as a revision, but only if writes with a value get such responses too.
 */
export class LateValueDetector {
  private first: LateValue | undefined
  private hasResponses = false

  constructor(private readonly model: string) {}

  get found(): LateValue | undefined {
    return this.hasResponses ? undefined : this.first
  }

  add(f: string, written: unknown, completed: unknown, line: number): void {
    // `remove` without a value may return the item that it has removed.
    if (!ECHOING_OPERATIONS.has(f) || f === 'remove' || !this.isData(completed)) return
    if (written === undefined || written === null) this.first ??= { line, f, value: completed }
    else this.hasResponses ||= !sameValue(written, completed)
  }

  private isData(value: unknown): boolean {
    if (value === undefined || value === null || typeof value === 'boolean') return false
    return !isGenerated(value, this.model) && !(typeof value === 'string' && ACKNOWLEDGEMENT.test(value))
  }
}
