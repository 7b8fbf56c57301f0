/** Lets the members of a cluster share their globals as long as no run of the scenario has changed one. That halves the cost of a run. */
import { getClusterMetadata, type GlobalsUse } from '../../engine/kernel/member-state.js'
import type { Scenario } from '../scenario/index.js'
import { getOriginalScenario } from './run-record.js'
import type { ScenarioInstance } from './scenario-instance.js'
import type { SimulationOptions } from './simulation-options.js'

const WRITERS = ['modules', 'starts'] as const

/** For each scenario, whether its modules and its start functions have ever changed a global or a built-in object. */
const changes = new WeakMap<Scenario, { modules?: boolean; starts?: boolean }>()

/** Returns what a run may share; undefined if it has no cluster. A run that is traced or prints output shares nothing. */
export function chooseGlobalsUse(
  { scenario, parts }: ScenarioInstance,
  { quiet, trace, onStep }: SimulationOptions,
): GlobalsUse | undefined {
  if (getClusterMetadata(parts.servers.process) === undefined) return undefined
  const known = quiet === true && !trace && !onStep ? changes.get(getOriginalScenario(scenario)) : undefined
  return {
    modules: { skipsIsolation: known?.modules === false },
    starts: { skipsIsolation: known?.starts === false },
  }
}

/** Remembers what a run has changed, and returns whether its members shared that. */
export function hasChangedSharedGlobals({ scenario }: ScenarioInstance, use: GlobalsUse): boolean {
  const known = changes.get(getOriginalScenario(scenario)) ?? {}
  changes.set(getOriginalScenario(scenario), known)
  for (const writer of WRITERS) known[writer] ||= use[writer].hasChanges ?? known[writer]
  return WRITERS.some((writer) => use[writer].skipsIsolation && use[writer].hasChanges)
}
