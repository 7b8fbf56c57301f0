import { InputError, invalidValue, unknownWord } from '../../engine/input/index.js'
import type { Operation } from '../history/operation.js'

/**
 * Validates the operations passed to a history checker. A misspelt outcome would count as unknown, and a non-numeric time as concurrent
 * with everything, so every history would pass.
 *
 * @param options.timed - false for a checker that uses no times
 * @throws InputError that names the operation and its field
 */
export function assertHistory(history: readonly Operation[], { timed = true } = {}): void {
  if (!Array.isArray(history as unknown)) throw invalidValue('history', 'an array of operations', history)
  for (const operation of history) {
    if (typeof operation !== 'object' || operation === null || !hasOperationFields(operation))
      throw invalidValue(
        'history',
        'made of operations with input and outcome',
        operation,
        'Use readHistory to convert recorded events.',
      )
    assertOutcome(operation)
    if (timed) assertTimes(operation)
  }
}

const hasOperationFields = (operation: object): boolean => 'input' in operation || 'outcome' in operation

function assertOutcome({ id, outcome, completed, output }: Operation): void {
  if (outcome === 'ok' || outcome === 'fail' || outcome === 'info') return
  if (outcome === undefined && completed === undefined && output === undefined) return
  throw unknownWord(
    `operation ${id}: outcome`,
    outcome,
    ['ok', 'fail', 'info'],
    'the outcome of an operation',
  )
}

function assertTimes({ id, outcome, invoked, completed }: Operation): void {
  if (!isTime(invoked)) throw invalidValue(`operation ${id}: invoked`, 'a number', invoked)
  if (outcome !== 'ok') return
  if (!isTime(completed)) throw invalidValue(`operation ${id}: completed`, 'a number', completed)
  if (completed! < invoked)
    throw new InputError('', `operation ${id} completed at ${completed}, before it was invoked at ${invoked}`)
}

/** Returns whether a value compares like a number, as a Date does. */
function isTime(value: unknown): boolean {
  return (
    typeof (typeof value === 'object' ? value?.valueOf() : value) === 'number' && !Number.isNaN(Number(value))
  )
}
