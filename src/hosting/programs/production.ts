import { onlyFaults, type FaultModel } from '../../engine/faults/index.js'
import type { IncidentName } from '../../engine/faults/fault-model.js'
import { invalidValue, rejectUnknownFields } from '../../engine/input/index.js'
import { leakChecks } from '../runs/leaks.js'

/**
 * The faults that programs meet in production: lost machines and processes, broken connections, failed lookups of names, corrected clocks and slow disks. Use it
 * as the `faultModel` of a scenario, whose nemesis then draws these faults. With a `nemesis()` without options, two seeds in five have an incident
 * instead: a long outage, a closed or silent connection, errors of HTTP, a repeated fault, or a replica that stays away. Further kinds apply only
 * if `inProductionWith` names them, so that an upgrade adds none.
 *
 * @example
 * ```typescript
 * import { nemesis, scenario, seconds } from 'seedbed'
 * import { inProduction, programs, visitors } from 'seedbed/node'
 *
 * export default scenario({
 *   name: 'shop',
 *   servers: programs({ shop: './shop.js', rates: './rates.js' }),
 *   clients: visitors(['http://shop:3000/']),
 *   faults: nemesis(),
 *   faultModel: inProduction,
 *   duration: seconds(10),
 *   checks: [],
 * })
 * ```
 * @public
 */
export const inProduction: FaultModel = inProductionWith({})

/**
 * Returns `inProduction` with further kinds of incidents: `crowds` that are larger than a pool of connections, `quietTimes` within outages, and slow
 * `reconnects` of a pool while a crowd waits, which need `crowds`. A campaign offers each kind that is neither true nor false.
 *
 * @throws InputError for an unknown kind, or another value
 * @public
 */
export function inProductionWith(incidents: {
  readonly crowds?: boolean
  readonly quietTimes?: boolean
  readonly reconnects?: boolean
}): FaultModel {
  const known: Record<IncidentName, true> = { crowds: true, quietTimes: true, reconnects: true }
  rejectUnknownFields('inProductionWith', incidents, known)
  for (const [name, value] of Object.entries(incidents))
    if (value !== undefined && typeof value !== 'boolean')
      throw invalidValue(`inProductionWith.${name}`, 'true or false', value)
  return Object.defineProperties(
    onlyFaults(
      ...(['crash', 'exit', 'stop', 'pause', 'new-address'] as const),
      ...([
        'partition',
        'loss',
        'latency',
        'reset-connections',
        'refuse-connections',
        'dns-failure',
      ] as const),
      ...(['clock-jump', 'disk-slow'] as const),
    ),
    // A model that is derived from this one keeps its own faults, because it does not get these properties.
    {
      hasIncidents: { value: true },
      namedIncidents: { value: { ...incidents } },
      defaultChecks: { value: leakChecks },
    },
  )
}
