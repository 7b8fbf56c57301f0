/** Measures the failures of the examples, which have programs, servers and members. They have no labels of guilty steps. */
import { resolve } from 'node:path'
import type * as Seedbed from 'seedbed'
import type * as Search from 'seedbed/search'
import { writeWhole } from '../../src/tools/files/write-whole.js'
import { loadScenario } from '../../src/tools/load/scenario.js'
import { type Entry, readJsonLines, type StoredRun } from './failures.js'
import { type Measurement, measureRun } from './measure.js'

const FILE = 'bench/steps/programs.jsonl'
const MAX_SEEDS = 40
const MAX_SHRINK_RUNS = 60

/** A line of `programs.jsonl`. Its name is the path of the scenario in `examples/`. */
export interface ProgramEntry extends Entry {
  readonly run: StoredRun
}

// The examples import the built package, so their runs need it too.
const importBuilt = (name: string): Promise<unknown> => import(name)
const { run } = (await importBuilt('seedbed')) as typeof Seedbed
const { shrink } = (await importBuilt('seedbed/search')) as typeof Search

export const readProgramEntries = (): ProgramEntry[] => readJsonLines(FILE)

const load = ({ name }: Entry): Promise<Seedbed.Scenario> =>
  loadScenario({ file: resolve(`examples/${name}.scenario.ts`) }, name)

export async function measureProgram(entry: ProgramEntry): Promise<Measurement> {
  const options = { ...entry.run, trace: true, outsideModel: true, quiet: true }
  return measureRun(entry, await run(await load(entry), options))
}

/** Stores the first failure of an example, after a short shrink. @throws Error if no seed fails */
export async function storeProgramFailure(entry: ProgramEntry): Promise<void> {
  const scenario = await load(entry)
  const { parameters } = entry.run
  for (let seed = 0; seed < MAX_SEEDS; seed++) {
    const result = await run(scenario, { seed, parameters, quiet: true })
    if (result.verdict !== 'fail') continue
    const failure = { ...result, violation: result.violations[0] }
    const { plan } = (await shrink(failure, scenario, { runs: MAX_SHRINK_RUNS }))?.failure ?? result
    const entries = readProgramEntries().map((one) =>
      one.name === entry.name ? { ...one, run: { seed, parameters, plan } } : one,
    )
    return writeWhole(FILE, entries.map((one) => `${JSON.stringify(one)}\n`).join(''))
  }
  throw new Error(`${entry.name} passes ${MAX_SEEDS} seeds`)
}
