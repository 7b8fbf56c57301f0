import { concealSecrets } from '../../../runs/secrets/conceal.js'

/** The maximum length of a line. */
const MAX_LINE_LENGTH = 1_000

/** Characters that move the cursor or change the direction of text, and unpaired surrogates. */
const UNPRINTABLE_PATTERN = /[\p{Cc}\p{Cs}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\ufffe\uffff]/gu
const ESCAPE = String.fromCharCode(27)
const COLOUR_CODE_PATTERN = new RegExp(`(${ESCAPE}\\[\\d+m)`)
/** Lines that GitHub Actions or Azure Pipelines would run as a command when they appear in a log. */
const CI_COMMAND_PATTERN = /^\s*(?:::|##\[)/

/**
 * Makes text of a scenario safe for a terminal or a log: conceals secrets, escapes control characters and cuts long lines.
 *
 * @param coloured - whether the text may contain colours
 */
export function sanitizeText(text: string, coloured = false): string {
  return concealSecrets(text)
    .split('\n')
    .map((line) => sanitizeLine(line, coloured))
    .join('\n')
}

/** Escapes the characters that a reader cannot see, including line breaks: `\u001b`. */
export function escapeUnprintable(text: string): string {
  return text.replace(UNPRINTABLE_PATTERN, escapeCharacter)
}

function sanitizeLine(line: string, coloured: boolean): string {
  const more = line.length - MAX_LINE_LENGTH
  const short = more <= 0 ? line : line.slice(0, MAX_LINE_LENGTH)
  const parts = coloured ? short.split(COLOUR_CODE_PATTERN) : [short]
  // Every second part is a colour code.
  const safe = parts.map((part, i) => (i % 2 === 1 ? part : escapeUnprintable(part))).join('')
  const plain = CI_COMMAND_PATTERN.test(safe) ? safe.replace(/::|##/, String.raw`\$&`) : safe
  return more <= 0 ? plain : `${plain}${coloured ? `${ESCAPE}[0m` : ''}… and ${more} more characters`
}

function escapeCharacter(character: string): string {
  return character === '\t' ? character : `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
}

/** Matches the end of a line that has its punctuation or opens a bracket, and the start of one that continues a value or a stack trace. */
const PUNCTUATED_END_PATTERN = /[.,;:!?([{]$/
const CONTINUATION_PATTERN = /^(?:[()\]}]|at \S.*:\d+\)?$)/

/** Joins lines into one, without the trailing full stop. A full stop separates lines that have no punctuation between them. */
export function toOneLine(text: string): string {
  const lines = text.trim().split(/\s*\n\s*/)
  const needsStop = (line: string, next: string | undefined): boolean =>
    next !== undefined && !PUNCTUATED_END_PATTERN.test(line) && !CONTINUATION_PATTERN.test(next)
  return lines
    .map((line, i) => (needsStop(line, lines.at(i + 1)) ? `${line}.` : line))
    .join(' ')
    .replace(/\.$/, '')
}
