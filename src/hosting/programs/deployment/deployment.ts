import { InputError, invalidValue, rejectUnknownFields, unknownWord } from '../../../engine/input/index.js'
import type { Fault, Nemesis, NemesisSite } from '../../../engine/faults/index.js'
import { STRATEGIES, type DeploymentStrategy } from './rollout.js'
import type { ClusterRole } from '../../../engine/kernel/member-state.js'
import { drawMembershipChanges, drawUpgrades, rolesNamed } from './cluster-commands.js'

/** Options of `deployment`. @public */
export interface DeploymentOptions {
  /**
   * `rolling` replaces one instance after the other, `recreate` all at once, `canary` one first and the others 2 s later. If an instance is not ready within 5 s,
   * all return to the earlier version. Default: `rolling`.
   */
  readonly strategy?: DeploymentStrategy
  /**
   * The time between the removal of an instance from the load balancer and its SIGTERM, ms. If it is negative, requests still arrive for this time after
   * SIGTERM, as in Kubernetes, and fail if the instance refuses them. Default: 0.
   */
  readonly drain?: number
  /** The time between SIGTERM and SIGKILL, ms. Default: 10,000, and 1000 in a `cluster`. */
  readonly grace?: number
  /** Whether some seeds return to the first version later. Default: true. */
  readonly back?: boolean
}

const known: Record<keyof DeploymentOptions, true> = { strategy: true, drain: true, grace: true, back: true }

/**
 * Returns a deployment tool that installs the next version of a service at a random time, and in half of the seeds the earlier version again. Its commands stand
 * in the plan, and shrinking removes those that a failure does not need. Use it in the `faults` of a scenario.
 *
 * @param service - the name of a program with `versions`, or `members` for a `cluster`
 * @throws InputError for an unknown option or an invalid value
 *
 * @example
 * ```typescript
 * import { nemesis, scenario, seconds } from 'seedbed'
 * import { deployment, programs, visitors } from 'seedbed/node'
 *
 * export default scenario({
 *   name: 'new-shop',
 *   servers: programs({ shop: { versions: { v1: './shop-1.js', v2: './shop-2.js' }, replicas: 3, port: 3000 } }),
 *   clients: visitors(['http://shop:3000/']),
 *   faults: [nemesis({ only: ['latency'] }), deployment('shop', { strategy: 'canary' })],
 *   duration: seconds(20),
 *   checks: [],
 * })
 * ```
 * @public
 */
export function deployment(service: string, options: DeploymentOptions = {}): Nemesis {
  rejectUnknownFields('deployment', options, known)
  const { back = true, ...given } = options
  const { strategy = 'rolling' } = given
  if (!STRATEGIES.includes(strategy))
    throw unknownWord('deployment.strategy', strategy, STRATEGIES, 'a strategy')
  const { drain = 0, grace = 0 } = given
  if (!Number.isFinite(drain)) throw invalidValue('deployment.drain', 'a number of milliseconds', drain)
  if (!(grace >= 0 && grace < Infinity))
    throw invalidValue('deployment.grace', 'a non-negative number of milliseconds', grace)
  const ofCluster: ClusterSource = (roles, site) => {
    if (drain !== 0)
      throw new InputError('deployment.drain', 'a cluster has no load balancer; leave the option out')
    return drawUpgrades(roles, { ...given, strategy, back }, site)
  }
  return commands(service, 'deployment', ofCluster, ({ random, duration }) => {
    const at = duration * random.between(0.05, 0.6)
    const deploy = { at, command: 'deploy', given: { ...given, strategy } }
    const returns = back && random.chance(0.5)
    return returns
      ? [
          deploy,
          { at: random.between(at, 0.9 * duration), command: 'roll-back', given: { ...given, strategy } },
        ]
      : [deploy]
  })
}

/** Options of `scaling`. @public */
export interface ScalingOptions {
  /** The least and the most instances. */
  readonly between: readonly [least: number, most: number]
  /** The shortest and the longest time between two changes, ms. Default: 1000 to 5000; in a `cluster`, 5 % to 40 % of the duration. */
  readonly every?: readonly [least: number, most: number]
  /** Whether a member of a `cluster` may also leave, and join again with an empty disk. Default: false. */
  readonly replace?: boolean
}

/**
 * Returns an autoscaler that stops and starts instances of a service at random times. Use it in the `faults` of a scenario.
 *
 * @param service - the name of a program with `replicas`, or `members` for a `cluster`
 * @throws InputError for an unknown option or an invalid value
 *
 * @example
 * ```ts
 * import { scaling } from 'seedbed/node'
 * const faults = [scaling('shop', { between: [1, 4] })]
 * ```
 * @public
 */
export function scaling(service: string, options: ScalingOptions): Nemesis {
  rejectUnknownFields('scaling', options, { between: true, every: true, replace: true })
  const { between, every = [1000, 5000], replace = false } = options
  if (typeof replace !== 'boolean') throw invalidValue('scaling.replace', 'true or false', replace)
  for (const [field, range, least] of [
    ['between', between, 0],
    ['every', every, 1],
  ] as const)
    if (!Array.isArray(range) || !(range[0] >= least && range[1] >= range[0] && range[1] < Infinity))
      throw invalidValue(
        `scaling.${field}`,
        `a range [min, max], such as [${least === 0 ? '1, 4' : '1000, 5000'}]`,
        range,
      )
  const ofCluster: ClusterSource = (roles, site) =>
    drawMembershipChanges(
      roles,
      { between, replace, every: options.every ?? [0.05 * site.duration, 0.4 * site.duration] },
      site,
    )
  return commands(service, 'scaling', ofCluster, ({ random, duration }) => {
    if (replace) throw new InputError('scaling.replace', 'works only for the members of a cluster')
    const changes = []
    for (let at = random.between(...every); at < duration; at += random.between(...every))
      changes.push({ at, command: 'scale', given: { count: random.int(...between) } })
    return changes
  })
}

type ClusterSource = (roles: readonly ClusterRole[], site: NemesisSite) => Fault[]

/** Returns a source of commands for the members of a cluster, or for the node of a service. */
function commands(
  service: string,
  field: string,
  ofCluster: ClusterSource,
  draw: (
    site: NemesisSite,
  ) => readonly { readonly at: number; readonly command: string; readonly given: object }[],
): Nemesis {
  const source: Nemesis = (site) => {
    const roles = rolesNamed(service, site)
    if (roles.length > 0) return ofCluster(roles, site)
    if (!site.servers.includes(service))
      throw unknownWord(field, service, site.servers.concat(site.clusterRoles ? 'members' : []), 'a server')
    return draw(site).map(({ at, ...command }): Fault => ({
      at: Math.round(at),
      fault: 'operate',
      node: service,
      ...command,
    }))
  }
  return Object.assign(source, { mixes: true, choosesNodes: true })
}
