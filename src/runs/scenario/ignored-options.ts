import { appendWarningCode } from '../../engine/input/index.js'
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
  return [...new Set([...ofNemeses, ...listQuorumWarnings(parts)])]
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
