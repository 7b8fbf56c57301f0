import type { Violation } from 'seedbed'
import { toOneLine } from '../report/text/safe-text.js'
import { removeAddedRequestsHint } from '../../runs/run/recovery-load.js'
import { concealMessage } from '../../runs/secrets/conceal.js'

const MAX_HEADLINE_LENGTH = 400

/** Returns the message of a violation as one line, which is printed before shrinking. */
export function formatHeadline(violation: Pick<Violation, 'message'>): string {
  // Shrinking may still find a plan that fails without the added requests.
  const message = removeAddedRequestsHint(violation.message)
  // Remove private values first, because a cut one would not be recognised.
  const line = toOneLine(concealMessage(message))
  return line.length > MAX_HEADLINE_LENGTH ? `${line.slice(0, MAX_HEADLINE_LENGTH)}…` : line
}
