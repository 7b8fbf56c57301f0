import { InputError } from '../../engine/input/index.js'
import type { LegacySwitch } from '../../engine/kernel/legacy.js'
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
  /** The options that an extra run replaces, such as its checks. A new instance for a rerun keeps them. */
  readonly overrides?: Partial<ScenarioOptions>
  /** The former behaviour of a stored strategy. The runs with which it measures the scenario need that too. */
  readonly legacy?: readonly LegacySwitch[]
}

export const withOverrides = (
  subject: ScenarioInstance,
  overrides: Partial<ScenarioOptions> = {},
): ScenarioInstance => ({
  ...subject,
  parts: { ...subject.parts, ...overrides },
  overrides,
})

/** Returns a new instance, so that a rerun shares no state with the first run. */
export const renewInstance = (subject: ScenarioInstance): ScenarioInstance =>
  withOverrides(instantiateScenario(subject.scenario, subject), subject.overrides)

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
