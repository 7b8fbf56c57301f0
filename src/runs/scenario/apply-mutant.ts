import { isConformanceRule, selectConformanceRules } from './conformance.js'
import type { Mutant } from './mutant.js'
import type { ScenarioOptions } from './options.js'
import { applyReplacement } from './variant.js'

/**
 * Applies a mutant to a scenario's options. The scenario's conformance rules stay active, and the rule in `caughtBy` is enabled.
 *
 * @throws InputError if the mutant belongs to another protocol
 */
export function applyMutant(parts: ScenarioOptions, { server, client, caughtBy }: Mutant): ScenarioOptions {
  const mistaken = applyReplacement(parts, { server, client })
  if (!parts.skippedRules?.some(({ name }) => name === caughtBy)) return mistaken
  const conformance = [...parts.checks.filter(isConformanceRule).map(({ name }) => name), caughtBy]
  return selectConformanceRules({ ...mistaken, conformance }, 'caughtBy')
}
