import { formatCount, formatThousands } from '../../../engine/input/format-count.js'
import { widthOf } from '../../report/text/width.js'
import { colour } from './print.js'

/** Returns a table without borders. Columns that contain only numbers are aligned to the right. A cell may have several lines. */
export function table(head: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  const numeric = head.map((_, column) => rows.every((row) => typeof row[column] === 'number'))
  const lines = [head.map((text) => colour.dim(text)), ...rows].flatMap(linesOf)
  const widths = head.map((_, column) =>
    lines.reduce((most, line) => Math.max(most, widthOf(line[column] ?? '')), 0),
  )
  const padded = (text: string, column: number): string => {
    const padding = ' '.repeat(widths[column] - widthOf(text))
    return numeric[column] ? padding + text : text + padding
  }
  return lines.map((line) => `  ${line.map(padded).join('  ').trimEnd()}`).join('\n')
}

/** Returns the lines of a row, each with a text for every cell. */
function linesOf(row: readonly (string | number | undefined)[]): string[][] {
  const cells = row.map((cell = '') => (typeof cell === 'number' ? formatThousands(cell) : cell).split('\n'))
  const length = Math.max(...cells.map((cell) => cell.length))
  return Array.from({ length }, (_, line) => cells.map((cell) => cell[line] ?? ''))
}

export { formatCount as amount, formatThousands as count }

/** Wraps words into lines of a maximum length. */
export function wrapped(words: readonly string[], width: number): string[] {
  const lines: string[] = []
  for (const word of words) {
    const last = lines.at(-1)
    if (last !== undefined && last.length + 1 + word.length <= width)
      lines[lines.length - 1] = `${last} ${word}`
    else lines.push(word)
  }
  return lines
}
