import { CommanderError } from 'commander'
import { isInputError } from '../files/bad-input.js'
import { BLOCK, errorText } from '../files/error-text.js'
import { toOneLine, sanitizeText } from '../report/text/safe-text.js'

/** Returns an error as one sentence on one line. `SEEDBED_STACK=1` adds the stack trace. */
export function formatCliError(error: unknown): string {
  // Keep the line breaks in the output of a program or compiler.
  const [first, ...output] = getErrorMessage(error).split(BLOCK)
  // In an error, a line that begins in lower case continues a wrapped sentence.
  const text = toOneLine(first.replace(/\s*\n\s*(?=\p{Ll})/gu, ' ')) + output.join('')
  return sanitizeText(process.env.SEEDBED_STACK && error instanceof Error ? `${text}\n${error.stack}` : text)
}

function getErrorMessage(error: unknown): string {
  if (error instanceof CommanderError) {
    return error.message
      .replace(/^error: /, '')
      .replace(/\n\(Did you mean (one of )?(.*)\?\)$/, (_, several: string | undefined, words: string) =>
        several === undefined ? `; did you mean "${words}"?` : `; did you mean one of ${words}?`,
      )
  }
  if (isInputError(error)) return error.message
  return errorText(error)
}
