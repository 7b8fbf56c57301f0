import { adapted, type ScenarioOptions } from 'seedbed'
import type { Part } from 'seedbed/lab'
import { InputError, unknownWord } from '../../../engine/input/index.js'
import { parseReference } from '../../files/reference.js'
import { ownEntries } from '../../load/module.js'
import { loadMutant } from '../../load/mutant.js'
import { loadScenario, settings } from '../../load/scenario.js'

/** The arguments from which each process loads the same scenario. */
export interface ScenarioArguments {
  readonly set?: Readonly<Record<string, string>>
  readonly mutant?: string
  readonly lab?: string
  readonly only?: string
}

/** @throws InputError */
export async function loadScenarioOptions(
  name: string,
  { set = {}, mutant, lab, only }: ScenarioArguments,
): Promise<ScenarioOptions> {
  if (lab !== undefined) return loadLabScenarioOptions(name, lab, only)
  const reference = parseReference(name, process.cwd())
  const scenario = await loadScenario(reference, 'scenario')
  const parts = scenario.options(settings(scenario, set))
  if (mutant === undefined) return parts
  const { server, client } = await loadMutant(mutant, reference, '--mutant')
  const { servers, clients } = parts
  return {
    ...parts,
    servers: { ...servers, process: adapted(servers.process, server) },
    ...(clients && { clients: { ...clients, process: adapted(clients.process, client) } }),
  }
}

/** Returns the scenario of a property that has clients. By default it is the last one, because later properties test more of a solution. */
async function loadLabScenarioOptions(
  given: string,
  name: string,
  only: string | undefined,
): Promise<ScenarioOptions> {
  const { propertiesOf } = await import('seedbed/lab')
  const { resolveLabFile, loadLab } = await import('../lab/labs.js')
  const { Solution } = await import('../lab/solution.js')
  const { findSolutionFile } = await import('../lab/submissions.js')
  const path = resolveLabFile(name)
  const lab = { ...(await loadLab(path)), path, entries: await ownEntries() }
  const { server } = new Solution(findSolutionFile(given, lab), lab, false)
  const partsOf = ({ test }: Part): ScenarioOptions[] =>
    typeof test === 'function'
      ? [test(server)].map((one) => one.options(one.parameters))
      : test.flatMap(partsOf)
  const usable = new Map(
    propertiesOf(lab).flatMap((property) =>
      partsOf(property).flatMap((parts) =>
        parts.clients && !parts.grader ? [[property.name, parts] as const] : [],
      ),
    ),
  )
  if (usable.size === 0)
    throw new InputError('--lab', `no property of ${lab.name} has clients, so it has no workload`)
  const found = only === undefined ? [...usable.values()].at(-1) : usable.get(only)
  if (found === undefined) throw unknownWord('--only', only!, [...usable.keys()], 'a property with clients')
  return found
}
