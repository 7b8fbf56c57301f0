import type { NodeId, ProcessFactory } from 'seedbed'
import { raft } from 'seedbed/protocols/raft'
import { checkWholeNumber } from '../replicated-log/replicated-log.js'
import type { StateMachine } from 'seedbed/protocols/state-machines'
import { finiteInteger, positiveTime } from '../common/number-limits.js'
import { LOG_SERVER_RULES } from '../common/consensus-rules.js'
import * as rule from '../common/option-rules.js'

/** The name of a replica group, such as `g1`. @internal */
export type GroupId = string

/**
 * Assigns the shards to groups. A later configuration has a higher number, and a number always identifies the same configuration.
 * @internal
 */
export interface ShardConfiguration {
  readonly number: number
  /** The groups that have joined. */
  readonly groups: readonly GroupId[]
  /** The group of each shard. */
  readonly owners: readonly GroupId[]
}

/**
 * Returns the first configuration, with the groups from `g1` to the number that have joined. All servers and clients know it from
 * the start.
 */
export function firstConfiguration({
  shards,
  joined,
}: Record<'shards' | 'joined', number>): ShardConfiguration {
  const groups = Array.from({ length: joined }, (_, i) => `g${i + 1}`)
  const nobodys = Array.from({ length: shards }, () => '')
  return { number: 1, groups, owners: balanced(nobodys, groups) }
}

/**
 * Returns the shard of a key. Names that differ only in their last character are in different shards, so that even a few keys
 * spread well.
 * @internal
 */
export function shardOf(key: string, shards: number): number {
  let sum = 0
  for (let i = 0; i < key.length; i++) sum += key.charCodeAt(i)
  return sum % shards
}

/**
 * Spreads the shards over the groups so that their numbers differ by at most one. It moves as few shards as possible: first those
 * without a group, then one at a time from the largest group to the smallest.
 *
 * @example
 * ```ts
 * import { balanced } from 'seedbed/protocols/shards'
 * balanced(['g1', 'g1', 'g1', 'g1'], ['g1', 'g2']) // => ['g2', 'g2', 'g1', 'g1']
 * ```
 * @public
 */
export function balanced(owners: readonly GroupId[], groups: readonly GroupId[]): readonly GroupId[] {
  const next = owners.map((group) => (groups.includes(group) ? group : ''))
  const sizeOf = (group: GroupId): number => next.filter((owner) => owner === group).length
  const smallest = (): GroupId => groups.reduce((one, other) => (sizeOf(other) < sizeOf(one) ? other : one))
  const largest = (): GroupId => groups.reduce((one, other) => (sizeOf(other) > sizeOf(one) ? other : one))
  while (next.includes('')) next[next.indexOf('')] = smallest()
  while (sizeOf(largest()) > sizeOf(smallest()) + 1) next[next.indexOf(largest())] = smallest()
  return next
}

/** The numbers that servers and clients must agree on. @internal */
export interface ShardLayout {
  /** The number of shards. Default: 5. */
  readonly shards: number
  /** The number of servers in a group. The first group is the controller, the others are `g1`, `g2` and so on. Default: 3. */
  readonly replicas: number
  /** The number of groups that have joined at the start. Default: 2. */
  readonly joined: number
}

export const LAYOUT_RULES: rule.OptionRules<ShardLayout> = {
  shards: finiteInteger(1),
  replicas: finiteInteger(1),
  joined: finiteInteger(1),
}

/** Options of `shards`. Times in ms. @public */
export interface ShardsOptions extends Partial<ShardLayout> {
  /** Makes the state machine of a shard. Its commands have a field `key`. */
  readonly stateMachine: () => StateMachine
  /** Makes the replicated log of a group. Default: Raft with snapshots. */
  readonly log?: (stateMachine: () => StateMachine) => ProcessFactory
  /**
   * The time between two attempts of a group to get the next configuration, or to give away shards that must leave. Default: 40.
   */
  readonly pace?: number
}

export const SHARDS_RULES: rule.OptionRules<ShardsOptions> = {
  ...LAYOUT_RULES,
  stateMachine: LOG_SERVER_RULES.stateMachine,
  log: rule.func,
  pace: positiveTime,
}

/** Options with every default filled in. @internal */
export type ShardsSettings = Required<ShardsOptions>

/** Fills in the defaults. @throws RangeError when a number makes no sense. */
export function shardLayout({ shards = 5, replicas = 3, joined = 2 }: Partial<ShardLayout>): ShardLayout {
  const layout = { shards, replicas, joined }
  for (const name of ['shards', 'replicas', 'joined'] as const) checkWholeNumber(name, layout[name], 1)
  return layout
}

/** Fills in the defaults. */
export function shardsSettings(options: ShardsOptions): ShardsSettings {
  return {
    // Without a first entry of its own, a new leader of the controller would not know the last decisions until the next command
    // of an operator.
    log: (stateMachine) =>
      raft({
        stateMachine,
        electionTimeout: [100, 200],
        heartbeat: 40,
        noOpOnElection: true,
        snapshotThreshold: 30,
      }),
    pace: 40,
    ...options,
    ...shardLayout(options),
  }
}

/** The name of the group that assigns the shards. @internal */
export const CONTROLLER: GroupId = 'controller'

/**
 * Returns the members of each group. The first servers are the controller, and the others form groups of the same size.
 *
 * @throws RangeError when the servers cannot be divided into groups of this size
 *
 * @example
 * ```ts
 * import { replicaGroups } from './configuration.js'
 * replicaGroups(['n1', 'n2', 'n3', 'n4'], 2) // => { controller: ['n1', 'n2'], g1: ['n3', 'n4'] }
 * ```
 * @internal
 */
export function replicaGroups(
  servers: readonly NodeId[],
  replicas: number,
): Readonly<Record<GroupId, readonly NodeId[]>> {
  if (servers.length % replicas !== 0)
    throw new RangeError(`${servers.length} servers cannot be divided into groups of ${replicas}`)
  const groups: Record<GroupId, readonly NodeId[]> = {}
  for (let n = 0; (n + 1) * replicas <= servers.length; n++)
    groups[n === 0 ? CONTROLLER : `g${n}`] = servers.slice(n * replicas, (n + 1) * replicas)
  return groups
}
