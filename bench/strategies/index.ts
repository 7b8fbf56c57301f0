import { availableParallelism } from 'node:os'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { isMainThread } from 'node:worker_threads'
import type { Mutant } from 'seedbed'
import { mutants } from 'seedbed/scenarios'
import { Tinypool } from 'tinypool'
import { type Cell, continued, digestOf, keepCell, keyOf, measuredCells, medianOf, mutantOf } from './cell.js'
import { summaryOf, tableOf, writePage } from './table.js'
import { nextStep, wantedCells, type Step, type Wanted } from './work.js'

/**
 * Measures how soon each strategy finds each mutant: the median number of runs, over ten campaigns, until its check fails.
 * Continues from earlier measurements and writes the table.
 */
export default function step({ cell, until }: Step): Promise<Cell> {
  return continued(cell, until)
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      only: { type: 'string', multiple: true },
      family: { type: 'string', multiple: true },
      strategy: { type: 'string', multiple: true },
      changed: { type: 'boolean', default: false },
      most: { type: 'string', default: '500' },
      'most-hard': { type: 'string', default: '20000' },
      minutes: { type: 'string', default: 'Infinity' },
      workers: { type: 'string', default: String(availableParallelism()) },
    },
  })
  const has = (list: readonly string[] | undefined, word: string): boolean => list?.includes(word) ?? true
  const chosen = mutants.filter(({ name, family }) => has(values.only, name) && has(values.family, family))
  // `npm run bench -- search` measures the generators.
  const names = ['portfolio-1', 'random', 'swarm', 'pct', 'pos', 'guided']
  const wanted: Wanted = {
    mutants: chosen,
    strategies: names.filter((name) => has(values.strategy, name)),
    most: Number(values.most),
    mostHard: Number(values['most-hard']),
  }
  const end = performance.now() + 60_000 * Number(values.minutes)
  const known = measuredCells()
  const valid = values.changed ? await unchanged(known, chosen) : known
  await measure(wantedCells(wanted, valid), wanted, Number(values.workers), () => performance.now() < end)
  const cells = measuredCells()
  writePage(summaryOf(mutants, names, cells), tableOf(mutants, names, cells))
}

/** Returns the cells that were measured with the current code. */
async function unchanged(known: readonly Cell[], chosen: readonly Mutant[]): Promise<readonly Cell[]> {
  const digests = new Map<string, string>()
  for (const mutant of chosen) digests.set(keyOf(mutant), await digestOf(mutant))
  return known.filter(({ mutant, digest }) => digests.get(mutant) === digest)
}

/** Distributes the steps among threads. Each result is stored at once. */
async function measure(
  cells: readonly Cell[],
  wanted: Wanted,
  workers: number,
  goesOn: () => boolean,
): Promise<void> {
  const threads = new Tinypool({
    filename: fileURLToPath(import.meta.url),
    minThreads: workers,
    maxThreads: workers,
  })
  const idle = new Set(cells)
  const work = async (): Promise<void> => {
    while (goesOn()) {
      const next = nextStep(wanted, [...idle])
      if (next === undefined) return
      idle.delete(next.cell)
      const cell = (await threads.run(next)) as Cell
      idle.add(cell)
      keepCell(cell)
      const { difficulty } = mutantOf(cell.mutant)!
      console.error([cell.mutant, difficulty, cell.strategy, medianOf(cell) ?? `>${cell.runs}`].join('  '))
    }
  }
  await Promise.all(Array.from({ length: workers }, work))
  await threads.destroy()
}

if (isMainThread) await main()
