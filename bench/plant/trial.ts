import type { Scenario } from 'seedbed'
import { seedRunner } from 'seedbed/search'
import { loadScenario, scenarioIn } from '../../src/tools/load/scenario.js'

let active = 0
const reached = new Set<number>()

Object.assign(globalThis, {
  planted: (number: number) => reached.add(number) && number === active,
})

/** Activates only this mistake for the next run. */
function plant(mistake: number): void {
  active = mistake
  reached.clear()
}

/** Returns the mistakes that were reached since then. */
const occasions = (): readonly number[] => [...reached]

export interface Trial {
  /** The scenario as it was typed. */
  readonly scenario: string
  readonly seed: number
  readonly mistake: number
}

/** A scenario outside the package: the module built from its file, and the name of the export. */
export interface Built {
  readonly module: string
  readonly member: string | undefined
}

export interface Outcome {
  /** Undefined if the run passed. */
  readonly caughtBy?: string | undefined
  readonly digest?: string
  readonly states?: readonly string[]
  /** The mistakes that were reached in a run without any mistake. */
  readonly occasions?: readonly number[]
}

/** Runs one seed, with one mistake or none. */
export default async function trial({ seed, mistake, ...where }: Trial & Partial<Built>): Promise<Outcome> {
  const scenario = await loaded(where)
  plant(mistake)
  try {
    const { verdict, violations, digest, reached: states } = await seedRunner(scenario)(seed)
    const caughtBy = verdict === 'pass' ? undefined : (violations[0]?.check ?? verdict)
    return { caughtBy, digest, states, occasions: occasions() }
  } catch (error) {
    return { caughtBy: String(error) }
  }
}

async function loaded({
  scenario,
  module,
  member,
}: Pick<Trial, 'scenario'> & Partial<Built>): Promise<Scenario> {
  if (module === undefined) return loadScenario({ name: scenario }, '--scenario')
  return scenarioIn((await import(module)) as Record<string, unknown>, scenario, member, '--scenario')
}
