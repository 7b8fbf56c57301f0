import {
  type Check,
  type CheckResult,
  linearizable,
  type MessageView,
  type NodeId,
  type NodeView,
  type Operation,
  type RunView,
} from 'seedbed'
import { checkCausalConsistency, kv } from 'seedbed/check'
import type { LogEntry } from 'seedbed/protocols/raft'
import { settles } from 'seedbed/protocols/journal'
import type { ClientRequest } from 'seedbed/protocols/replicated-log'
import { checkWholeNumber } from '../replicated-log/replicated-log.js'
import type { ClientReply } from '../replicated-log/messages.js'
import { restrictedTo } from '../common/workloads.js'
import { isBefore, type ReplicaSetCommand, type ReplicaSetMember, type WriteConcern } from './member.js'
import type { ReplicaSetOperation } from './driver.js'
import { guarantee } from '../common/kinds.js'
import { attributed } from '../common/late-findings.js'

/** The file with the oplog. */
export const OPLOG = 'log'

type Nodes = RunView['nodes']

export const serversOf = (nodes: Nodes): Nodes => nodes.filter(({ role }) => role === 'server')

export const majorityOf = (nodes: Nodes): number => Math.floor(serversOf(nodes).length / 2) + 1

/** Returns the writes in the latest oplog. Every later primary has what a majority has confirmed, and so has this one. */
function latestOplog(nodes: Nodes): readonly LogEntry[] {
  let latest: readonly LogEntry[] = []
  const end = (entries: readonly LogEntry[]) => entries.at(-1) ?? { term: 0, index: 0 }
  for (const node of nodes) {
    const entries = node.readDisk<LogEntry>(OPLOG)
    if (isBefore(end(latest), end(entries))) latest = entries
  }
  return latest
}

/** Returns the successful operations whose value is not in the latest oplog. */
function lost(nodes: Nodes, history: readonly Operation[], counts: (input: ReplicaSetOperation) => boolean) {
  const known = new Set(
    latestOplog(nodes).map(({ command }) => (command?.input as { value?: unknown } | undefined)?.value),
  )
  return history.filter(({ outcome, input, output }) => {
    const operation = input as ReplicaSetOperation
    const value: unknown = operation.f === 'put' ? operation.value : output
    return outcome === 'ok' && counts(operation) && value !== null && !known.has(value)
  })
}

export const isMajority = (operation: ReplicaSetOperation): boolean =>
  operation.f === 'put' ? operation.w === 'majority' : operation.readConcern !== 'local'

const show = ({ process, input, output }: Operation): string => {
  const operation = input as ReplicaSetOperation
  return operation.f === 'put'
    ? `the write ${operation.key} = ${JSON.stringify(operation.value)} of ${process}`
    : `${operation.key} = ${JSON.stringify(output)}, which ${process} has read`
}

/** Checks that no failover rolls back what a client has written or read with the concern "majority". @public */
export const majorityDataSurvive: Check = {
  name: 'majority-data-survive',
  kind: 'guarantee',
  needsClients: true,
  monitor: ({ nodes }) => ({
    end({ history }): CheckResult {
      const [first] = lost(nodes, history, isMajority)
      if (first === undefined) return { verdict: 'pass' }
      return { verdict: 'fail', message: `${show(first)}, was rolled back`, details: { operations: [first] } }
    },
  }),
}

/**
 * Makes a check that counts the confirmed writes with w:1 that were rolled back, and fails if there are more than `writes`.
 *
 * @throws RangeError when `writes` is not a whole number
 * @internal
 */
export function rollsBackAtMost({ writes: most }: { readonly writes: number }): Check {
  checkWholeNumber('writes', most, 0)
  return {
    name: 'rolls-back-few-writes',
    kind: 'guarantee',
    needsClients: true,
    monitor: ({ nodes }) => ({
      end({ history }): CheckResult {
        const operations = lost(nodes, history, (operation) => operation.f === 'put' && operation.w === 1)
        if (operations.length <= most) return { verdict: 'pass' }
        const message = `${operations.length} of the confirmed writes with w:1 were rolled back, the first of them ${show(operations[0])}`
        return { verdict: 'fail', message, details: { operations } }
      },
    }),
  }
}

/** Makes a check that enough disks have each confirmed write whose concern counts. */
const confirmedByDisks = (name: string, counts: (w: WriteConcern) => boolean): Check => ({
  name,
  monitor({ nodes }) {
    const writes = new Map<string, WriteConcern>()
    return {
      received({ body }: MessageView<ClientRequest>) {
        if (body.type !== 'clientRequest') return
        const command = body.command as unknown as ReplicaSetCommand
        if (command.f === 'put' && counts(command.w)) writes.set(`${body.client} ${body.serial}`, command.w)
      },
      sent({ from, to, body }: MessageView<ClientReply>) {
        const w = body.type === 'clientReply' ? writes.get(`${to} ${body.serial}`) : undefined
        if (w === undefined) return undefined
        const having = serversOf(nodes).filter((node) =>
          node
            .readDisk<LogEntry>(OPLOG)
            .some(({ command }) => command?.client === to && command.serial === body.serial),
        )
        if (having.length >= (w === 'majority' ? majorityOf(nodes) : w)) return undefined
        return `${from} confirms a write of ${to} with w:${JSON.stringify(w)}, but only ${having.map(({ id }) => id).join(', ') || 'no member'} has it on disk`
      },
    }
  },
})

/** Checks that a majority of the disks has each write that a primary confirms with w:"majority". @internal */
export const confirmedByMajority: Check = guarantee(
  confirmedByDisks('confirmed-by-majority', (w) => w === 'majority'),
)

/** Checks that n disks have each write that a primary confirms with w:n. @internal */
export const confirmedByEnoughMembers: Check = guarantee(
  confirmedByDisks('confirmed-by-enough-members', (w) => w !== 'majority'),
)

/**
 * Checks that a primary hears from a majority between a linearizable read and its answer. A history shows a missing round only if another
 * primary writes the same key at that time.
 * @internal
 */
export const readsAskAMajority: Check = {
  name: 'reads-ask-a-majority',
  kind: 'conformance',
  monitor(run) {
    const servers = serversOf(run.nodes).map(({ id }) => id)
    /** By member, client and number: the first arrival of a read, ms. */
    const asked = new Map<string, number>()
    /** By receiver and sender: the last arrival of a message, ms. */
    const heard = new Map<string, number>()
    let message: string | undefined
    return {
      received({ from, to, body }: MessageView<ClientRequest>) {
        heard.set(`${to} ${from}`, run.now())
        if (body.type !== 'clientRequest') return
        const command = body.command as unknown as ReplicaSetCommand
        const key = `${to} ${body.client} ${body.serial}`
        if (command.f === 'get' && command.readConcern === 'linearizable' && !asked.has(key))
          asked.set(key, run.now())
      },
      sent({ from, to, body }: MessageView<ClientReply>) {
        const since = body.type === 'clientReply' ? asked.get(`${from} ${to} ${body.serial}`) : undefined
        if (since === undefined) return undefined
        const reached = servers.filter((id) => id === from || (heard.get(`${from} ${id}`) ?? -1) >= since)
        if (reached.length < majorityOf(run.nodes))
          message ??= attributed(
            run,
            `${from} answered a linearizable read of ${to}, but had not heard from a majority since it arrived at ${since} ms`,
          )
        return undefined
      },
      // The run continues, so that other checks can show a stale result.
      end: (): CheckResult => (message === undefined ? { verdict: 'pass' } : { verdict: 'fail', message }),
    }
  },
}

/** Makes a check that a member asks to take over only from a primary with a lower priority. Otherwise primaries change for ever. @internal */
export const takeoversNeedPriority = (priorities: Readonly<Record<NodeId, number>>): Check => ({
  name: 'takeovers-need-priority',
  kind: 'guarantee',
  monitor: () => ({
    sent: ({ from, to, body }: MessageView<{ readonly type: string }>) =>
      body.type === 'transferLeadership' && (priorities[from] ?? 1) <= (priorities[to] ?? 1)
        ? `${from} asks to take over from ${to}, although its priority is not higher`
        : undefined,
  }),
})

/** Checks that a write that the driver repeats takes effect once. @internal */
export const writesHappenOnce: Check = {
  name: 'writes-happen-once',
  kind: 'guarantee',
  monitor: ({ nodes }) => ({
    end(): CheckResult {
      const known = new Set<unknown>()
      for (const { command } of latestOplog(nodes)) {
        if (command === null) continue
        const { key, value } = command.input as unknown as ReplicaSetOperation & { f: 'put' }
        if (known.has(value))
          return {
            verdict: 'fail',
            message: `the write ${key} = ${JSON.stringify(value)} is twice in the oplog`,
          }
        known.add(value)
      }
      return { verdict: 'pass' }
    },
  }),
}

/** Checks that operations with w:"majority" and linearizable reads see a single copy. @public */
export const majorityLinearizable: Check = restrictedTo(linearizable(kv()), (input) =>
  isMajority(input as ReplicaSetOperation),
)

/** Checks that each client sees its own writes, and everything on which the data that it has read depend. @public */
export const causalSessions: Check = {
  name: 'causal-sessions',
  kind: 'guarantee',
  needsClients: true,
  monitor: () => ({
    end({ history }): CheckResult {
      const [first] = checkCausalConsistency(history, kv()).contradictions
      if (first === undefined) return { verdict: 'pass' }
      return { verdict: 'fail', message: first.description, details: first }
    },
  }),
}

/** Checks that the member with the highest priority becomes primary after the faults. @internal */
export const preferredMemberLeads = (preferred: NodeId): Check =>
  guarantee(
    settles('preferred-member-leads', { within: 60_000 }, (nodes) => {
      const primary = (nodes as readonly NodeView<ReplicaSetMember>[]).find(
        ({ process }) => process!.role === 'leader',
      )
      return primary?.id === preferred
        ? undefined
        : `${primary?.id ?? 'no member'} was the primary instead of ${preferred}`
    }),
  )
