import type { Violation } from '../../checks/check/index.js'

/** Returns the remote end of a failed connection. Failure files have it only in `stack`. */
export const getPeer = ({ origin, stack = '' }: Violation): string | undefined =>
  origin?.peer ?? /^on a connection to ([^\s,]+)/m.exec(stack)?.[1]

/** Returns the message, or an empty string if the check computes it lazily, which can take minutes. */
export function getEagerMessage(violation: Violation): string {
  const isLazy = Object.getOwnPropertyDescriptor(violation, 'message')?.get !== undefined
  return isLazy ? '' : violation.message
}

/** Returns the fields by which violations are compared, as plain data. */
export function pickComparedFields(violation: Violation): Violation {
  const { check, finding, place } = violation
  const peer = getPeer(violation)
  return {
    check,
    message: getEagerMessage(violation),
    ...(finding !== undefined && { finding }),
    ...(place !== undefined && { place }),
    ...(peer !== undefined && { origin: { peer } }),
  }
}

export function isThrownError(violation: Violation): boolean {
  return violation.check === 'no-uncaught-errors' || getCheckErrorClass(violation) !== undefined
}

/** Returns the class of the error that the check itself threw, if it did. */
export function getCheckErrorClass(violation: Violation): string | undefined {
  const { check, finding = getEagerMessage(violation) } = violation
  const prefix = formatErrorFinding(check, undefined, '')
  return finding.startsWith(prefix) ? /^\w+/.exec(finding.slice(prefix.length))?.[0] : undefined
}

/** Returns the `finding` of an error that `who` threw, or else the check. Stored failures without a finding have this text as their message. */
export function formatErrorFinding(check: string, who: string | undefined, error: string): string {
  const [line] = error.split('\n', 1)
  return who === undefined ? `the check ${check} threw: ${line}` : `${who} threw ${line}`
}
