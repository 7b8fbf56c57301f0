import type { Check, Mutant, Scenario } from 'seedbed'
import { InputError, invalidValue, unknownWord } from '../../engine/input/index.js'
import { loadModule } from './module.js'
import { parseReference, type Reference } from '../files/reference.js'
import { loadScenario, scenarioIn, settings } from './scenario.js'

/**
 * Finds a mutant in the package or among the exports of the scenario's file.
 *
 * @throws InputError
 */
export async function loadMutant(name: string, reference: Reference, field: string): Promise<Mutant> {
  const own = await ownMutants(reference, field)
  const { mutantNamed } = await import('../../../scenarios/by-name.js')
  const found = own.find((mutant) => mutant.name === name) ?? (await mutantNamed(name, reference.name))
  if (found !== undefined) return found
  const { mutants } = await import('seedbed/scenarios')
  throw unknownWord(
    field,
    name,
    [...own, ...mutants].map((mutant) => mutant.name),
    'a mutant',
  )
}

async function ownMutants(reference: Reference, field: string): Promise<readonly Mutant[]> {
  return reference.file === undefined ? [] : mutantsIn(await loadModule(reference.file, field))
}

/** A mutant and the scenario that reveals it. */
export interface Target {
  readonly mutant: Mutant
  readonly reference: Reference
}

/**
 * Returns the mutants that a file exports, alone or in lists. Each has its own scenario, or else the scenario of the file.
 *
 * @param named - the path of a file, optionally with `#` and the name of the scenario for mutants without one. Default: all mutants of the
 * package
 * @throws InputError when there are no mutants, or one names an unknown scenario or check
 */
export async function loadMutants(named: string | undefined): Promise<readonly Target[]> {
  if (named === undefined) {
    const { mutants } = await import('seedbed/scenarios')
    return mutants.map((mutant) => ({ mutant, reference: { name: mutant.scenario } }))
  }
  const { file, member: given } = parseReference(named, process.cwd())
  if (file === undefined)
    throw invalidValue('file', 'a file path', named, 'For the mutants of a built-in protocol, use --family.')
  const module = await loadModule(file, 'file')
  const own = mutantsIn(module)
  if (own.length === 0)
    throw new InputError(
      'file',
      `${file} exports no mutant: a mutant is an object with name, caughtBy (the name of a check), and server or client`,
    )
  return own.map((mutant) => {
    // Mutants of users need not have the fields that are only listed.
    const { scenario: wanted, family } = mutant as Partial<Mutant>
    const member = wanted ?? given
    const scenario = scenarioIn(
      module,
      file,
      member,
      wanted === undefined ? 'file' : `${mutant.name}.scenario`,
    )
    checkCatcher(mutant, scenario)
    const { name } = scenario
    const reference = { file, ...(member !== undefined && { member }) }
    return { mutant: { ...mutant, family: family ?? name, scenario: name }, reference }
  })
}

/** The checks that every scenario has. */
const everywhere = ['no-uncaught-errors', 'handlers-return', 'determinism']

/** Returns the checks that can catch a mutant. A mutant that names a skipped conformance rule turns it on. */
function checksOf(scenario: Scenario): readonly Check[] {
  const { checks, skippedRules = [] } = scenario.options(settings(scenario, {}))
  return [...checks, ...skippedRules]
}

/** Returns the kind of the check that must catch a mutant. */
export async function kindOfCatcher({ mutant, reference }: Target): Promise<NonNullable<Check['kind']>> {
  const checks = checksOf(await loadScenario(reference, 'scenario'))
  return checks.find(({ name }) => name === mutant.caughtBy)?.kind ?? 'guarantee'
}

/** Checks that `caughtBy` is a check of the scenario. With a misspelt name, no seed could catch the mutant. */
function checkCatcher({ name, caughtBy }: Mutant, scenario: Scenario): void {
  const names = [...checksOf(scenario).map((check) => check.name), ...everywhere]
  if (!names.includes(caughtBy))
    throw unknownWord(`${name}.caughtBy`, caughtBy, names, `a check of the scenario "${scenario.name}"`)
}

/** Returns the mutants among the exports of a module. */
function mutantsIn(exports: Record<string, unknown>): readonly Mutant[] {
  return [...new Set(Object.values(exports).flat())].filter(isMutant)
}

function isMutant(value: unknown): value is Mutant {
  const { name, caughtBy, server, client } = (value ?? {}) as Partial<Mutant>
  return (
    typeof name === 'string' && typeof caughtBy === 'string' && (server !== undefined || client !== undefined)
  )
}
