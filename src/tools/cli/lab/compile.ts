import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { InputError } from '../../../engine/input/index.js'
import { createJiti } from '../../system/jiti.js'
import { cacheFolder, version } from '../../system/own-package.js'

// The cache is separate, because other commands compile the same files with other options.
const compiler = createJiti(import.meta.url, { fsCache: join(cacheFolder(), `solutions-${version()}`) })

/** Returns the text of a file in UTF-8, or in UTF-16 as some editors on Windows save it. */
export function readSourceText(path: string): string {
  const bytes = readFileSync(path)
  if (bytes[0] === 0xfe && bytes[1] === 0xff && bytes.length % 2 === 0) bytes.swap16()
  return new TextDecoder(bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8').decode(bytes)
}

/**
 * Compiles a file of a solution to CommonJS. Lines keep their numbers.
 *
 * @param name - the name of the file in errors
 * @throws InputError for a syntax error
 */
export function compile(path: string, name: string): string {
  const options = { filename: path, ts: true, retainLines: true }
  const code = compiler.transform({ ...options, source: readSourceText(path) })
  // On a syntax error, jiti does not throw, but emits a module that exports the error.
  const error = /^exports\.__JITI_ERROR__ = (.*)$/.exec(code)?.[1]
  if (error === undefined) return code
  const { line, message } = JSON.parse(error) as { line: number; message: string }
  const reason = message.replace(`${path}: `, '').trim()
  throw new InputError('', `${name}${line > 0 ? `:${line}` : ''} has a syntax error: ${reason}`)
}
