import { InputError } from '../../engine/input/index.js'
import { getClusterMetadata } from '../../engine/kernel/member-state.js'
import { drawPlan } from '../run/plan.js'
import type { ScenarioOptions } from '../scenario/index.js'

/** The number of plans that are searched for a command. The seeds of a short campaign may lack it by chance. */
const SAMPLED_PLANS = 50

/** @throws InputError if a cluster has `versions` or `initial`, but the scenario has no source of commands */
export function rejectUnusedClusterOptions(parts: ScenarioOptions): void {
  const { roles = [] } = getClusterMetadata(parts.servers.process) ?? {}
  const role = roles.find(({ names, versions, initial = names.length }) => versions || initial < names.length)
  // Stories and custom faults send their commands during a run, so unused options are gaps instead.
  if (role === undefined || parts.story !== undefined || parts.customFaults !== undefined) return
  for (let seed = 0; seed < SAMPLED_PLANS; seed++)
    if (drawPlan(parts, seed).faults.some(({ fault }) => fault === 'operate')) return
  const { names, versions, initial } = role
  throw versions === undefined
    ? new InputError(
        'cluster.initial',
        `leaves out ${names.slice(initial).join(', ')}, but no member ever joins. Add scaling('members', { between: [${initial}, ${names.length}] }) to the faults, or remove the option`,
      )
    : new InputError(
        'cluster.versions',
        `has no effect, so ${names.join(', ')} would only run "${versions[0]}". Add deployment('members') to the faults, or remove the option`,
      )
}
