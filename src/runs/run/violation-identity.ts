/** Separates the identity of a violation from its message, so that rewording changes no id, no group and no result of shrinking. */
import escapeStringRegexp from 'escape-string-regexp'
import type { Counterexample, Violation } from '../../checks/check/index.js'
import type { Finding } from '../../checks/check/released-wording.js'
import { REWORDED_PHRASES } from './reworded-phrases.js'

type ViolationText = Pick<Violation, 'message' | 'details'>

const PLACEHOLDER = /\{\d\}/g
const NOT_LINEARIZABLE = /, so (the history(?: of key .+?)? is not linearizable)/

const PHRASES = REWORDED_PHRASES.map(([current, released]) => {
  const literals = current.split(PLACEHOLDER)
  const names: readonly string[] = current.match(PLACEHOLDER) ?? []
  return {
    literals,
    pattern: new RegExp(literals.map(escapeStringRegexp).join('(.*?)'), 'g'),
    replacement: released.replace(PLACEHOLDER, (name) => `$${names.indexOf(name) + 1}`),
  }
})

/**
 * Returns the text by which a violation is identified and compared: its message in the wording of its first release. It needs no further
 * field, so it also works for stored violations, and for checks that quote the message of another check.
 */
export function getIdentityText(violation: ViolationText): string {
  let text = restoreSummary(violation)
  for (const { literals, pattern, replacement } of PHRASES)
    if (literals.every((literal) => text.includes(literal))) text = text.replace(pattern, replacement)
  return text
}

function getRewordedFinding({ details }: ViolationText): Finding | undefined {
  const first = Array.isArray(details) ? (details[0] as Finding | null | undefined) : undefined
  return first?.releasedDescription === undefined ? undefined : first
}

/** Replaces the description of a counterexample by its summary. Without `details`, only the first statement is restored. */
function restoreSummary(violation: ViolationText): string {
  const { message } = violation
  const finding = getRewordedFinding(violation)
  if (finding) return message.replace(finding.description, () => finding.releasedDescription!)
  const match = NOT_LINEARIZABLE.exec(message)
  if (match === null) return message
  const details = Object(violation.details) as Partial<Counterexample>
  const { description = message.slice(0, match.index), summary = description } = details
  return message.replace(description + match[0], () => `${match[1]}: ${summary}`)
}

/** Returns the message of a violation after a prefix, with only the details that its identity needs. */
export function quoteViolation(prefix: string, violation: ViolationText): ViolationText {
  const message = prefix + violation.message
  const finding = getRewordedFinding(violation)
  if (finding)
    return {
      message,
      details: [{ description: finding.description, releasedDescription: finding.releasedDescription }],
    }
  if (!NOT_LINEARIZABLE.test(message)) return { message }
  const { description, summary } = Object(violation.details) as Partial<Counterexample>
  return { message, details: { description, summary } }
}
