import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { decodeSource, rejectZeroBytes } from '../../../engine/input/decode-text.js'
import { InputError } from '../../../engine/input/index.js'
import { createJiti } from '../../system/jiti.js'
import { cacheFolder, version } from '../../system/own-package.js'
import { findCause, type SyntaxMistake } from '../../lab/unclosed.js'

// The cache is separate, because other commands compile the same files with other options.
const compiler = createJiti(import.meta.url, { fsCache: join(cacheFolder(), `solutions-${version()}`) })

export const readSourceText = (path: string): string => decodeSource(readFileSync(path))

/**
 * Compiles a file of a solution to CommonJS. Lines keep their numbers.
 *
 * @param name - the name of the file in errors
 * @throws InputError for a syntax error
 */
export function compile(path: string, name: string): string {
  const options = { filename: path, ts: true, retainLines: true }
  const source = readSourceText(path)
  // A string in the code may contain a zero byte.
  rejectZeroBytes(source.slice(0, 2), name)
  const code = compiler.transform({ ...options, source })
  // On a syntax error, jiti does not throw, but emits a module that exports the error.
  const error = /^exports\.__JITI_ERROR__ = (.*)$/.exec(code)?.[1]
  if (error === undefined) return code
  const { line, message } = findCause(source, JSON.parse(error) as SyntaxMistake)
  const reason = message.replace(`${path}: `, '').trim()
  throw new InputError('', `${name}${line > 0 ? `:${line}` : ''} has a syntax error: ${reason}`)
}
