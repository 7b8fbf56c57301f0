import { inspect } from 'node:util'
import { isError } from '../../engine/input/any-realm.js'

/** Matches the place before the heading of lines that are printed as they are. */
export const BLOCK = /(?=\n(?:last output|output of go|details):\n)/

const MAX_LINES = 40
const DEEPEST = 5

/** Returns the name and message of anything that was thrown. Further lines of the message, and its causes, follow under a heading. */
export function errorText(error: unknown): string {
  const [first, ...others] = linesOf(error, 0)
  const shown = others.length > MAX_LINES ? [...others.slice(0, MAX_LINES), '…'] : others
  if (shown.length === 0) return first
  const hasHeading = BLOCK.test(`\n${shown[0]}\n`)
  return [first, ...(hasHeading ? others : ['details:', ...shown.map((line) => `  ${line}`)])].join('\n')
}

function linesOf(error: unknown, depth: number): string[] {
  if (!isError(error)) return (typeof error === 'string' ? error : inspect(error)).split('\n')
  // Node appends the files that have led to a missing module. The place of the error says the same.
  const message = String(error.message).replace(/\nRequire stack:(\n- .*)*/, '')
  const causes = [...(error instanceof AggregateError ? (error.errors as unknown[]) : []), error.cause]
  return [
    ...`${error.name}: ${message.trim()}`.split(/\r?\n/).filter((line) => line.trim() !== ''),
    ...(depth < DEEPEST ? causes : [])
      .filter((cause) => cause !== undefined && cause !== error)
      .flatMap((cause) => linesOf(cause, depth + 1).map((line, i) => (i === 0 ? `caused by ${line}` : line))),
  ]
}
