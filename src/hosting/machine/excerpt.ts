import { stripVTControlCharacters } from 'node:util'

/** The number of lines up to which an output is shown completely. */
const SHORT = 16
/** The numbers of lines that are shown before and after an error, and at the end. */
const AROUND = { before: 2, after: 5, end: 4 }
/** The number of consecutive frames of a stack that are shown. */
const FRAMES = 2
/** The longest line, in characters. */
const LONGEST = 2000

const ERROR =
  /error|exception|fatal|panic|fail|missing|invalid|denied|refused|cannot|could not|unable|not (found|exist|set|defined)|required|"level":[56]0/i

const isFrame = (line: string): boolean => /^\s+at \S/.test(line)

/** Returns the part of a program's output that explains its failure: the first and the last error with their surroundings, and the end. */
export function excerptOf(output: readonly string[]): string[] {
  const lines = folded(
    unwrapped(withShortStacks(output.map((line) => stripVTControlCharacters(line).trimEnd()))),
  )
  if (lines.length <= SHORT) return lines
  // Indented lines continue an error, as the fields of an object do.
  const errors = lines.flatMap((line, i) => (ERROR.test(line) && !/^\s/.test(line) ? [i] : []))
  const centres =
    errors.length > 0 ? [errors[0], errors.at(-1)!] : [lines.findLastIndex((line) => ERROR.test(line))]
  const isShown = (i: number): boolean =>
    i >= lines.length - AROUND.end ||
    centres.some((centre) => i >= centre - AROUND.before && i <= centre + AROUND.after)
  return lines.flatMap((line, i) => (isShown(i) ? [line] : i === 0 || isShown(i - 1) ? ['…'] : []))
}

function withShortStacks(lines: readonly string[]): string[] {
  let frames = 0
  return lines.filter((line) => {
    frames = isFrame(line) ? frames + 1 : 0
    return line !== '' && frames <= FRAMES
  })
}

/** Joins three or more lines of one word each. A printer that finds no terminal may break its text after every word. */
function unwrapped(lines: readonly string[]): string[] {
  const isWord = (line: string): boolean => /^\S{1,40}$/.test(line) && /[\p{L}\d]/u.test(line)
  const runs: string[][] = []
  lines.forEach((line, i) =>
    i > 0 && isWord(line) && isWord(lines[i - 1]) ? runs.at(-1)!.push(line) : runs.push([line]),
  )
  return runs.flatMap((run) => (run.length < 3 ? run : run.join(' ')))
}

/** Returns each line once, at its last position. Lines that differ only in numbers, such as times, count as equal. */
function folded(lines: readonly string[]): string[] {
  const distinct = new Map<string, { readonly line: string; readonly times: number }>()
  for (const line of lines) {
    const key = isFrame(line) ? line : line.replace(/\d+/g, '0')
    const times = (distinct.get(key)?.times ?? 0) + 1
    distinct.delete(key)
    distinct.set(key, { line, times })
  }
  return [...distinct.values()].map(({ line, times }) =>
    times === 1 || /^\s|^\W+$/.test(line) ? shortened(line) : `${shortened(line)} (repeated)`,
  )
}

/** Shortens a very long line to the part around its error. */
function shortened(line: string): string {
  if (line.length <= LONGEST) return line
  const from = Math.max(0, Math.min(line.search(ERROR) - LONGEST / 4, line.length - LONGEST))
  const to = from + LONGEST
  return `${from > 0 ? '…' : ''}${line.slice(from, to)}${to < line.length ? '…' : ''}`
}
