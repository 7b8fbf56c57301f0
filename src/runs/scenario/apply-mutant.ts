import { isConformanceRule, selectConformanceRules } from './conformance.js'
import type { Mutant } from './mutant.js'
import type { ScenarioOptions } from './options.js'
import { applyReplacement } from './variant.js'

/**
 * Swaps a mutant's deliberately buggy server or client into a scenario. Implementation-specific checks (conformance rules) stay active, and
 * the one that should detect the bug (`caughtBy`) is enabled if it was off.
 *
 * @throws InputError if the mutant belongs to another protocol
 */
export function applyMutant(parts: ScenarioOptions, { server, client, caughtBy }: Mutant): ScenarioOptions {
  const mistaken = applyReplacement(parts, { server, client })
  if (!parts.skippedRules?.some(({ name }) => name === caughtBy)) return mistaken
  const conformance = [...parts.checks.filter(isConformanceRule).map(({ name }) => name), caughtBy]
  return selectConformanceRules({ ...mistaken, conformance }, 'caughtBy')
}
