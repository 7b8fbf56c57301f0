import { InputError, shown, unknownWord } from '../../engine/input/index.js'
import type { Operation } from '../history/operation.js'

/**
 * Checks the form of the operations that a program passes to a checker. A misspelt outcome would count as unknown, and a time that is no
 * number as concurrent with everything, so that every history would pass.
 *
 * @param options.timed - false for a checker that uses no times
 * @throws InputError that names the operation and its field
 */
export function assertHistory(history: readonly Operation[], { timed = true } = {}): void {
  if (!Array.isArray(history as unknown))
    throw new InputError('history', `${shown(history)} is not a list of operations`)
  for (const operation of history) {
    if (typeof operation !== 'object' || operation === null || !hasFields(operation))
      throw new InputError(
        'history',
        `${shown(operation)} is not an operation with input and outcome; readHistory converts recorded events`,
      )
    assertOutcome(operation)
    if (timed) assertTimes(operation)
  }
}

const hasFields = (operation: object): boolean => 'input' in operation || 'outcome' in operation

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
  if (!isTime(invoked)) throw new InputError(`operation ${id}: invoked`, `${shown(invoked)} is not a number`)
  if (outcome !== 'ok') return
  if (!isTime(completed))
    throw new InputError(`operation ${id}: completed`, `${shown(completed)} is not a number`)
  if (completed! < invoked)
    throw new InputError('', `operation ${id} completed at ${completed}, before it was invoked at ${invoked}`)
}

/** Returns whether a value is ordered like a number. A date is. */
function isTime(value: unknown): boolean {
  return (
    typeof (typeof value === 'object' ? value?.valueOf() : value) === 'number' && !Number.isNaN(Number(value))
  )
}
