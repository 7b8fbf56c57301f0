/** Draws the upgrades and membership changes of a `cluster`. Each command concerns one member, so that shrinking can remove it. */
import type { Fault, NemesisSite } from '../../../engine/faults/index.js'
import { InputError, invalidValue, formatValue } from '../../../engine/input/index.js'
import type { ClusterRole } from '../../../engine/kernel/member-state.js'
import type { DeploymentStrategy } from './rollout.js'

type Range = readonly [number, number]

const commandAt = (at: number, node: string, command: string, given: object): Fault => ({
  at: Math.round(at),
  fault: 'operate',
  node,
  command,
  given,
})

/** Returns all roles for the name `members`, the role of a member for its name, and none for a replicated program. */
export const rolesNamed = (name: string, { clusterRoles = [] }: NemesisSite): ClusterRole[] =>
  clusterRoles.filter(({ names }) => name === 'members' || names.includes(name))

interface UpgradeOptions {
  readonly strategy: DeploymentStrategy
  readonly back: boolean
  readonly grace?: number
}

/** Installs each version in turn. A rollback undoes the last upgrade, and may begin before that has reached all members. A second attempt may follow. */
export function drawUpgrades(
  roles: readonly ClusterRole[],
  { strategy, back, grace }: UpgradeOptions,
  { random, duration }: NemesisSite,
): Fault[] {
  if (roles.every(({ versions }) => versions === undefined))
    throw new InputError(
      'deployment',
      `the cluster has no versions; add cluster(…, { versions: ['old', 'new'] })`,
    )
  const options = { ...(strategy === 'recreate' && { strategy }), ...(grace !== undefined && { grace }) }
  return roles.flatMap(({ names, versions }) => {
    if (versions === undefined) return []
    const waves = versions
      .slice(1)
      .map((version) => ({ command: 'deploy', version, nodes: random.shuffle(names) }))
    if (back && random.chance(0.5)) {
      const { nodes } = waves.at(-1)!
      if (strategy !== 'recreate') nodes.length = random.int(1, nodes.length)
      waves.push({ command: 'roll-back', version: versions.at(-2)!, nodes: random.shuffle(nodes) })
      if (random.chance(0.5))
        waves.push({ command: 'deploy', version: versions.at(-1)!, nodes: random.shuffle(names) })
    }
    const period = (0.85 * duration) / waves.length
    return waves.flatMap(({ command, version, nodes }, wave) => {
      const shares = nodes.map(() => random.next()).sort((a, b) => a - b)
      return nodes.map((node, i) => {
        const share = { rolling: shares[i], recreate: shares[0], canary: shares[i] / 4 + (i > 0 ? 0.75 : 0) }[
          strategy
        ]
        return commandAt(0.05 * duration + period * (wave + share), node, command, { version, ...options })
      })
    })
  })
}

interface MembershipOptions {
  readonly between: Range
  readonly every: Range
  readonly replace: boolean
}

/** Lets one member join, leave or be replaced at a time. Nodes that have never been members join first. */
export function drawMembershipChanges(
  roles: readonly ClusterRole[],
  { between, every, replace }: MembershipOptions,
  { random, duration, quorum, servers }: NemesisSite,
): Fault[] {
  const { names, initial = names.length } =
    roles.findLast((role) => role.initial !== undefined) ?? roles.at(-1)!
  const [min, max] = between
  if (min < 1 || max > names.length)
    throw invalidValue(
      'scaling.between',
      `a range from 1 to ${names.length} members, which is the count of the cluster`,
      between,
    )
  if (quorum !== undefined && quorum < servers.length)
    throw new InputError(
      'scaling',
      'cannot be used with cluster.quorum, because the number of members changes',
    )
  const members = names.slice(0, initial)
  const spare = names.slice(initial)
  const faults: Fault[] = []
  for (let at = random.between(...every); at < duration; at += random.between(...every)) {
    const allowed = { join: members.length < max, leave: members.length > min, replace }
    const commands = Object.entries(allowed).flatMap(([command, isAllowed]) => (isAllowed ? command : []))
    if (commands.length === 0)
      throw new InputError(
        'scaling.between',
        `${formatValue(between)} allows no change; widen it, or set replace: true`,
      )
    const command = random.pick(commands)
    const node = command === 'join' ? spare.shift()! : random.pick(members)
    if (command === 'join') members.push(node)
    if (command === 'leave') spare.push(...members.splice(members.indexOf(node), 1))
    faults.push(commandAt(at, node, command, { between: [min, max] }))
  }
  return faults
}
