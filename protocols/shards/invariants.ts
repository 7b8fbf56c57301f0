import {
  type Check,
  type CheckResult,
  invariant,
  type MessageView,
  type Monitor,
  type NodeView,
  type RunView,
  sometimes,
  type Sometimes,
} from 'seedbed'
import { agreement, replicasAgree } from '../replicated-log/invariants.js'
import { PerNode } from '../replicated-log/progress.js'
import type { GroupId, ShardConfiguration } from './configuration.js'
import type { ConfigurationReply, ShardMessage } from './messages.js'
import type { GroupMember } from './group-member.js'
import type { ShardController } from './controller-server.js'
import type { ShardStore } from './shard-store.js'
import type { ShardClient } from './client.js'
import { checkList, guarantee } from '../common/kinds.js'

/**
 * Checks that each configuration is a valid successor of the previous one. When groups join or leave, the shards must be spread
 * evenly, and no more of them may move than necessary. Otherwise exactly one shard may have moved, by an operator's command. The
 * check reads the configurations that the controller sends.
 * @internal
 */
export const shardsBalanced: Check = {
  name: 'shards-balanced',
  kind: 'conformance',
  monitor() {
    const configurations = new Map<number, ShardConfiguration>()
    return {
      sent({ from, body }: MessageView<Partial<ShardMessage> | undefined>) {
        if (body?.type !== 'configuration') return undefined
        const { configuration } = body as { readonly configuration: ShardConfiguration }
        const { number } = configuration
        if (configurations.has(number)) return undefined
        configurations.set(number, configuration)
        const pairs = [
          [configurations.get(number - 1), configuration],
          [configuration, configurations.get(number + 1)],
        ] as const
        for (const [before, after] of pairs) {
          const wrong = before && after && difference(before, after)
          if (wrong) return `${from}: in configuration ${after.number} ${wrong}`
        }
        return undefined
      },
    }
  },
}

/** Returns why one configuration cannot follow the other; undefined if it can. */
function difference(before: ShardConfiguration, after: ShardConfiguration): string | undefined {
  const moved = after.owners.flatMap((owner, shard) => (owner === before.owners[shard] ? [] : [shard]))
  const stranger = after.owners.findIndex((owner) => !after.groups.includes(owner))
  if (stranger >= 0)
    return `shard ${stranger} belongs to ${after.owners[stranger]}, which is not one of the groups ${after.groups.join(', ')}`
  if (before.groups.join() === after.groups.join())
    return moved.length === 1
      ? undefined
      : `${moved.length} shards move, although no group has joined or left`
  const sizeOf = (group: GroupId): number => after.owners.filter((owner) => owner === group).length
  const sizes = after.groups.map(sizeOf)
  if (Math.max(...sizes) > Math.min(...sizes) + 1)
    return `the groups ${after.groups.join(', ')} have ${sizes.join(', ')} shards`
  const both = after.groups.find(
    (group) =>
      moved.some((shard) => before.owners[shard] === group) &&
      moved.some((shard) => after.owners[shard] === group),
  )
  return both && `${both} gives shards away and gets others`
}

/**
 * Applies a check of replicated logs to each group of a sharded store. The check must look at one server after the other. Each
 * group has its own monitor, which sees only the logs of this group.
 *
 * @example
 * ```ts
 * import { agreement } from 'seedbed/protocols/replicated-log'
 * import { ofEachGroup } from 'seedbed/protocols/shards'
 * ofEachGroup(agreement).name // => 'log-agreement'
 * ```
 * @public
 */
export function ofEachGroup(check: Check): Check {
  return {
    ...check,
    monitor: (run: RunView) => {
      if (check.monitor(run).changed === undefined)
        throw new TypeError(
          `ofEachGroup passes on only \`changed\`, which ${check.name} does not have: it could never fail`,
        )
      const monitors = new PerNode<Monitor>(() => check.monitor(run))
      return {
        changed: (node: NodeView<GroupMember>) => {
          const { id, role, up, incarnation, version, process } = node
          if (role !== 'server' || process === null) return undefined
          const readDisk: NodeView['readDisk'] = (file) => node.readDisk(file)
          const log = { id, role, up, incarnation, version, readDisk, process: process.log }
          return monitors.get(process.group).changed?.(log)
        },
      }
    },
  }
}

/** The part of a store that checks use. It is the same for all classes of stores. */
type StoreView = Pick<
  ShardStore,
  'group' | 'configuration' | 'serves' | 'served' | 'leaving' | 'awaited' | 'isSettled'
>

/** Returns the store of a running server. */
function storeOn(node: NodeView): StoreView | null {
  return machineOn<StoreView>(node, 'serves')
}

/** Returns the shard controller of a running server. */
function controllerOn(node: NodeView): Pick<ShardController, 'newest'> | null {
  return machineOn<ShardController>(node, 'newest')
}

function machineOn<M>({ role, process }: NodeView, property: keyof M): M | null {
  const machine = role === 'server' ? (process as GroupMember | null)?.machine : undefined
  return machine !== undefined && property in machine ? (machine as M) : null
}

/**
 * Checks that at most one group serves a shard in each configuration. A server that is behind may still consider a shard its own,
 * by an older configuration. This is harmless: the log of its group already has the newer one, which comes before any new
 * request.
 * @internal
 */
export const oneGroupAShard = guarantee(
  invariant('one-group-a-shard', () => {
    const serving = new Map<string, GroupId>()
    return (node): string | void => {
      const store = storeOn(node)
      if (store === null) return
      const { number, owners } = store.configuration
      for (const shard of owners.keys()) {
        if (!store.serves(shard)) continue
        const key = `${number} ${shard}`
        const other = serving.get(key) ?? store.group
        serving.set(key, store.group)
        if (other !== store.group)
          return `${other} and ${store.group} both serve shard ${shard} in configuration ${number}`
      }
    }
  }),
)

/** Options of `shardsArrive`. @internal */
export interface ShardsArriveOptions {
  /** The time limit, ms of virtual time from the end of the faults. */
  readonly within: number
}

/**
 * Checks that each shard is served according to the newest configuration once faults have ended. `recovers` alone does not show
 * this, because clients may never use the one shard that is lost or that two groups expect from each other.
 *
 * @example
 * ```ts
 * import { shardsArrive } from './invariants.js'
 * shardsArrive({ within: 5_000 }).fairPhase // => 5000
 * ```
 * @internal
 */
export function shardsArrive({ within }: ShardsArriveOptions): Check {
  return {
    name: 'shards-arrive',
    kind: 'guarantee',
    fairPhase: within,
    monitor: (run: RunView) => ({
      waits: () => run.now() < run.fairPhase!.from + within && missing(run) !== undefined,
      end: (): CheckResult => {
        if (run.fairPhase === undefined)
          return { verdict: 'undecided', reason: 'shards-arrive: the run had no recovery phase' }
        const message = missing(run)
        return message === undefined ? { verdict: 'pass' } : { verdict: 'fail', message }
      },
    }),
  }
}

/** Returns a message about the first shard that is not served according to the newest configuration. */
function missing(run: RunView): string | undefined {
  const newest = run.nodes
    .map(controllerOn)
    .filter((controller) => controller !== null)
    .map((controller) => controller.newest)
    .reduce((one, other) => (other.number > one.number ? other : one))
  const stores = run.nodes.map(storeOn).filter((store) => store !== null)
  const lost = newest.owners.findIndex(
    (_owner, shard) =>
      !stores.some((store) => store.configuration.number === newest.number && store.serves(shard)),
  )
  if (lost < 0) return undefined
  const owner = newest.owners[lost]
  const reached = Math.max(
    ...stores.filter(({ group }) => group === owner).map(({ configuration }) => configuration.number),
  )
  return `no group serves shard ${lost} at ${run.now()} ms: it belongs to ${owner} in configuration ${newest.number}, and ${owner} has reached configuration ${reached}`
}

/** The checks that hold after every event, with any protocol for the logs. @public */
export const shardInvariants: readonly Check[] = checkList([
  oneGroupAShard,
  shardsBalanced,
  ofEachGroup(agreement),
  ofEachGroup(replicasAgree),
])

/** Reached when the store of some server is in a certain state. */
const storeReaches = (name: string, watch: () => (store: StoreView) => boolean): Sometimes =>
  sometimes(name, () => {
    const reached = watch()
    return {
      changed(node) {
        const store = storeOn(node)
        return store !== null && reached(store)
      },
    }
  })

const cameBack = storeReaches('a shard that came back to a group that had given it away', () => {
  const given = new Set<string>()
  return (store) => {
    for (const shard of store.leaving) given.add(`${store.group} ${shard}`)
    return given.size > 0 && store.served.some((shard) => given.has(`${store.group} ${shard}`))
  }
})

const servesMeanwhile = storeReaches(
  'a group that serves one shard while another is on its way to it',
  () => (store) => store.awaited.length > 0 && store.served.length > 0,
)

const hasLeft = storeReaches('a group that has left, and has given all its shards away', () => {
  /** The last configuration in which each group served a shard. A restarted server goes through the earlier ones again. */
  const last = new Map<string, number>()
  return ({ group, configuration: { number, groups }, served, isSettled }) => {
    const before = last.get(group) ?? Infinity
    if (served.length > 0 && (before === Infinity || number > before)) last.set(group, number)
    return number > before && isSettled && !groups.includes(group)
  }
})

const askedTwoGroups = sometimes('an operation for which a client asked two groups', () => ({
  changed: ({ role, process }: NodeView<ShardClient>) =>
    role === 'client' && new Set(process?.asked).size > 1,
}))

const movedAlone = sometimes('a shard that an operator moved, with no group joining or leaving', () => {
  const groups = new Map<number, string>()
  return {
    sent({ body }: MessageView<Partial<ShardMessage> | undefined>) {
      if (body?.type !== 'configuration') return false
      const { configuration } = body as ConfigurationReply
      groups.set(configuration.number, configuration.groups.join())
      return groups.get(configuration.number - 1) === configuration.groups.join()
    },
  }
})

/** States that a campaign must reach. @internal */
export const shardSometimes: readonly Sometimes[] = [
  cameBack,
  servesMeanwhile,
  hasLeft,
  askedTwoGroups,
  movedAlone,
]
