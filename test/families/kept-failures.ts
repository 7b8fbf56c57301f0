import { existsSync, readFileSync } from 'node:fs'
import { run, type Mutant, type Parameters, type Plan, type Scenario } from 'seedbed'

/** A small run in which a mutant is caught. */
export interface KeptFailure {
  /** The mutant's name, unique within its family. */
  readonly mutant: string
  readonly seed: number
  readonly parameters: Parameters
  readonly plan: Plan
}

/** Returns the file that stores one failure of each mutant of a family, one per line, sorted by name. `npm run bench -- hunt` writes it. */
export function fileOf(family: string): string {
  const folder = existsSync(`protocols/${family}`) ? 'protocols' : 'scenarios'
  return `${folder}/${family}/failures.jsonl`
}

/** Returns the stored failures of a family. */
export function keptFailures(family: string): readonly KeptFailure[] {
  const file = fileOf(family)
  if (!existsSync(file)) return []
  const lines = readFileSync(file, 'utf8').split('\n')
  return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as KeptFailure)
}

/** Returns the command that finds and stores a failure of a mutant. */
export const huntOf = ({ family, name }: Mutant): string =>
  `npm run bench -- hunt --family ${family} --only ${name}`

/** The result of replaying a stored failure. */
export interface Replayed {
  /** The checks that the mutant violates. */
  readonly violated: readonly string[]
  /** The violations and undecided checks of the correct protocol under the same plan. There should be none. */
  readonly correct: readonly string[]
}

/** Runs the plan of a stored failure with its mutant, and with the correct protocol. */
export async function replayed(
  mutant: Mutant,
  scenario: Scenario,
  { seed, parameters, plan }: KeptFailure,
): Promise<Replayed> {
  const same = { seed, parameters, plan, outsideModel: true, quiet: true }
  const wrong = await run(scenario, { ...same, mutant })
  const { violations, undecided } = await run(scenario, same)
  return {
    violated: wrong.violations.map(({ check }) => check),
    correct: [...violations.map(({ check, message }) => `${check}: ${message}`), ...undecided],
  }
}
