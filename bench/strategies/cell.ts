import { mutants, scenarios } from 'seedbed/scenarios'
import { seedRunner } from 'seedbed/search'
import type { Mutant } from 'seedbed'
import { existsSync, readFileSync } from 'node:fs'
import { writeWhole } from '../../src/tools/files/write-whole.js'

/** The measurements of one strategy for one mutant. */
export interface Cell {
  /** The mutant, as `keyOf` names it. */
  readonly mutant: string
  readonly strategy: string
  /** The digest of the mutant's first run, which shows whether its code has changed since. */
  readonly digest: string
  /** The number of runs of each campaign without a result. */
  readonly runs: number
  /** The number of runs after which each campaign caught the mutant; null if it has not. */
  readonly first: readonly (number | null)[]
}

/** The distance between the first seeds of two campaigns, so that they never share a seed. */
export const APART = 20_000
const CAMPAIGNS = 10

/** Returns the key of a mutant. Names are unique only within a scenario. */
export const keyOf = ({ scenario, name }: Mutant): string => `${scenario}/${name}`

export function mutantOf(key: string): Mutant | undefined {
  return mutants.find((mutant) => keyOf(mutant) === key)
}

function runnerOf(mutant: Mutant, strategy: string): ReturnType<typeof seedRunner> {
  return seedRunner(
    scenarios.find(({ name }) => name === mutant.scenario)!,
    { mutant, strategy },
  )
}

export const freshCell = (mutant: string, strategy: string, digest = ''): Cell => ({
  mutant,
  strategy,
  digest,
  runs: 0,
  first: Array.from({ length: CAMPAIGNS }, () => null),
})

/** Returns the median over all campaigns, or undefined if too few of them have caught the mutant. */
export function medianOf({ first }: Cell): number | undefined {
  const found = first.filter((runs) => runs !== null).sort((a, b) => a - b)
  const [low, high] = [found.at(Math.ceil(first.length / 2) - 1), found.at(Math.floor(first.length / 2))]
  return low === undefined || high === undefined ? undefined : (low + high) / 2
}

/** Returns the digest of the mutant's first run. */
export async function digestOf(mutant: Mutant): Promise<string> {
  return (await runnerOf(mutant, 'portfolio-1')(0)).digest
}

/**
 * Continues all campaigns of a cell up to `until` runs each, or until the median is known. If the mutant's code has changed, they
 * start over, because a median must not mix two versions.
 */
export async function continued(known: Cell, until: number): Promise<Cell> {
  const mutant = mutantOf(known.mutant)!
  const digest = await digestOf(mutant)
  const cell = known.digest === digest ? known : freshCell(known.mutant, known.strategy, digest)
  const first = [...cell.first]
  const campaigns = first.map(() => runnerOf(mutant, cell.strategy))
  let { runs } = cell
  while (runs < until && medianOf({ ...cell, first }) === undefined) {
    for (const [k, run] of campaigns.entries()) {
      if (first[k] !== null) continue
      const { violations } = await run(k * APART + runs)
      if (violations.some(({ check }) => check === mutant.caughtBy)) first[k] = runs + 1
    }
    runs++
  }
  return { ...cell, runs, first }
}

const FILE = 'bench/measured/strategies.jsonl'

const sameCell =
  (a: Cell) =>
  (b: Cell): boolean =>
    a.mutant === b.mutant && a.strategy === b.strategy

/** Returns all measured cells. */
export function measuredCells(): readonly Cell[] {
  if (!existsSync(FILE)) return []
  const lines = readFileSync(FILE, 'utf8').split('\n')
  return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as Cell)
}

/**
 * Stores a cell, so that the next measurement can continue. Cells of deleted mutants are removed. The file is read again first,
 * because several processes may measure different mutants.
 */
export function keepCell(cell: Cell): void {
  const others = measuredCells().filter((other) => !sameCell(cell)(other))
  const cells = [...others.filter(({ mutant }) => mutantOf(mutant) !== undefined), cell]
  const place = ({ mutant, strategy }: Cell): string => `${mutant} ${strategy}`
  cells.sort((a, b) => (place(a) < place(b) ? -1 : 1))
  writeWhole(FILE, cells.map((kept) => `${JSON.stringify(kept)}\n`).join(''))
}
