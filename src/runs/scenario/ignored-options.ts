import { appendWarningCode } from '../../engine/input/index.js'
import { listFaultSources } from '../../engine/faults/combine.js'
import { listNemesisWarnings } from '../../engine/faults/ignored-options.js'
import { defaultFaultModel } from '../../engine/faults/index.js'
import { getNamesForFaults } from './node-ids.js'
import type { ScenarioOptions } from './options.js'

/** Returns a warning for each scenario option that cannot take effect as written. */
export function listOptionWarnings(parts: ScenarioOptions): string[] {
  const { faults, faultModel: model = defaultFaultModel } = parts
  const nemeses = typeof faults === 'function' ? (faults.builtIn ?? []) : []
  const site = { ...getNamesForFaults(parts), model }
  const ofNemeses = nemeses.flatMap((options) => listNemesisWarnings(options, site))
  return [...new Set([...ofNemeses, ...listQuorumWarnings(parts), ...listStoryWarnings(parts)])]
}

/**
 * Warns about hand-written faults that a story (scripted test) ignores. It keeps only the `setting` entries, which pin configuration
 * values.
 */
function listStoryWarnings({ story }: ScenarioOptions): string[] {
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

/** Warns if the quorum exceeds the number of servers. This is not an error, because a parameter or shrinking may reduce that number. */
function listQuorumWarnings({ servers: { quorum = 0, count } }: ScenarioOptions): string[] {
  if (quorum <= count) return []
  return [
    appendWarningCode(
      'quorum-too-large',
      `servers.quorum: ${quorum} exceeds the number of servers, so it counts as ${count}. Use an integer from 1 to ${count}`,
    ),
  ]
}
