/**
 * Corrects released messages where they are printed. `violation.message` keeps its wording, because ids and users' tests contain it.
 */
import type { Violation } from '../../checks/check/index.js'

const CORRECTIONS: readonly (readonly [released: RegExp, displayed: string])[] = [
  [
    /^([\w-]+: |even without faults, )?it (?=is (?:false|true|no longer true) after |had not (?:come|stayed) true\b)/,
    '$1the condition ',
  ],
  [/^([\w-]+: )?it (?=had been hot since )/, '$1the monitor '],
  [/(?<=\. )It(?= also fails if the clients go on)/, 'The check'],
  [/(?<=Clients stop after their first response, so )it(?= got no further requests)/, 'the system'],
  [/^in register the register,/, 'in the register,'],
]

/** A node that throws later than at its start may have started well. */
const NOT_STARTED_PATTERN = /^(\S+) does not start, even without faults: (?=\1 threw )/

/** Returns the message of a violation as readers see it. */
export function getDisplayedMessage({ message, at = 0 }: Pick<Violation, 'message' | 'at'>): string {
  const text = at > 0 ? message.replace(NOT_STARTED_PATTERN, 'even without faults, ') : message
  return CORRECTIONS.reduce((result, [released, displayed]) => result.replace(released, displayed), text)
}
