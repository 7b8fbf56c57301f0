import type { Mutant, Parameters, Plan, Scenario } from 'seedbed'
import { type Strategy, strategyNamed } from 'seedbed/search'
import type { Reference } from '../files/reference.js'
import { loadMutant } from './mutant.js'
import { loadScenario } from './scenario.js'

/** The subject of a run, as plain data for another thread, which loads the code itself. */
export interface Subject {
  readonly reference: Reference
  readonly parameters: Parameters
  /** The name of a mutant. */
  readonly mutant?: string
  /** The name of a strategy. */
  readonly strategy: string
  /** The plans that a journal of another version has stored, by seed. They replace those of the strategy. */
  readonly plans?: Readonly<Record<number, Plan>>
}

interface Code {
  readonly scenario: Scenario
  readonly mutant?: Mutant
}

/** The loaded code. Each thread loads it once. */
const cache = new Map<string, Promise<Code>>()

/** Loads the code of a subject. */
export async function loaded(
  subject: Subject,
): Promise<Code & { readonly parameters: Parameters; readonly strategy: Strategy | string }> {
  const key = JSON.stringify([subject.reference, subject.mutant])
  let found = cache.get(key)
  if (found === undefined) cache.set(key, (found = load(subject)))
  return { ...(await found), parameters: subject.parameters, strategy: getStrategy(subject) }
}

export function getStrategy({ strategy: name, plans }: Subject): Strategy | string {
  if (plans === undefined) return name
  const strategy = strategyNamed(name)
  return { ...strategy, resumes: { plans, strategy } }
}

async function load({ reference, mutant }: Subject): Promise<Code> {
  const scenario = await loadScenario(reference, 'scenario')
  return mutant === undefined
    ? { scenario }
    : { scenario, mutant: await loadMutant(mutant, reference, '--mutant') }
}
