import { readFileSync } from 'node:fs'
import { type Mutant, type Parameters, type Plan, run, type RunResult, type Scenario } from 'seedbed'
import { mutants, scenarios } from 'seedbed/scenarios'
import { seedRunner, shrink } from 'seedbed/search'
import { writeWhole } from '../../src/tools/files/write-whole.js'
import { type Flaw, flaws } from '../search/flaws/index.js'
import { cellOf, readMeasurements, STANDARD } from '../search/measurements.js'
import { lastSeed } from '../search/tasks.js'

const LABELS = 'bench/steps/labels.jsonl'

/** The inputs that determine a failing run. */
export interface StoredRun {
  readonly seed: number
  readonly parameters: Parameters
  readonly plan: Plan
}

/** The guilty steps of a run. */
export interface Label {
  /** The digest of the run to which the event ids refer. */
  readonly digest: string
  /** The effect of the correct code in one guilty step: the run `passes`, or it only `changes`. With `none`, no step is guilty. */
  readonly rule: 'passes' | 'changes' | 'none'
  /** For each guilty step, the id of its first event in which the faulty code runs. */
  readonly guilty: readonly number[]
}

/** A line of `labels.jsonl`. */
export interface Entry extends Partial<Label> {
  /** `FAMILY.MUTANT`, or `bench.FLAW`. */
  readonly name: string
  readonly half: 'tuning' | 'held' | 'programs'
  /** The shrunk failure of a flaw. That of a mutant is in the `failures.jsonl` of its family. */
  readonly run?: StoredRun
}

/** A failing run, and the code that it runs. */
export interface Failure extends StoredRun {
  readonly scenario: Scenario
  /** Absent for a flaw. */
  readonly mutant?: Mutant
}

export function readJsonLines<T>(file: string): T[] {
  const lines = readFileSync(file, 'utf8').trim().split('\n')
  return lines.map((line) => JSON.parse(line) as T)
}

export const readEntries = (): Entry[] => readJsonLines(LABELS)

export function writeEntries(entries: readonly Entry[]): void {
  writeWhole(LABELS, entries.map((entry) => `${JSON.stringify(entry)}\n`).join(''))
}

export const findFlaw = ({ name }: Entry): Flaw | undefined =>
  flaws.find((one) => `bench.${one.name}` === name)

/** @throws Error if the mutant, the flaw or its stored failure does not exist */
export function loadFailure(entry: Entry): Failure {
  const flaw = findFlaw(entry)
  if (flaw !== undefined && entry.run !== undefined) return { ...entry.run, scenario: flaw.scenario }
  const mutant = mutants.find(({ family, name }) => `${family}.${name}` === entry.name)
  const stored =
    mutant &&
    readJsonLines<StoredRun & { mutant: string }>(`protocols/${mutant.family}/failures.jsonl`).find(
      (line) => line.mutant === mutant.name,
    )
  if (mutant === undefined || stored === undefined) throw new Error(`${entry.name} has no stored failure`)
  return { ...stored, mutant, scenario: scenarios.find(({ name }) => name === mutant.scenario)! }
}

export function replay({ scenario, ...options }: Failure, trace: boolean): Promise<RunResult> {
  return run(scenario, { ...options, trace, outsideModel: true, quiet: true })
}

/** Shrinks the first failure that `bench -- search` has recorded for a flaw. If that seed now passes, it takes the next one that fails. */
export async function findShrunkFailure({ name, scenario, parameters }: Flaw): Promise<StoredRun> {
  const runSeed = seedRunner(scenario, { parameters })
  const { found } = cellOf(readMeasurements('bench/measured/search.json'), name, 'portfolio', STANDARD)
  let seed = found.length > 0 ? lastSeed(found[0]) : STANDARD.from
  while ((await runSeed(seed)).verdict !== 'fail') seed++
  const result = await run(scenario, { seed, parameters, quiet: true })
  const shrunk = await shrink({ ...result, violation: result.violations[0] }, scenario)
  if (shrunk === null) throw new Error(`the failure of ${name} with seed ${seed} does not occur again`)
  const { failure } = shrunk
  return { seed: failure.seed, parameters: failure.parameters, plan: failure.plan }
}
