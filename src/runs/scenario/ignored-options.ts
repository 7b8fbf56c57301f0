import { invalidValue } from '../../engine/input/index.js'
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
