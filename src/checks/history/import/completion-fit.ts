/** Rules for the parts of a request that its completion repeats. */
import { sameValue } from '../same-value.js'

/** Operations of the stock models whose completion repeats the value of the request. */
const repeating: ReadonlySet<string> = new Set([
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

/** Returns whether a completion names another value than its request has written. A value of another type is an answer, such as `true` or a revision. So are ids and offsets. */
export function namesOtherValue(f: string, written: unknown, completed: unknown, model?: string): boolean {
  if (!repeating.has(f) || written === null || completed === null) return false
  if (model === 'unique-ids' || (model === 'append-log' && typeof completed === 'number')) return false
  if (typeof written !== typeof completed || typeof completed === 'boolean') return false
  if (typeof completed === 'string') {
    // An append may return the whole text.
    if (ACKNOWLEDGEMENT.test(completed) || (f === 'append' && completed.endsWith(written as string)))
      return false
  }
  return !sameValue(written, completed)
}
