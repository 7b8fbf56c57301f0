import { cpus } from 'node:os'
import type { Flaw } from './flaws/index.js'
import { type Cell, cellOf, type Method, STANDARD } from './measurements.js'
import type { Measurement } from './tasks.js'

type Rows = readonly (readonly string[])[]

/** The measurements to show. */
export interface Selection {
  readonly flaws: readonly Flaw[]
  readonly strategies: readonly string[]
  readonly method: Method
}

export const count = (n: number): string => n.toLocaleString('en-US')

/** Aligns rows for a terminal: the first `left` columns and the last one to the left, the others to the right. */
export function aligned(rows: Rows, left = 1): string {
  const widths = rows[0].map((_, column) => Math.max(...rows.map((row) => row[column].length)))
  const pad = (text: string, column: number): string =>
    column < left || column === widths.length - 1
      ? text.padEnd(widths[column])
      : text.padStart(widths[column])
  return rows.map((row) => row.map(pad).join('  ').trimEnd()).join('\n')
}

function columnsOf({ found, missed, next, median }: Cell, limit: number): string[] {
  const ranges = `${found.length}/${found.length + missed}`
  if (median !== undefined) return [median.seconds.toFixed(1), count(median.runs), ranges]
  return [next === undefined ? `> ${limit}` : '?', '', ranges]
}

function rowsOf(all: readonly Measurement[], { flaws, strategies, method }: Selection): Rows {
  const head = [
    'flaw',
    'written',
    ...strategies.flatMap((name) => [`${name}, s`, 'runs', 'found']),
    'violated',
  ]
  const rows = flaws.map(({ name, written }) => {
    const cells = strategies.map((strategy) => cellOf(all, name, strategy, method))
    const checks = cells.flatMap(({ found }) => found.map(({ check }) => check!))
    const times = (check: string): number => checks.filter((other) => other === check).length
    const [commonest = ''] = checks.toSorted((a, b) => times(b) - times(a))
    return [name, written, ...cells.flatMap((cell) => columnsOf(cell, method.limit)), commonest]
  })
  return [head, ...rows]
}

function totalOf(all: readonly Measurement[], { flaws, strategies, method }: Selection): string {
  const totals = strategies.map((strategy) => {
    const cells = flaws.map(({ name }) => cellOf(all, name, strategy, method))
    const open = cells.filter(({ next }) => next !== undefined).length
    const found = cells.filter(({ median }) => median !== undefined).length
    return `${found} of ${flaws.length} (${strategy}${open > 0 ? `; ${open} not measured` : ''})`
  })
  return `found within ${method.limit} s: ${totals.join(', ')}`
}

/** Returns the results for a terminal. Each table has two strategies at most, so that it fits into 100 columns. */
export function tableOf(all: readonly Measurement[], selection: Selection): string {
  const tables: string[] = []
  for (let first = 0; first < selection.strategies.length; first += 2) {
    const pair = { ...selection, strategies: selection.strategies.slice(first, first + 2) }
    tables.push(`${aligned(rowsOf(all, pair), 2)}\n${totalOf(all, pair)}`)
  }
  return tables.join('\n\n')
}

const markdown = ([head, ...rows]: Rows): string =>
  [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n')

/** Returns the page with the results of the standard ranges and limit. */
export function pageOf(
  all: readonly Measurement[],
  flaws: readonly Flaw[],
  strategies: readonly string[],
): string {
  const selection = { flaws, strategies, method: STANDARD }
  const sources = flaws.map(({ name, protocol, source }) => [name, protocol, source])
  return `# How soon the search finds published flaws

\`npm run bench -- search\` wrote this page. Machine: ${cpus().at(0)?.model.trim() ?? 'unknown'}, Node ${process.versions.node}.

${markdown(rowsOf(all, selection))}

## Method

Each program in \`bench/search/flaws\` has plain \`nemesis()\`, three to five servers, three clients, 60 operations and 5 s of faults. The checks are
guarantees of its protocol, such as agreement or linearizability, and recovery. The programs \`membership\`, \`recovery\`, \`recovery2\` and \`amnesia\` have no check of recovery, because a majority of their servers need not be able to continue.

A measurement runs consecutive seeds in a new process, until a run fails or the process has used ${STANDARD.limit} CPU seconds. This time includes the start of Node, compilation,
and the runs from which a strategy learns. There are five ranges of seeds, from 1,000,000, 2,000,000, … 5,000,000 on.

- **s** and **runs** are medians of the five ranges. After three ranges without a failure, the median is over the limit and the others are skipped. \`?\` means that ranges are missing.
- **found** counts the ranges with a failure, of those that were run.
- **violated** is the check that failed most often.
- **written** says whether the search was tuned with the flaw. It was tuned with those that were written \`before tuning\`, so the others are the better estimate for your protocol.

| option | meaning |
| --- | --- |
| \`--only NAME\`, \`--strategy NAME\` | selects flaws and strategies; each may be repeated |
| \`--limit SECONDS\`, \`--from SEED\` | sets another limit or another first range. This page shows only the standard ones |
| \`--workers N\` | runs so many processes at once. Default: 1, because processes that share a core use more CPU time |
| \`--again\` | discards the stored measurements of the selected flaws and strategies. Use it after a change to the search |
| \`--file PATH\` | stores the measurements there, and this page beside them. Default: \`bench/measured/search.json\` |
| \`--repaired SEEDS\` | runs so many seeds of each repaired program instead |
| \`--shrink\` | shrinks the first failure of each flaw instead |

## Sources

${markdown([['flaw', 'protocol', 'source'], ...sources])}
`
}
