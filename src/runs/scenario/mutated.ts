import { isRule, withChosenRules } from './conformance.js'
import type { Mutant } from './mutant.js'
import type { ScenarioOptions } from './options.js'
import { replaced } from './variant.js'

/**
 * Applies a mutant to a scenario's options. The scenario's conformance rules stay active, and the rule in `caughtBy` is enabled.
 *
 * @throws InputError if the mutant belongs to another protocol
 */
export function mutated(parts: ScenarioOptions, { server, client, caughtBy }: Mutant): ScenarioOptions {
  const mistaken = replaced(parts, { server, client })
  if (!parts.skippedRules?.some(({ name }) => name === caughtBy)) return mistaken
  const conformance = [...parts.checks.filter(isRule).map(({ name }) => name), caughtBy]
  return withChosenRules({ ...mistaken, conformance }, 'caughtBy')
}
