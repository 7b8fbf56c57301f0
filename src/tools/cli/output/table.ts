import { formatCount, formatThousands } from '../../../engine/input/format-count.js'
import { measureWidth } from '../../report/text/width.js'
import { colour } from './print.js'

/** Returns a table without borders. Columns that contain only numbers are aligned to the right. A cell may have several lines. */
export function formatTable(
  head: readonly string[],
  rows: readonly (readonly (string | number)[])[],
): string {
  const numeric = head.map((_, column) => rows.every((row) => typeof row[column] === 'number'))
  const lines = [head.map((text) => colour.dim(text)), ...rows].flatMap(splitRowIntoLines)
  const widths = head.map((_, column) =>
    lines.reduce((most, line) => Math.max(most, measureWidth(line[column] ?? '')), 0),
  )
  const padded = (text: string, column: number): string => {
    const padding = ' '.repeat(widths[column] - measureWidth(text))
    return numeric[column] ? padding + text : text + padding
  }
  return lines.map((line) => `  ${line.map(padded).join('  ').trimEnd()}`).join('\n')
}

/** Returns the lines of a row, each with a text for every cell. */
function splitRowIntoLines(row: readonly (string | number | undefined)[]): string[][] {
  const cells = row.map((cell = '') => (typeof cell === 'number' ? formatThousands(cell) : cell).split('\n'))
  const length = Math.max(...cells.map((cell) => cell.length))
  return Array.from({ length }, (_, line) => cells.map((cell) => cell[line] ?? ''))
}

export { formatCount, formatThousands }

/** Wraps words into lines of a maximum length. */
export function wrapWords(words: readonly string[], width: number): string[] {
  const lines: string[] = []
  for (const word of words) {
    const last = lines.at(-1)
    if (last !== undefined && last.length + 1 + word.length <= width)
      lines[lines.length - 1] = `${last} ${word}`
    else lines.push(word)
  }
  return lines
}
