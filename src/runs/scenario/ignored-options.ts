import { appendWarningCode, invalidValue } from '../../engine/input/index.js'
import { listFaultSources } from '../../engine/faults/combine.js'
import { rejectIneffectiveNemesis } from '../../engine/faults/ignored-options.js'
import { defaultFaultModel } from '../../engine/faults/index.js'
import { getNamesForFaults } from './node-ids.js'
import type { ScenarioOptions } from './options.js'

/**
 * Rejects the options of a test that cannot take effect as written. A single run accepts them, because shrinking may remove servers.
 *
 * @throws InputError
 */
export function rejectIneffectiveOptions(parts: ScenarioOptions): void {
  const { faults, faultModel: model = defaultFaultModel, servers } = parts
  const site = { ...getNamesForFaults(parts), model }
  for (const options of typeof faults === 'function' ? (faults.builtIn ?? []) : [])
    rejectIneffectiveNemesis(options, site)
  if ((servers.quorum ?? 0) > servers.count)
    throw invalidValue(
      'servers.quorum',
      `an integer from 1 to ${servers.count}, the number of servers`,
      servers.quorum,
    )
}

/**
 * Warns about hand-written faults that a story (scripted test) ignores. It keeps only the `setting` entries, which pin configuration
 * values.
 */
export function listStoryWarnings({ story }: ScenarioOptions): string[] {
  if (story?.handsOver !== false) return []
  const kinds = listFaultSources(story.replaced?.faults).flatMap((one) =>
    'fault' in one && one.fault !== 'setting' ? `"${one.fault}"` : [],
  )
  if (kinds.length === 0) return []
  return [
    appendWarningCode(
      'story-ignores-faults',
      `faults: the story runs without the scenario's hand-written ${[...new Set(kinds)].join(', ')}. Begin such a fault with sim.inject, let it follow with handOver, or remove it with variant`,
    ),
  ]
}
