import type { ScenarioInstance } from './scenario-instance.js'

/** Memoises `observe` by scenario, mutant (deliberately buggy variant) and parameters. The cache affects only speed. */
export function memoiseByScenario<T, S extends ScenarioInstance = ScenarioInstance>(
  observe: (subject: S) => Promise<T>,
): (subject: S) => Promise<T> {
  const known = new WeakMap<object, WeakMap<object, Map<string, T>>>()
  return async (subject) => {
    const { scenario, mutant = scenario, parameters } = subject
    const mutants = known.get(scenario) ?? new WeakMap<object, Map<string, T>>()
    const results = mutants.get(mutant) ?? new Map<string, T>()
    known.set(scenario, mutants.set(mutant, results))
    const key = JSON.stringify(parameters)
    if (!results.has(key)) results.set(key, await observe(subject))
    return results.get(key)!
  }
}
