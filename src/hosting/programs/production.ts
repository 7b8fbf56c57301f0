import { onlyFaults, type FaultModel } from '../../engine/faults/index.js'

/**
 * The faults that programs meet in production: lost machines and processes, broken connections, failed lookups of names, corrected clocks and slow disks. Use it
 * as the `faultModel` of a scenario, whose nemesis then draws these faults. With a `nemesis()` without options, two seeds in five have an incident
 * instead: a long outage, a closed or silent connection, errors of HTTP, a repeated fault, or a replica that stays away.
 *
 * @example
 * ```typescript
 * import { nemesis, scenario, seconds } from 'seedbed'
 * import { inProduction, programs, visitors } from 'seedbed/node'
 *
 * export default scenario({
 *   name: 'shop',
 *   servers: programs({ shop: './shop.js', rates: './rates.js' }),
 *   clients: visitors(['http://shop:3000/'], { mustSucceed: true }),
 *   faults: nemesis(),
 *   faultModel: inProduction,
 *   duration: seconds(10),
 *   checks: [],
 * })
 * ```
 * @public
 */
export const inProduction: FaultModel = Object.defineProperty(
  onlyFaults(
    ...(['crash', 'exit', 'stop', 'pause', 'new-address'] as const),
    ...(['partition', 'loss', 'latency', 'reset-connections', 'refuse-connections', 'dns-failure'] as const),
    ...(['clock-jump', 'disk-slow'] as const),
  ),
  // A model that is derived from this one keeps its own faults, because it does not get this property.
  'hasIncidents',
  { value: true },
)
