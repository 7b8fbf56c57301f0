import { type Mutant, run, type RunResult, type Scenario } from 'seedbed'
import { scenarios } from 'seedbed/scenarios'
import { hunt, type PlanSize, shrink, type Shrunk } from 'seedbed/search'
import { Simulation } from '../../src/runs/run/simulation.js'
import { keptFailures } from '../../test/families/kept-failures.js'
import { cpuSeconds } from '../cpu-seconds.js'
import { existsSync, readFileSync } from 'node:fs'
import { writeWhole } from '../../src/tools/files/write-whole.js'

/** A system with a bug, and the same system without it. */
export interface Flaw extends Pick<Mutant, 'name' | 'family' | 'scenario'> {
  /** The check that the flaw violates. Default: the first one that its failure violates. */
  readonly caughtBy?: string
  readonly flawed: Scenario
  readonly repaired: Scenario
  findFailure(mostRuns: number): Promise<RunResult | undefined>
}

/** The result of shrinking the first failure of a flaw. */
export interface Row {
  /** The flaw, as `keyOf` names it. */
  readonly flaw: string
  /** The failing run and its digest, which shows whether the code has changed since. */
  readonly seed: number
  readonly digest: string
  readonly before: PlanSize
  readonly after: PlanSize
  readonly minimal: boolean
  readonly exhausted: boolean
  readonly runs: number
  /** The events of all simulations, also of those that `runs` does not count. */
  readonly events: number
  /** CPU */
  readonly seconds: number
  /** The digest of the small failure's run. */
  readonly small: string
  /** Whether the small plan violates the same check in a new run. */
  readonly fails: boolean
  /** The verdict of the repair for the small plan. */
  readonly correct: string
  /** Whether a second attempt had the same result; null if there was none. */
  readonly same: boolean | null
  /** Whether the plan stayed the same when the small failure was shrunk again; null if this was not tried. */
  readonly fixpoint: boolean | null
}

export const scenarioOf = (mutant: Mutant) => scenarios.find(({ name }) => name === mutant.scenario)!

/** Returns the key of a flaw. Names are unique only within a scenario. */
export const keyOf = ({ scenario, name }: Flaw): string => `${scenario}/${name}`

/** Returns a run in which the mutant is caught: with the seed of its stored failure, or the first seed that catches it. */
export async function failureOf(mutant: Mutant, most: number): Promise<RunResult | undefined> {
  const caughtIn = ({ violations }: RunResult) => violations.some(({ check }) => check === mutant.caughtBy)
  const kept = keptFailures(mutant.family).filter((failure) => failure.mutant === mutant.name)
  for (const { seed } of kept) {
    const result = await run(scenarioOf(mutant), { seed, mutant })
    if (caughtIn(result)) return result
  }
  return (await hunt(scenarioOf(mutant), mutant, { runs: most })).caught
}

/** Returns the result of some work, and the number of events that it has simulated. */
async function countEvents<T>(work: () => Promise<T>): Promise<[T, number]> {
  const original = Reflect.get(Simulation.prototype, 'run')
  let events = 0
  Simulation.prototype.run = async function () {
    const outcome = await original.call(this)
    events += outcome.events
    return outcome
  }
  return [await work().finally(() => (Simulation.prototype.run = original)), events]
}

/** Shrinks a failure, and runs the result with the flaw and with its repair. */
export async function rowOf(flaw: Flaw, caught: RunResult): Promise<Row> {
  const begun = cpuSeconds()
  const [shrunk, events] = await countEvents(() => shrunkOf(flaw, caught))
  const { failure, before, after, minimal, exhausted, runs } = shrunk
  const seconds = Math.round((cpuSeconds() - begun) * 10) / 10
  const { plan, seed, parameters, digest: small } = failure
  const options = { plan, seed, parameters, outsideModel: true }
  const { violations } = await run(flaw.flawed, options)
  const { verdict } = await run(flaw.repaired, options)
  return {
    flaw: keyOf(flaw),
    seed: caught.seed,
    digest: caught.digest,
    before,
    after,
    minimal,
    exhausted,
    runs,
    events,
    seconds,
    small,
    fails: violations.some(({ check }) => check === failure.violation.check),
    correct: verdict,
    same: null,
    fixpoint: null,
  }
}

/** Shrinks a failure a second time, and then shrinks the result again. */
export async function verifiedRow(flaw: Flaw, row: Row, caught: RunResult): Promise<Row> {
  const { failure, after, runs } = await shrunkOf(flaw, caught)
  const again = (await shrink(failure, flaw.flawed))!
  const resultOf = ({ after, runs, small }: Pick<Row, 'after' | 'runs' | 'small'>) =>
    JSON.stringify([after, runs, small])
  return {
    ...row,
    same: resultOf({ after, runs, small: failure.digest }) === resultOf(row),
    fixpoint: JSON.stringify(again.failure.plan) === JSON.stringify(failure.plan),
  }
}

async function shrunkOf(flaw: Flaw, caught: RunResult): Promise<Shrunk> {
  const violation = caught.violations.find(({ check }) => check === (flaw.caughtBy ?? check))!
  return (await shrink({ ...caught, violation }, flaw.flawed))!
}

const FILE = 'bench/measured/shrink.jsonl'

/** Returns all measured rows. */
export function measuredRows(): readonly Row[] {
  if (!existsSync(FILE)) return []
  const lines = readFileSync(FILE, 'utf8').split('\n')
  return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as Row)
}

/** Stores a row, so that the next measurement can continue. */
export function keepRow(row: Row): void {
  const rows = [...measuredRows().filter(({ flaw }) => flaw !== row.flaw), row]
  rows.sort((a, b) => (a.flaw < b.flaw ? -1 : 1))
  writeWhole(FILE, rows.map((kept) => `${JSON.stringify(kept)}\n`).join(''))
}
