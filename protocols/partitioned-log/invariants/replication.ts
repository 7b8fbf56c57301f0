import {
  type Check,
  type CheckResult,
  invariant,
  type MessageView,
  type NodeView,
  type Operation,
  type RunView,
} from 'seedbed'
import { checkWholeNumber } from '../../replicated-log/replicated-log.js'
import type { Broker } from '../broker.js'
import type { ClusterView, LogAnswer, LogEntry, LogRequest, PartitionState } from '../messages.js'
import { type Controller, OUTPUT } from '../controller.js'
import type { PartitionReplica } from '../partition-replica.js'
import { reportedLast } from 'seedbed/protocols/view'
import { settles } from 'seedbed/protocols/journal'
import type { ConfigurationRecord } from 'seedbed/protocols/primary-backup'
import { PASS } from 'seedbed/check'
import { conformance, guarantee } from '../../common/kinds.js'
import { pairCalls } from '../../common/replies.js'

interface Leads {
  readonly partition: string
  readonly epoch: number
}

/** Checks that each epoch of a partition has only one leader. Therefore an epoch and an offset identify one entry. @internal */
export const oneLeaderAnEpoch: Check = {
  name: 'one-leader-an-epoch',
  kind: 'guarantee',
  monitor: () => {
    const leaders = new Map<string, string>()
    return {
      kinds: ['leads'],
      noted({ id }, _kind, { partition, epoch }: Leads) {
        const other = leaders.get(`${partition} ${epoch}`) ?? id
        leaders.set(`${partition} ${epoch}`, other)
        return other === id ? undefined : `${other} and ${id} both led ${partition} in epoch ${epoch}`
      },
    }
  },
}

/**
 * The last entry that a leader of a partition has committed. It also identifies all earlier entries, because an epoch writes each
 * offset only once.
 */
interface Committed {
  readonly offset: number
  readonly epoch: number
  readonly by: string
}

/**
 * Checks that all replicas in sync have every entry that a leader has committed, because each of them may be the next leader.
 * hachikuji/kafka-specification defines this as StrongIsr, but only for leaders that still exist.
 * @internal
 */
export const inSyncHoldsCommitted = guarantee(
  invariant('in-sync-holds-committed', ({ nodes }: RunView) => {
    const [controller, ...servers] = nodes.filter(({ role }) => role === 'server')
    const committed = new Map<string, Committed>()
    let partitions: ClusterView['partitions'] = {}
    return (): string | void => {
      // The controller's disk counts, also while the controller is down. It is empty before the first change.
      const [record] = controller.readDisk<ConfigurationRecord<ClusterView>>('view')
      partitions = (record ?? (controller.process as Controller | null))?.view.partitions ?? partitions
      for (const [name, { inSync }] of Object.entries(partitions)) {
        const replicas = servers.flatMap(
          ({ process }) => (process as Broker | null)?.partitions?.get(name) ?? [],
        )
        for (const { leads, highWatermark, log, broker: by } of replicas) {
          const offset = highWatermark - 1
          if (leads && offset > (committed.get(name)?.offset ?? -1))
            committed.set(name, { offset, epoch: log.entries[offset].epoch, by })
        }
        const last = committed.get(name)
        const lacking =
          last &&
          replicas.find(
            ({ broker, log }) => inSync.includes(broker) && log.entries[last.offset]?.epoch !== last.epoch,
          )
        if (lacking !== undefined)
          return `${lacking.broker} is in sync without offset ${last!.offset} of ${name}, which ${last!.by} has committed`
      }
    }
  }),
)

/** A message that a leader has acknowledged. `by` is the epoch of that leader. */
interface Acknowledged extends LogEntry {
  readonly partition: string
  readonly offset: number
  readonly by: number
}

interface Leader {
  readonly partition: string
  readonly epoch: number
  readonly id: string
}

/**
 * Checks that each later leader has all acknowledged messages.
 *
 * @param except - the number of messages that may be lost in a run
 * @throws RangeError when `except` is not a whole number
 *
 * @example
 * ```ts
 * import { acknowledgedMessagesSurvive } from 'seedbed/protocols/partitioned-log'
 * acknowledgedMessagesSurvive({ except: 10 }).name // => 'acknowledged-messages-survive'
 * ```
 * @public
 */
export function acknowledgedMessagesSurvive({ except = 0 }: { readonly except?: number } = {}): Check {
  checkWholeNumber('except', except, 0)
  return {
    name: 'acknowledged-messages-survive',
    kind: 'guarantee',
    monitor: (run) => {
      const lost = new LostMessages(run)
      return {
        kinds: lost.kinds,
        noted(node, kind, data: unknown) {
          const found = lost.noted(node, kind, data)
          if (found === undefined || lost.count <= except) return undefined
          const { id, partition, epoch, message } = found
          const more = lost.count === 1 ? '' : `, and ${lost.count - 1} more were lost before`
          return `${id} leads ${partition} in epoch ${epoch} without ${JSON.stringify(message.value)}, acknowledged at offset ${message.offset} in epoch ${message.by}${more}`
        },
      }
    },
  }
}

/** A lost message, and the leader that does not have it. */
type Loss = Leader & { readonly message: Acknowledged }

/** Compares the acknowledged messages with the logs of later leaders. */
export class LostMessages {
  readonly kinds = ['acknowledged', 'leads']
  private readonly acknowledged: Acknowledged[] = []
  private readonly lost = new Set<Acknowledged>()
  /** The newest leader of each partition. */
  private readonly leaders = new Map<string, Leader>()

  constructor(private readonly run: RunView) {}

  get count(): number {
    return this.lost.size
  }

  /** Returns a message that is lost according to this note. */
  noted({ id }: NodeView, kind: string, data: unknown): Loss | undefined {
    return kind === 'leads' ? this.begins({ ...(data as Leader), id }) : this.answers(data as Acknowledged)
  }

  private answers(message: Acknowledged): Loss | undefined {
    this.acknowledged.push(message)
    const leader = this.leaders.get(message.partition)
    return leader && this.lackedBy(leader, [message])
  }

  private begins(leader: Leader): Loss | undefined {
    const { partition, epoch } = leader
    if ((this.leaders.get(partition)?.epoch ?? 0) > epoch) return undefined
    this.leaders.set(partition, leader)
    return this.lackedBy(leader, this.acknowledged)
  }

  private lackedBy(leader: Leader, messages: readonly Acknowledged[]): Loss | undefined {
    const { partition, epoch, id } = leader
    const broker = this.run.nodes.find((node) => node.id === id)?.process as Broker | null
    const log = broker?.partitions.get(partition)?.log
    const lacks = (one: Acknowledged): boolean =>
      one.partition === partition && one.by < epoch && log?.entries[one.offset]?.epoch !== one.epoch
    const found = log === undefined ? [] : messages.filter((one) => !this.lost.has(one) && lacks(one))
    for (const one of found) this.lost.add(one)
    return found.length === 0 ? undefined : { ...leader, message: found[0] }
  }
}

interface Server {
  readonly partitions?: ReadonlyMap<string, { readonly state: PartitionState }>
}

/**
 * Checks that a message with `acks: 'all'` is acknowledged only while enough replicas are in sync. With fewer, one crash may lose
 * it. The check reads requests and replies.
 *
 * @param minInSync - as in the options of the brokers
 * @internal
 */
export const enoughInSync = ({ minInSync }: { readonly minInSync: number }): Check =>
  guarantee(
    reportedLast({
      name: 'enough-in-sync',
      monitor: ({ nodes }: RunView) => {
        const servers = new Map((nodes as readonly NodeView<Server>[]).map((node) => [node.id, node]))
        return pairCalls(
          ({ body }: MessageView<LogRequest>) =>
            body.f === 'send' && body.acks === 'all' ? body.key : undefined,
          ({ from, body }: MessageView<LogAnswer | undefined>, key) => {
            if (body === undefined || !('result' in body)) return undefined
            const inSync = servers.get(from)?.process?.partitions?.get(key)?.state.inSync
            if (inSync === undefined || inSync.length >= minInSync) return undefined
            return `${from} acknowledged a message in ${key} with ${inSync.length} replicas in sync; ${minInSync} are needed`
          },
        )
      },
    }),
  )

interface ServerThatAsks {
  readonly view?: Partial<ClusterView>
  readonly partitions?: ReadonlyMap<string, unknown>
}

/** Checks that after the faults every broker is in sync again in all partitions. @internal */
export const everyoneInSync: Check = guarantee(
  settles('everyone-in-sync', { within: 3_000 }, (nodes) => {
    const servers = nodes as readonly NodeView<ServerThatAsks>[]
    const view = servers.find(({ process }) => process?.view?.partitions !== undefined)?.process!.view
    const brokers = servers.filter(({ process }) => process?.partitions !== undefined)
    for (const [name, { inSync }] of Object.entries(view?.partitions ?? {})) {
      const absent = brokers.find(({ id }) => !inSync.includes(id))
      if (absent !== undefined) return `${absent.id} was not in sync in ${name}`
    }
    return undefined
  }),
)

/**
 * Checks that no log begins beyond the high watermark of its broker. Otherwise a leader could lack messages that have expired
 * there.
 * @internal
 */
export const logStartCommitted = conformance(
  invariant('log-start-committed', () => ({ id, process }: NodeView<Broker>): string | void => {
    for (const { name, log, highWatermark, state } of process?.partitions?.values() ?? [])
      if (state.epoch > 0 && log.start > highWatermark)
        return `the log of ${name} on ${id} begins at offset ${log.start}, but is committed only up to ${highWatermark}`
  }),
)

/**
 * The number of empty polls in a row that counts as a failure. After an election the new leader may not know at once which
 * messages are committed.
 */
const POLLS = 12

/** Checks that polls return acknowledged messages: if many polls could return some, not all may be empty. @internal */
export const pollsShowMessages: Check = {
  name: 'polls-show-messages',
  kind: 'guarantee',
  needsClients: true,
  monitor: () => ({
    end({ history }): CheckResult {
      const answered = history.filter(({ outcome }) => outcome === 'ok')
      const polls = answered.filter(({ input }) => partOf(input).f === 'poll')
      if (polls.some(({ output }) => Array.isArray(output) && output.length > 0)) return PASS
      const sent = new Map<string, number>()
      for (const { input, completed } of answered as readonly Operation[]) {
        const { f, key } = partOf(input)
        if (f === 'send') sent.set(key, Math.min(completed!, sent.get(key) ?? Infinity))
      }
      const empty = polls.filter(({ input, invoked }) => (sent.get(partOf(input).key) ?? Infinity) < invoked)
      if (empty.length < POLLS) return PASS
      return {
        verdict: 'fail',
        message: `${empty.length} polls returned nothing, although messages had been acknowledged before`,
        details: { operations: empty.slice(0, 1) },
      }
    },
  }),
}

const partOf = (input: unknown): { readonly f: string; readonly key: string } =>
  input as { readonly f: string; readonly key: string }

/**
 * Checks that the results of all messages are visible in the output in the end, with `commit: 'with-output'`.
 *
 * @param within - the time limit after the end of the faults, ms
 *
 * @example
 * ```ts
 * import { allComesOut } from './replication.js'
 * allComesOut({ within: 5_000 }).name // => 'all-comes-out'
 * ```
 * @internal
 */
export function allComesOut({ within }: { readonly within: number }): Check {
  return {
    name: 'all-comes-out',
    kind: 'guarantee',
    fairPhase: within,
    monitor: (run) => ({
      waits: () => missing(run) !== undefined,
      end({ recovery }): CheckResult {
        const found = missing(run)
        if (found === undefined) return { verdict: 'pass' }
        if (recovery === undefined || recovery.core.length === 0)
          return { verdict: 'undecided', reason: `all-comes-out: ${found}, but not all servers were up` }
        return { verdict: 'fail', message: `${found}, ${within} ms after the end of the faults` }
      },
    }),
  }
}

function missing({ nodes }: RunView): string | undefined {
  const leaders = nodes
    .flatMap(({ process }) => [...((process as Broker | null)?.partitions?.values() ?? [])])
    .filter(({ leads }) => leads)
    .sort((a, b) => b.state.epoch - a.state.epoch)
  const output = leaders.find(({ name }) => name === OUTPUT)
  if (output === undefined) return 'the output has no leader'
  const shown = new Set(output.poll(0).map(([, value]) => value))
  const lacking = (one: PartitionReplica) => one.poll(0).find(([, value]) => !shown.has(value))
  for (const one of leaders.filter(({ name }) => /^p\d/.test(name))) {
    const found = lacking(one)
    if (found !== undefined) return `${JSON.stringify(found[1])} is in ${one.name} but not in the output`
  }
  return undefined
}
