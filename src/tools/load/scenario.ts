import { configure, type Parameters, type Scenario } from 'seedbed'
import { InputError } from '../../engine/input/index.js'
import { isScenario } from '../../runs/scenario/scenario.js'
import { isInputError } from '../files/bad-input.js'
import { errorText } from '../files/error-text.js'
import { exported, loadModule } from './module.js'
import { createUnknownScenarioError } from './scenario-names.js'
import type { Reference } from '../files/reference.js'

const wanted = {
  what: 'scenario',
  made: 'add `export default scenario({ … })`',
  is: isScenario,
}

/** The functions of services that make the scenarios to which failure files refer, by their entries. */
interface Makers {
  readonly races: { racesOf(scenario: Scenario): Scenario }
  readonly node: Record<'goTestScenario' | 'maelstromScenario', (path: string) => Scenario>
}

/** Loads an entry by its name, like the module of a user. */
const entry = <Name extends keyof Makers>(name: Name): Promise<Makers[Name]> =>
  import(['seedbed', name].join('/')) as Promise<Makers[Name]>

/**
 * Finds a scenario by its reference.
 *
 * @param field - the argument that contains the reference, for errors
 * @throws InputError
 */
export async function loadScenario({ isRaces, ...reference }: Reference, field: string): Promise<Scenario> {
  if (isRaces) {
    const scenario = await loadScenario(reference, field)
    return (await entry('races')).racesOf(scenario)
  }
  const { name, file, member, program, goPackage } = reference
  if (goPackage !== undefined) return (await entry('node')).goTestScenario(goPackage)
  if (program !== undefined) return (await entry('node')).maelstromScenario(program)
  if (file !== undefined) return scenarioIn(await loadModule(file, field), file, member, field)
  const { scenarioNamed } = await import('../../../scenarios/by-name.js')
  const found = await scenarioNamed(name!)
  if (found !== undefined) return found
  throw await createUnknownScenarioError(field, name!)
}

/** Returns the scenario with this name among a file's exports, or else the default or the only one. @throws InputError */
export function scenarioIn(
  exports: Record<string, unknown>,
  file: string,
  member: string | undefined,
  field: string,
): Scenario {
  return exported(wanted, exports, file, member, field)
}

/** Returns the parameters of a scenario, with the values of `--set` or another option converted to their types. */
export function settings(
  scenario: Scenario,
  given: Readonly<Record<string, string>>,
  option = '--set',
): Parameters {
  try {
    const parameters = configure(scenario, given)
    scenario.options(parameters)
    return parameters
  } catch (error) {
    // Without values, the mistake is in the scenario itself.
    const place = Object.keys(given).length === 0 ? '' : option
    if (isInputError(error)) throw new InputError(place, error.message)
    throw new InputError(
      place,
      `the scenario "${scenario.name}" cannot be built: ${errorText(error).replace(/^Error: /, '')}`,
    )
  }
}
