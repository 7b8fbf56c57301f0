import { relative } from 'node:path'
import type { Scenario } from 'seedbed'
import { type Failure, replay } from 'seedbed/search'
import { InputError } from '../../../engine/input/index.js'
import { isInputError } from '../../files/bad-input.js'
import type { Reference } from '../../files/reference.js'
import { loadScenario } from '../../load/scenario.js'
import { loadTests } from '../../load/tests.js'

/**
 * Loads the scenario of a failure. If several tests have the name of its test, their runs decide.
 *
 * @throws InputError if they cannot
 */
export async function scenarioOf(failure: Failure, reference: Reference): Promise<Scenario> {
  const named = reference.test === undefined ? [] : await loadTests(reference, 'scenario')
  const tests = named.filter(({ mutant }) => mutant?.name === failure.mutant)
  if (new Set(named.map(({ scenario }) => scenario)).size < 2) return loadScenario(reference, 'scenario')
  const byDigest = new Map<string, Scenario>()
  for (const { scenario, mutant } of tests) {
    const again = await replay(failure, scenario, mutant).catch((error: unknown) => {
      if (!isInputError(error)) throw error
    })
    if (again?.sameDigest) return scenario
    if (again !== undefined) byDigest.set(again.result.digest, scenario)
  }
  if (byDigest.size < 2) return [...byDigest.values()].at(0) ?? named[0].scenario
  throw new InputError(
    'test',
    `${named.length} tests of ${relative('', reference.file!)} have the name "${reference.test}", and none repeats this failure. Give each its own name, and write it into the field "test"`,
  )
}
