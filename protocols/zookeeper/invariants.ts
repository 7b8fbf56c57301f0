import { type Check, type NodeView, invariant, type MessageView, type RunEnd, type RunView } from 'seedbed'
import { PerNode } from '../replicated-log/progress.js'
import { agreement, replicasAgree } from '../replicated-log/invariants.js'
import type { Numbered } from 'seedbed/protocols/zab'
import { kv, linearizable, checkSessionGuarantees } from 'seedbed/check'
import type { Json } from 'seedbed/protocols/state-machines'
import type {
  Outcome,
  ZooKeeperOperation,
  NodeChange,
  ZooKeeperCommand,
  ReadOperation,
} from './operations.js'
import type { ZooKeeperServer } from './zookeeper-server.js'
import { connectionKey } from './connection.js'
import type { Connect, Connected } from './messages.js'
import type { HeldLock, ZooKeeperLock } from './lock-client.js'
import type { ZooKeeperStore } from './store-client.js'
import type { NodeEvent, Stat } from './data-tree.js'
import { sessionsLastTheirTimeout } from './session-invariants.js'
import type { ZooKeeperProcess } from './zookeeper-process.js'
import { checkList, guarantee } from '../common/kinds.js'
import { nodeOf } from '../common/nodes.js'

/** The note of a client about an answer. */
interface Answered {
  readonly session: number
  readonly serial: number
  readonly zxid: number
  readonly operation: ZooKeeperOperation
  readonly outcome: Outcome
}

/**
 * Checks the order of answers: the requests of a client take effect in the order in which it sent them, and it never sees an
 * older state than before, even after a change of servers (Hunt et al., §2.3 and §4.4).
 * @internal
 */
export const clientOrder: Check = {
  name: 'client-order',
  kind: 'guarantee',
  monitor: () => {
    const clients = new PerNode(() => ({ incarnation: 0, session: 0, serial: 0, zxid: 0 }))
    return {
      kinds: ['zookeeper-answer'],
      noted({ id, incarnation }: NodeView, _kind, answered: Answered): string | undefined {
        const { session, serial, zxid, operation } = answered
        const last = clients.get(id)
        const before = last.incarnation === incarnation ? { ...last } : { session, serial: 0, zxid: 0 }
        Object.assign(last, { incarnation, session, serial, zxid })
        if (session === before.session && serial < before.serial)
          return `${id} received the answer to request ${before.serial} before that to request ${serial}`
        return zxid < before.zxid
          ? `${id} received an answer from transaction ${before.zxid}, and then one to "${operation.f}" from transaction ${zxid}`
          : undefined
      },
    }
  },
}

/** Returns the ZooKeeper server on a node, or null if the node is down or runs something else. */
export function serverOn({ role, process }: NodeView): ZooKeeperServer | null {
  const server = process as ZooKeeperServer | null
  return role === 'server' && server?.tree !== undefined ? server : null
}

/**
 * Checks that an ephemeral node exists as long as the session that created it, unless a client deletes it (Hunt et al., §2.1).
 * This must hold on every server at any time.
 * @internal
 */
export const ephemeralsWithTheirSessions = guarantee(
  invariant('ephemerals-with-their-sessions', () => {
    const seen = new PerNode(() => ({
      incarnation: 0,
      zxid: 0,
      ephemerals: new Map() as ReadonlyMap<string, number>,
    }))
    const deletions = new Deletions()
    return (node): string | void => {
      const server = serverOn(node)
      if (server === null) return
      const { id, incarnation } = node
      const { zxid, sessions, ephemerals } = server.tree
      const before = seen.get(id)
      if (before.incarnation === incarnation && before.zxid === zxid) return
      const known = before.incarnation === incarnation ? before.ephemerals : []
      const deleted = deletions.between(server, before.zxid, zxid)
      Object.assign(before, { incarnation, zxid, ephemerals })
      for (const [path, session] of ephemerals)
        if (!sessions.has(session)) return `${id} still has ${path} of session ${session}, which has ended`
      for (const [path, session] of known)
        if (!ephemerals.has(path) && sessions.has(session) && !deleted(path))
          return `${path} is missing on ${id}, although its session ${session} is open`
    }
  }),
)

/**
 * The nodes that clients have deleted themselves. They are read from the writes in the logs, because a server that received a
 * snapshot does not have these writes.
 */
class Deletions {
  private readonly byIndex = new Map<number, readonly string[]>()

  /** Returns whether a client may have deleted a path in these writes. */
  between(server: ZooKeeperServer, from: number, to: number): (path: string) => boolean {
    for (let index = from + 1; index <= to; index++) {
      const chosen = server.chosen(index)
      if (chosen !== undefined && !this.byIndex.has(index))
        this.byIndex.set(index, deletedBy(chosen?.input as unknown as ZooKeeperCommand | undefined))
    }
    return (path) => {
      for (let index = from + 1; index <= to; index++)
        if (this.byIndex.get(index)?.includes(path) ?? true) return true
      return false
    }
  }
}

function deletedBy(command: ZooKeeperCommand | undefined): readonly string[] {
  if (command?.f !== 'write') return []
  const { operation } = command
  const changes = operation.f === 'multi' ? operation.changes : [operation as NodeChange]
  return changes.flatMap((change) => (change.f === 'delete' ? [change.path] : []))
}

/**
 * Checks that a server does not serve a client that has seen a later state. Otherwise the client would read an older one (Hunt et
 * al., §4.4).
 * @internal
 */
export const laterClientsRefused: Check = {
  name: 'later-clients-refused',
  kind: 'conformance',
  monitor({ nodes }) {
    /** The last transaction that the client of each connection had seen. */
    const seen = new Map<string, number>()
    return {
      received({ from, body }: MessageView<((Connect | Connected) & Numbered) | undefined>) {
        if (body?.type === 'connect') seen.set(connectionKey(from, body.sender), body.lastZxid)
      },
      sent({ from, to, body }: MessageView<((Connect | Connected) & Numbered) | undefined>) {
        if (body?.type !== 'connected' || body.receiver === null) return undefined
        const lastZxid = seen.get(connectionKey(to, body.receiver)) ?? 0
        const server = serverOn(nodeOf(nodes, from))
        if (server === null || server.tree.zxid >= lastZxid) return undefined
        return `${from} serves ${to} from transaction ${server.tree.zxid}, but ${to} has already seen transaction ${lastZxid}`
      },
    }
  },
}

/**
 * Checks that writes are linearizable (Hunt et al., §2.3); reads need not be. Needs a history of `put`, `cas` and `delete`.
 * @internal
 */
export const linearizableWrites: Check = {
  ...linearizable(kv()),
  name: 'linearizable-writes',
  kind: 'guarantee',
  monitor(run) {
    const monitor = linearizable(kv()).monitor(run)
    const isWrite = ({ input }: RunEnd['history'][number]): boolean => (input as { f: string }).f !== 'get'
    return { end: (end) => monitor.end!({ ...end, history: end.history.filter(isWrite) }) }
  },
}

/**
 * Checks that no two clients with open sessions hold a lock. A client whose session has ended on a server may still believe that
 * it holds the lock, because the servers cannot inform it in time.
 * @internal
 */
export const lockExcludes: Check = {
  name: 'lock-excludes',
  kind: 'guarantee',
  monitor: ({ nodes }: RunView) => {
    const ended = new Set<number>()
    const holders = (): readonly (HeldLock & { readonly id: string })[] =>
      (nodes as readonly NodeView<ZooKeeperLock>[]).flatMap(({ id, role, process }) => {
        const held = role === 'client' ? process?.holds : null
        return held && !ended.has(held.session) ? [{ id, ...held }] : []
      })
    return {
      changed(node: NodeView): string | undefined {
        const tree = serverOn(node)?.tree
        if (tree !== undefined)
          // A session has the number of the transaction that opened it.
          for (const { session } of holders())
            if (tree.zxid >= session && !tree.sessions.has(session)) ended.add(session)
        if (node.role !== 'client') return undefined
        const [one, other] = holders()
        return other === undefined
          ? undefined
          : `${one.id} holds the lock with token ${one.token} and ${other.id} with token ${other.token}, and both have open sessions`
      },
    }
  },
}

/** Checks that a client which believes it is a member has its node, as long as its session is open. @internal */
export const membersListed = guarantee(
  invariant('members-listed', ({ nodes }) => (node): string | void => {
    const server = serverOn(node)
    if (server === null) return
    const { tree } = server
    for (const { id, role, process } of nodes as readonly NodeView<ZooKeeperStore>[]) {
      const joined = role === 'client' ? process?.joined : undefined
      if (!joined || joined.zxid > tree.zxid || !tree.sessions.has(joined.session)) continue
      if (tree.stat(joined.node) === undefined)
        return `${id} believes it is a member, but ${joined.node} is not on ${node.id}, although its session ${joined.session} is open`
    }
  }),
)

/**
 * Checks that clients never read data that is older than what they have read or written, even when they change servers. These are
 * the four session guarantees, checked on a history of `get` and `put`.
 * @internal
 */
export const sessionGuarantees: Check = {
  name: 'session-guarantees',
  kind: 'guarantee',
  needsClients: true,
  monitor: () => ({
    end({ history }) {
      const { contradictions } = checkSessionGuarantees(history, kv())
      const [first] = contradictions
      if (first === undefined) return { verdict: 'pass' }
      return { verdict: 'fail', message: first.description, details: first }
    },
  }),
}

/** The state that a client has read of the nodes that it watches, until it receives an event. */
class Watched {
  incarnation = 0
  /** The last data transaction, by path. */
  readonly nodes = new Map<string, number>()
  /** The names of the children, by path. */
  readonly children = new Map<string, string>()

  forget(): void {
    this.nodes.clear()
    this.children.clear()
  }
}

/** Checks that a client receives the event of a watched node before it can read the change (Hunt et al., §2.3). @internal */
export const watchBeforeValue: Check = {
  name: 'watch-before-value',
  kind: 'guarantee',
  monitor: () => {
    const watched = new PerNode(() => new Watched())
    return {
      kinds: ['zookeeper-answer', 'zookeeper-event', 'zookeeper-expired'],
      noted({ id, incarnation }: NodeView, kind, data): string | undefined {
        const client = watched.get(id)
        if (client.incarnation !== incarnation || kind === 'zookeeper-expired') client.forget()
        client.incarnation = incarnation
        if (kind === 'zookeeper-answer') return sees(id, client, data as Answered)
        const { type, path } = (data ?? {}) as NodeEvent
        if (type !== 'childrenChanged') client.nodes.delete(path)
        if (type === 'childrenChanged' || type === 'deleted') client.children.delete(path)
        return undefined
      },
    }
  },
}

function sees(id: string, { nodes, children }: Watched, answered: Answered): string | undefined {
  const { operation, outcome } = answered
  if ('error' in outcome) return undefined
  if (operation.f === 'getChildren') return seesChildren(id, children, operation, outcome.value)
  if (operation.f !== 'getData') return undefined
  const { path, watch } = operation
  const { mzxid } = (outcome.value as unknown as { readonly stat: Stat }).stat
  const before = nodes.get(path)
  if (before !== undefined && before !== mzxid)
    return `${id} watched ${path} from transaction ${before}, and read the value of transaction ${mzxid} before it received an event`
  if (watch) nodes.set(path, mzxid)
  return undefined
}

function seesChildren(
  id: string,
  children: Map<string, string>,
  { path, watch }: ReadOperation,
  names: Json,
): string | undefined {
  const now = [...(names as readonly string[])].sort().join(', ')
  const before = children.get(path)
  if (before !== undefined && before !== now)
    return `${id} watched the children of ${path}, and read "${now}" instead of "${before}" before it received an event`
  if (watch) children.set(path, now)
  return undefined
}

/** The position of a session's last write: the number of its connection, and the number of the request on it. */
type Place = readonly [opened: number, serial: number]

/**
 * Checks that the log contains the writes of a session in the order in which the client sent them (Hunt et al., §2.3: FIFO client
 * order). This includes writes that the client gave up when it lost the connection.
 * @internal
 */
export const writesInOrder = guarantee(
  invariant('writes-in-order', () => {
    const last = new Map<number, Place>()
    let looked = 0
    return (node): string | void => {
      const server = serverOn(node)
      if (server === null || server.delivered <= looked) return
      while (looked < server.delivered) {
        const command = server.chosen(++looked)
        const input = command?.input as unknown as ZooKeeperCommand | undefined
        if (input?.f !== 'write' || !command!.client.includes('.')) continue
        const opened = Number(command!.client.split('.').at(-1))
        const [connection, serial] = last.get(input.session) ?? [0, 0]
        if (opened < connection || (opened === connection && command!.serial < serial))
          return `transaction ${looked} is request ${command!.serial} of ${command!.client}, but its client had sent it before request ${serial} of connection ${connection}`
        last.set(input.session, [opened, command!.serial])
      }
    }
  }),
)

/** Options of `sessionsInTime`. @internal */
export interface SessionsInTimeOptions {
  /** The timeout that clients request, ms. */
  readonly timeout: number
}

/**
 * Checks that sessions last as long as their clients. After the faults have ended and clients had time to find a server, no
 * client loses its session, and no session remains open without a client.
 *
 * @example
 * ```ts
 * import { sessionsInTime } from './invariants.js'
 * sessionsInTime({ timeout: 200 }).name // => 'sessions-in-time'
 * ```
 * @internal
 */
export function sessionsInTime({ timeout }: SessionsInTimeOptions): Check {
  const settled = 5 * timeout + 500
  return {
    name: 'sessions-in-time',
    kind: 'guarantee',
    fairPhase: 2 * settled,
    monitor(run) {
      const clients = (run.nodes as readonly NodeView<ZooKeeperProcess>[]).filter(
        ({ role }) => role === 'client',
      )
      const sessions = new Map<string, number>()
      /** The sessions of the clients when the faults ended. These may already have expired. */
      let earlier: ReadonlySet<number | null | undefined> | undefined
      /** Since when all clients have been connected. Before, the servers may still elect a leader or catch up. */
      let connectedSince = Infinity
      const isSteady = (): boolean => run.now() - connectedSince > settled
      const since = (): number => (run.fairPhase === undefined ? 0 : run.now() - run.fairPhase.from)
      return {
        waits: () => since() < 2 * settled,
        changed(node): string | undefined {
          if (run.fairPhase === undefined) return undefined
          if (clients.some(({ process }) => process?.zookeeper?.state !== 'connected'))
            connectedSince = Infinity
          else connectedSince = Math.min(connectedSince, run.now())
          earlier ??= new Set(clients.map(({ process }) => process?.zookeeper?.session))
          if (node.role === 'client') {
            const { session = null, state } = (node as NodeView<ZooKeeperProcess>).process?.zookeeper ?? {}
            const before = sessions.get(node.id)
            if (session !== null && state === 'connected') sessions.set(node.id, session)
            const isLost = before !== undefined && (before !== session || state === 'expired')
            return isLost && (isSteady() || !earlier.has(before))
              ? `${node.id} lost its session ${before}, although the faults had ended ${Math.floor(since())} ms before`
              : undefined
          }
          // A new leader gives each session its whole timeout again.
          if (!isSteady() || since() < 2 * settled - 500) return undefined
          const server = run.fairPhase.core.includes(node.id) ? serverOn(node) : null
          if (server === null) return undefined
          // Other clients do not show their sessions.
          if (clients.some(({ process }) => process !== null && process.zookeeper === undefined))
            return undefined
          const open = new Set(clients.map(({ process }) => process?.zookeeper.session))
          const left = [...server.tree.sessions.keys()].find((session) => !open.has(session))
          return left === undefined
            ? undefined
            : `${node.id} still has the session ${left} of a client that is gone, ${Math.floor(since())} ms after the faults; clients request a timeout of ${timeout} ms`
        },
      }
    },
  }
}

/** The guarantees of ZooKeeper. Each is checked after every event. @public */
export const zookeeperInvariants: readonly Check[] = checkList([
  agreement,
  replicasAgree,
  writesInOrder,
  clientOrder,
  laterClientsRefused,
  watchBeforeValue,
  ephemeralsWithTheirSessions,
  sessionsLastTheirTimeout,
])
