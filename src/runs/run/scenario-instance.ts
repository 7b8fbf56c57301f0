import { InputError } from '../../engine/input/index.js'
import {
  configure,
  type Mutant,
  applyMutant,
  type Parameters,
  type Scenario,
  type ScenarioOptions,
} from '../scenario/index.js'

/** The system under test: a scenario with its parameters, its resolved options (`parts`), and an optional mutant. */
export interface ScenarioInstance {
  readonly scenario: Scenario
  readonly parameters: Parameters
  readonly mutant?: Mutant
  readonly parts: ScenarioOptions
}

/** Applies parameters and a mutant to a scenario. @throws InputError for an invalid parameter, or a mutant of another protocol */
export function instantiateScenario(
  scenario: Scenario,
  options: { readonly parameters?: Parameters; readonly mutant?: Mutant },
): ScenarioInstance {
  const { mutant } = options
  const parameters = configure(scenario, options.parameters ?? {})
  const parts = scenario.options(parameters)
  if (mutant === undefined) return { scenario, parameters, parts }
  return { scenario, parameters, mutant, parts: withMutant(parts, mutant, scenario.name) }
}

function withMutant(parts: ScenarioOptions, mutant: Mutant, scenario: string): ScenarioOptions {
  try {
    return applyMutant(parts, mutant)
  } catch (error) {
    if (!(error instanceof InputError)) throw error
    throw new InputError(`mutant "${mutant.name}" in "${scenario}"`, error.message)
  }
}
