/** Checks that a completion event in an imported history repeats the value of its invocation. */
import { sameValue } from '../same-value.js'

/** Operations of the built-in models whose completion repeats the value of the request. */
export const ECHOING_OPERATIONS: ReadonlySet<string> = new Set([
  'write',
  'put',
  'append',
  'add',
  'remove',
  'insert',
  'enqueue',
  'push',
])

export const ACKNOWLEDGEMENT = /^(ok|done|success)?$/i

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
