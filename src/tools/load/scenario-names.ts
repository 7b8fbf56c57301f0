import { findSimilarWord, formatValue, InputError } from '../../engine/input/index.js'

/** Maps common names of protocols to their families. */
const ALIASES = new Map([
  ['2pc', 'two-phase-commit'],
  ['3pc', 'three-phase-commit'],
  ['breaker', 'circuit-breaker'],
  ['bft', 'byzantine'],
])

/** Returns the names of the ready scenarios of each protocol or system. */
export async function listScenariosByFamily(): Promise<Map<string, string[]>> {
  const { mutants, scenarios } = await import('seedbed/scenarios')
  const { familyNameOf } = await import('../../../scenarios/by-name.js')
  const names = scenarios.map(({ name }) => name)
  const families = new Set([...names.map(familyNameOf), ...mutants.map(({ family }) => family)])
  return new Map(
    Array.from(families, (family) => {
      const own = names.filter((name) => familyNameOf(name) === family)
      // A policy such as retry is tested in the scenarios of other families.
      const shared = mutants.filter((mutant) => mutant.family === family).map(({ scenario }) => scenario)
      return [family, own.length > 0 ? own : [...new Set(shared)]]
    }),
  )
}

/** Returns the error for an unknown scenario. It suggests a similar scenario, or the scenarios of the protocol with that name. */
export async function createUnknownScenarioError(field: string, name: string): Promise<InputError> {
  const families = await listScenariosByFamily()
  const scenarios = [...families.values()].flat()
  const similar = findSimilarWord(name, [...scenarios, ...families.keys(), ...ALIASES.keys()]) ?? ''
  const family = ALIASES.get(similar) ?? similar
  const hint = scenarios.includes(similar)
    ? `; did you mean "${similar}"?`
    : families.has(family)
      ? `. The scenarios of ${family} are: ${families.get(family)!.join(', ')}.`
      : '.'
  return new InputError(
    field,
    `${formatValue(name)} is not a scenario, nor the path of a file${hint} "seedbed list" shows all scenarios.`,
  )
}
