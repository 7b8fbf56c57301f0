/** The file that a student hands in. Its last line tells `seedbed lab --grade` the score that the student saw. */
import { decodeSource } from '../../../src/engine/input/decode-text.js'

const SCORE_LINE = /^\/\/ seedbed: \d+ of \d+ points in the browser[ \t]*(\r?\n|$)/gm

/** The largest file that the page opens, bytes. Larger ones would fill the browser's storage with a few versions. */
const MAX_BYTES = 500_000

/** @param score - such as `85 of 100 points`; undefined unless exactly this text was graded */
export function withScore(text: string, score: string | undefined): string {
  const code = text.replaceAll(SCORE_LINE, '')
  return score === undefined
    ? code
    : `${code}${code.endsWith('\n') ? '' : '\n'}// seedbed: ${score} in the browser\n`
}

/** Returns the code in a file. @throws (rejects) Error for a file that is too large, or no text */
export async function codeIn(file: File): Promise<string> {
  if (file.size > MAX_BYTES)
    throw new Error(`${file.name} has ${file.size} bytes; a solution may have ${MAX_BYTES}.`)
  const text = decodeSource(new Uint8Array(await file.arrayBuffer()))
  if (text.includes('\0'))
    throw new Error(`${file.name} is no text; open a file of TypeScript or JavaScript.`)
  return withScore(text, undefined)
}
