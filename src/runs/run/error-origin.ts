import type { Violation } from '../../checks/check/index.js'
import type { ErrorOrigin } from '../../engine/input/index.js'
import { getIdentityText, quoteViolation } from './violation-identity.js'

/**
 * Returns the origin of the error behind a violation. Failure files and errors without a stack have no `origin` field.
 * For those, the origin is parsed from the message and the stack, whose wording is part of file format 1.
 */
export function getErrorOrigin(violation: Violation): ErrorOrigin {
  const { check, origin, stack = '' } = violation
  if (origin !== undefined) return origin
  const message = getEagerMessage(violation)
  const threw = `the check ${check} threw: `
  const peer = /^on a connection to ([^\s,]+)/m.exec(stack)?.[1]
  return {
    thrownByCheck: message.startsWith(threw) ? /^\w+/.exec(message.slice(threw.length))?.[0] : undefined,
    ...(peer !== undefined && { peer }),
  }
}

/** Returns the message, or an empty string if the check computes it lazily, which can take minutes. */
export function getEagerMessage(violation: Violation): string {
  const isLazy = Object.getOwnPropertyDescriptor(violation, 'message')?.get !== undefined
  return isLazy ? '' : violation.message
}

/** Returns the text that identifies a violation, or an empty string if its message is lazy. */
export const getEagerIdentityText = (violation: Violation): string =>
  getEagerMessage(violation) && getIdentityText(violation)

/** Returns the fields by which violations are compared, as plain data. */
export function pickComparedFields(violation: Violation): Violation {
  const { check, place } = violation
  return {
    check,
    ...(getEagerMessage(violation) === '' ? { message: '' } : quoteViolation('', violation)),
    origin: getErrorOrigin(violation),
    ...(place !== undefined && { place }),
  }
}

export function isThrownError(violation: Violation): boolean {
  return violation.check === 'no-uncaught-errors' || getCheckErrorClass(violation) !== undefined
}

/** Returns the class of the error that the check itself threw, if it did. */
export const getCheckErrorClass = (violation: Violation): string | undefined =>
  getErrorOrigin(violation).thrownByCheck
