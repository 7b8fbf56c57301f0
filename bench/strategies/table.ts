import { readFileSync } from 'node:fs'
import type { Difficulty, Mutant } from 'seedbed'
import type { PlanSize } from 'seedbed/search'
import { writeWhole } from '../../src/tools/files/write-whole.js'
import { measuredRows } from '../shrink/row.js'
import { type Cell, keyOf, medianOf } from './cell.js'

const PAGE = 'bench/measured/strategies.md'

/**
 * Returns a table with one row for each mutant and one column for each strategy. The last column has the size of its shrunk
 * failure, in faults and operations.
 */
export function tableOf(
  mutants: readonly Mutant[],
  strategies: readonly string[],
  cells: readonly Cell[],
): readonly string[][] {
  const head = ['mutant', 'level', 'scenario', ...strategies, 'shrunk']
  const small = new Map(measuredRows().map(({ mutant, after }) => [mutant, after]))
  const rows = mutants.map((mutant) => [
    mutant.name,
    mutant.difficulty,
    mutant.scenario,
    ...strategies.map((strategy) =>
      shown(cells.find((cell) => cell.mutant === keyOf(mutant) && cell.strategy === strategy)),
    ),
    events(small.get(keyOf(mutant))),
  ])
  return [head, ...rows]
}

const events = (size: PlanSize | undefined): string =>
  size === undefined ? '·' : `${size.faults} + ${size.operations}`

function shown(cell: Cell | undefined): string {
  if (cell === undefined) return '·'
  const median = medianOf(cell)
  return median === undefined ? `>${cell.runs}` : String(median)
}

/** Writes the summary and the table into the page of measurements. */
export function writePage(summary: string, [head, ...rows]: readonly string[][]): void {
  const [before, , after] = readFileSync(PAGE, 'utf8').split(
    /(?<=<!-- table -->\n)|(?=<!-- end of table -->)/,
  )
  const lines = [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`)
  writeWhole(PAGE, `${before}\n${summary}\n\n${lines.join('\n')}\n\n${after}`)
}

const levels: readonly Difficulty[] = ['d0', 'd1', 'd2', 'd3']

/** Summarizes the table in a few sentences: the hardest mutant of each level, and each strategy compared with `swarm`. */
export function summaryOf(
  mutants: readonly Mutant[],
  strategies: readonly string[],
  cells: readonly Cell[],
): string {
  const cellOf = (mutant: Mutant, strategy: string): Cell | undefined =>
    cells.find((cell) => cell.mutant === keyOf(mutant) && cell.strategy === strategy)
  const found = mutants.filter((mutant) => {
    const cell = cellOf(mutant, 'portfolio-1')
    return cell !== undefined && medianOf(cell) !== undefined
  })
  const hardest = levels.map((level) => {
    const medians = found
      .filter(({ difficulty }) => difficulty === level)
      .map((mutant) => ({ mutant, median: medianOf(cellOf(mutant, 'portfolio-1')!)! }))
      .sort((a, b) => b.median - a.median)
    return medians.length === 0 ? `${level} ·` : `${level} ${medians[0].median} (${medians[0].mutant.name})`
  })
  const beside = strategies
    .filter((strategy) => strategy !== 'swarm')
    .map((strategy) => {
      const tally = { sooner: 0, later: 0, same: 0 }
      for (const mutant of mutants) {
        const order = compared(cellOf(mutant, strategy), cellOf(mutant, 'swarm'))
        if (order !== undefined) tally[order]++
      }
      return `\`${strategy}\` ${tally.sooner} · ${tally.later} · ${tally.same}`
    })
  return [
    `\`portfolio-1\` finds ${found.length} of ${mutants.length} mutants. The most runs it takes, by level: ${hardest.join(', ')}.`,
    `Sooner than \`swarm\` · later · the same, where both are measured: ${beside.join(', ')}.`,
  ].join('\n')
}

/** Compares two cells. Returns undefined if the data is not sufficient. */
function compared(one: Cell | undefined, other: Cell | undefined): 'sooner' | 'later' | 'same' | undefined {
  if (one === undefined || other === undefined) return undefined
  const [a, b] = [medianOf(one), medianOf(other)]
  if (a !== undefined && b !== undefined) return a < b ? 'sooner' : a > b ? 'later' : 'same'
  if (a !== undefined) return a < other.runs ? 'sooner' : undefined
  return b !== undefined && b < one.runs ? 'later' : undefined
}
