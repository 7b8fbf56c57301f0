import type { Violation } from 'seedbed'
import { publicMessage } from '../files/private-text.js'
import { toOneLine } from '../report/text/safe-text.js'

const MAX_HEADLINE_LENGTH = 400

/** Returns the message of a violation as one line, which is printed before shrinking. */
export function formatHeadline({ message }: Pick<Violation, 'message'>): string {
  // Remove private values first, because a cut one would not be recognised.
  const line = toOneLine(publicMessage(message))
  return line.length > MAX_HEADLINE_LENGTH ? `${line.slice(0, MAX_HEADLINE_LENGTH)}…` : line
}
