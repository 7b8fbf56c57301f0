/** The ids under which users accept known failures. Programs in files have finer ids, from their diagnosed causes. */
import type { Violation } from '../../checks/check/index.js'
import { getEagerMessage, isThrownError } from './error-origin.js'

const MAX_ID_MESSAGE_LENGTH = 200

/** Matches a path or a URL, with or without quotes. */
const PATH_PATTERN = /'[^'\s]*[/\\][^']*'|(?<=^|[\s(=])(?:\.{0,2}\/|[a-z]+:[/\\])[^\s,)'"]+/gi
/** Matches the messages of system errors and assertions, which put file names and compared values in single quotes. */
const QUOTES_VALUES_PATTERN = /\bE[A-Z]+: |\bAssertionError\b/

/** Returns whether a violation is an exception, which includes a failed assertion of a story. */
export const isException = (violation: Violation): boolean =>
  isThrownError(violation) || (violation.check === 'story' && violation.place !== undefined)

/** Returns the name of the check, and for an exception also its text without values. Other messages vary too much. */
export const getFailureId = (violation: Violation): string =>
  isException(violation)
    ? formatErrorId(violation, getErrorText(violation))
    : `${violation.check}: any violation`

export function formatErrorId(violation: Violation, text: string): string {
  const plain = text.replaceAll(PATH_PATTERN, '*')
  return formatId(violation, QUOTES_VALUES_PATTERN.test(plain) ? plain.replaceAll(/'[^']*'/g, '*') : plain)
}

/** Returns who threw which error. The message of a story has only the error. */
export const getErrorText = (violation: Violation): string =>
  violation.finding ?? getFirstLine(violation, getEagerMessage(violation))

export const getFirstLine = ({ place }: Violation, message: string): string =>
  message.split('\n', 1)[0].replace(` at ${place}`, '')

export const formatId = ({ check }: Violation, text: string): string =>
  `${check}: ${maskValues(text).slice(0, MAX_ID_MESSAGE_LENGTH).trim()}`

/** Replaces quoted strings, and words with digits, by an asterisk. */
export const maskValues = (text: string): string => text.replaceAll(/"[^"]*"|[\w-]*\d[\w-]*/g, '*')
