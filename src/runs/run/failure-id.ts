/** The ids under which users accept known failures. Programs in files have finer ids, from their diagnosed causes. */
import type { Violation } from '../../checks/check/index.js'
import { getEagerIdentityText, getEagerMessage, isThrownError } from './error-origin.js'

const MAX_ID_MESSAGE_LENGTH = 200

/** Matches a path or a URL, with or without quotes. */
const PATH_PATTERN = /'[^'\s]*[/\\][^']*'|(?<=^|[\s(=])(?:\.{0,2}\/|[a-z]+:[/\\])[^\s,)'"]+/gi
/** Matches the messages of system errors and assertions, which put file names and compared values in single quotes. */
const QUOTES_VALUES_PATTERN = /\bE[A-Z]+: |\bAssertionError\b/

/** Returns whether a violation is an exception, which includes a failed assertion of a story. */
export const isException = (violation: Violation): boolean =>
  isThrownError(violation) || (violation.check === 'story' && violation.place !== undefined)

/** Returns the name of the check, and for an exception also its message without values. Other messages vary too much. */
export function getFailureId(violation: Violation): string {
  if (!isException(violation)) return `${violation.check}: any violation`
  const text = getFirstLine(violation, getEagerIdentityText(violation)).replaceAll(PATH_PATTERN, '*')
  return formatId(violation, QUOTES_VALUES_PATTERN.test(text) ? text.replaceAll(/'[^']*'/g, '*') : text)
}

/**
 * Returns every id under which a release has accepted a violation, the current one first. Version 1.3.0 wrote ids with paths, and one id for all
 * failures of a story. It also left a message of the user unchanged if it contains one of the reworded phrases.
 */
export const listFailureIds = (violation: Violation): string[] => [
  getFailureId(violation),
  ...[getEagerIdentityText(violation), getEagerMessage(violation)].map((text) =>
    formatId(violation, isThrownError(violation) ? getFirstLine(violation, text) : 'any violation'),
  ),
]

const getFirstLine = ({ place }: Violation, message: string): string =>
  message.split('\n', 1)[0].replace(` at ${place}`, '')

const formatId = ({ check }: Violation, text: string): string =>
  `${check}: ${maskValues(text).slice(0, MAX_ID_MESSAGE_LENGTH).trim()}`

/** Replaces quoted strings, and words with digits, by an asterisk. */
export const maskValues = (text: string): string => text.replaceAll(/"[^"]*"|[\w-]*\d[\w-]*/g, '*')
