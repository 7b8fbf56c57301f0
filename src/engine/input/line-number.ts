import { InputError } from './input-error.js'

/** Returns the line of a position in a text, from 1. */
export function getLineNumber(text: string, at: number): number {
  const breaks = /\r\n?|\n/g
  let line = 1
  while (breaks.test(text) && breaks.lastIndex <= at) line++
  return line
}

/** Returns the error for a position in a file. @param name - the name of the file, or '' if the caller adds it */
export function createLineError(name: string, text: string, at: number, problem: string): InputError {
  const line = `line ${getLineNumber(text, at)}`
  return new InputError(name, problem, name === '' ? line : `${name}, ${line}`)
}
