/** Gives syntax errors the form that they have in Node, and a stack frame from which reports take their file and line. */
import vm from 'node:vm'
import { asScript } from './lexer.js'
import { isTypeScript } from './packages.js'
import { mistakeIn } from '../../../tools/system/compiler/swc.js'

/** Returns an error whose stack begins with the position. Lines count from 1, columns from 0. */
export function syntaxError(
  file: string,
  source: string,
  line: number,
  message: string,
  column = 0,
): SyntaxError {
  const error = new SyntaxError(message)
  const quoted = [`${file}:${line}`, source.split('\n')[line - 1], `${' '.repeat(column)}^`].join('\n')
  error.stack = `${quoted}\n\n${String(error)}\n    at ${file}:${line}:${column + 1}`
  return error
}

/** Converts an error that the engine has thrown for a script. */
export function fromEngine(thrown: unknown, file: string, source: string): unknown {
  const line = lineOf(thrown)
  if (line === undefined) return thrown
  const { message, stack = '' } = thrown as Error
  return syntaxError(file, source, line, message, Math.max(0, stack.split('\n')[2].indexOf('^')))
}

function lineOf(thrown: unknown): number | undefined {
  const [, line] = (thrown instanceof SyntaxError && /^.*:(\d+)\n.*\n/.exec(thrown.stack ?? '')) || []
  return line === undefined ? undefined : Number(line)
}

/** Converts an error of swc. */
export function fromCompiler(thrown: unknown, file: string, source: string): Error {
  const report = thrown instanceof Error ? thrown.message : String(thrown)
  const mistake = mistakeIn(report)
  if (mistake === undefined) return new Error(`${file} cannot be compiled: ${report}`, { cause: thrown })
  const { message, line, column } = mistake
  const ofNode = isTypeScript(file) ? undefined : messageOfEngine(source, line)
  return syntaxError(file, source, line, ofNode ?? message, column)
}

/** Returns the message of the engine for an ES module, if it finds a mistake on the same line. */
function messageOfEngine(source: string, line: number): string | undefined {
  try {
    new vm.Script(`(async () => {'use strict';${asScript(source)}\n})`)
    return undefined
  } catch (error) {
    return lineOf(error) === line ? (error as Error).message : undefined
  }
}
