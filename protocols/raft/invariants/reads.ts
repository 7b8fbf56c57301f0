import { type Check, invariant, type MessageView, type NodeId, type NodeView, type RunView } from 'seedbed'
import { reportedLast } from 'seedbed/protocols/view'
import type { RaftMessage } from '../messages.js'
import { serverOn, serversOf } from './server-on.js'
import { entryAt, PerNode, type RaftView } from './raft-view.js'
import type { ClientRequest, NumberedRequest } from 'seedbed/protocols/replicated-log'
import { leaderOfCore } from '../../replicated-log/progress.js'
import type { Json, StateMachine } from 'seedbed/protocols/state-machines'
import type { Command } from '../core/log.js'
import { conformance } from '../../common/kinds.js'

/** The heartbeat rounds of one leader in one term. Times are by the leader's clock. */
interface Leadership {
  readonly name: string
  /** The time at which each round of heartbeats began. */
  readonly begun: Map<number, number>
  /** The last round that each follower has answered. */
  readonly answered: Map<string, number>
  /** The start time of the last round that a majority has acknowledged. */
  confirmed: number
}

const createReadConfirmationCheck = (name: string, lease: number): Check =>
  reportedLast({
    name,
    monitor: (run: RunView) => {
      const servers = new Map(serversOf(run).map((node) => [node.id, node]))
      const leaderships = new Map<string, Leadership>()
      /** For each server and read, the time at which it first arrived. */
      const reads = new Map<string, { readonly office: string; readonly at: number }>()
      const getLeadership = (node: NodeView): Leadership | undefined => {
        const server = serverOn(node)
        if (server?.role !== 'leader') return undefined
        const name = `${node.incarnation} ${server.currentTerm}`
        let office = leaderships.get(node.id)
        if (office?.name !== name) {
          office = { name, begun: new Map(), answered: new Map(), confirmed: -Infinity }
          leaderships.set(node.id, office)
        }
        return office
      }
      const isRead = (body: RaftMessage): boolean =>
        body.type === 'readIndex' ||
        (body.type === 'clientRequest' && (body.command as { readonly f?: string }).f === 'get')

      return {
        received({ from, to, body }: MessageView<RaftMessage>) {
          const node = servers.get(to)
          if (node === undefined || !('type' in body)) return
          const answers = body.type === 'appendEntriesReply' && body.round !== undefined
          if (!answers && !isRead(body)) return
          const office = getLeadership(node)
          if (body.type !== 'appendEntriesReply') {
            const { client, serial } = body as { client: string; serial: number }
            const key = `${to} ${client} ${serial}`
            const before = reads.get(key)
            const name = office?.name ?? ''
            if (before === undefined) reads.set(key, { office: name, at: node.monotonic!() })
            // Skip this read: it may have been confirmed in an earlier term or by another leader.
            else if (before.office !== name) reads.set(key, { ...before, office: '' })
          } else if (`${node.incarnation} ${body.term}` === office?.name) {
            office.answered.set(from, Math.max(body.round!, office.answered.get(from) ?? 0))
            const rounds = [...office.answered.values()].sort((a, b) => b - a)
            const confirmed = rounds[Math.floor(servers.size / 2) - 1]
            if (confirmed !== undefined) office.confirmed = office.begun.get(confirmed) ?? office.confirmed
          }
        },
        sent({ from, to, body }: MessageView<RaftMessage>) {
          const node = servers.get(from)
          if (node === undefined) return undefined
          if (body.type === 'appendEntries' && body.round !== undefined && body.round >= 0) {
            const office = getLeadership(node)
            if (office?.begun.has(body.round) === false) office.begun.set(body.round, node.monotonic!())
          }
          if (body.type !== 'clientReply' && body.type !== 'readIndexReply') return undefined
          const client = body.type === 'clientReply' ? to : body.client
          const read = reads.get(`${from} ${client} ${body.serial}`)
          const office = read && getLeadership(node)
          // User-written servers may not number their rounds.
          if (
            read === undefined ||
            office === undefined ||
            read.office !== office.name ||
            office.begun.size === 0
          )
            return undefined
          // A slow leader may respond after its lease has ended, so compare with the arrival time of the read. The extra 1
          // ms allows for rounded clocks.
          if (office.confirmed + (lease > 0 ? lease + 1 : 0) >= read.at) return undefined
          return `${from} served request ${body.serial} of ${client}, a read that arrived at ${read.at} ms by its clock, but the last heartbeat that a majority acknowledged was sent at ${office.confirmed} ms`
        },
      }
    },
  })

/**
 * Checks that a leader answers a read that bypasses the log only after a majority has answered a heartbeat that it sent
 * after the read arrived (dissertation §6.4). The check reads the messages. Use it without leases.
 * @internal
 */
export const readsConfirmed: Check = conformance(createReadConfirmationCheck('reads-confirmed', 0))

/**
 * Checks that a leader answers a read that bypasses the log only if it had a lease when the read arrived, or has confirmed
 * since then that it leads (dissertation §6.4.1). The check reads the messages and the clock of the leader. So it finds a
 * lease that is too long, even if no other leader is elected meanwhile.
 *
 * @param lease - the shortest election timeout, divided by the bound on clock drift, ms
 * @internal
 */
export const leasedReadsConfirmed = ({ lease }: { readonly lease: number }): Check =>
  conformance(createReadConfirmationCheck('leased-reads-confirmed', lease))

/** Returns a function that asks a state machine of its own whether a command is a read. */
export function createReadTest(stateMachine: () => StateMachine): (command: unknown) => boolean {
  let machine: StateMachine | undefined
  return (command) => {
    try {
      return Boolean((machine ??= stateMachine()).isRead?.(command as Json))
    } catch {
      // The servers reject such a command.
      return false
    }
  }
}

/** Options of `readsAnswered`. @internal */
export interface ReadsAnsweredOptions {
  /**
   * How long a client may wait while one leader could answer, ms of virtual time: many times the retry interval of the
   * clients.
   */
  readonly within: number
  /** Returns whether a command changes nothing, and therefore bypasses the log. */
  readonly isRead: (command: ClientRequest['command']) => boolean
}

/**
 * Checks that reads that bypass the log get a response (dissertation §6.4). It applies after the faults, while the
 * healthy majority has a single leader that has committed an entry of its term. `recovers` misses a stuck read if other
 * requests succeed.
 * @internal
 */
export function readsAnswered({ within, isRead }: ReadsAnsweredOptions): Check {
  return {
    name: 'reads-answered',
    kind: 'guarantee',
    monitor: (run: RunView) => {
      // An operator's command and the opening of a session are not commands of the state machine.
      const asksToRead = (request: NumberedRequest): boolean =>
        request.type === 'clientRequest' && isRead((request as ClientRequest).command)
      const asking = new Map<string, { readonly what: string; readonly since: number }>()
      return {
        changed: (): string | undefined => {
          if (run.fairPhase === undefined) return undefined
          const leader = findEstablishedLeader(run)
          for (const { id, role, process } of run.nodes) {
            if (role !== 'client') continue
            const { request } = (process ?? {}) as { request?: NumberedRequest | null }
            if (leader === undefined || !request || !asksToRead(request)) {
              asking.delete(id)
              continue
            }
            const what = `${request.serial} ${leader.id} ${leader.incarnation} ${serverOn(leader)!.currentTerm}`
            const before = asking.get(id)
            if (before?.what !== what) asking.set(id, { what, since: run.now() })
            else if (run.now() - Math.max(before.since, run.fairPhase.from) > within)
              return `${id} received no response to read request ${request.serial} for ${within} ms, although ${leader.id} was the only leader`
          }
          return undefined
        },
      }
    },
  }
}

/** Returns the only leader, if it has committed an entry of its own term. */
function findEstablishedLeader(run: RunView): NodeView | undefined {
  const leader = leaderOfCore(run)
  return leader !== undefined && knowsCommitIndex(serverOn(leader)!) ? leader : undefined
}

function knowsCommitIndex({ log, commitIndex, currentTerm }: RaftView): boolean {
  const term = commitIndex === log.snapshotIndex ? log.snapshotTerm : entryAt(log, commitIndex)?.term
  return term === currentTerm
}

/** The state that this check reads: the committed entries, and the open sessions of a server. */
interface SessionsView {
  readonly chosenIndex: number
  readonly appliedIndex: number
  chosen(index: number): Command | null | undefined
  readonly sessions: { snapshot(): Json }
}

/**
 * Checks that a session lasts exactly as long after its last command as configured, by the clock of the log
 * (dissertation §6.3). Each server must have the sessions open that follow from the committed entries and their times.
 *
 * @param options.timeout - the `sessionTimeout` of the servers, ms
 *
 * @example
 * ```ts
 * import { sessionsLast } from './reads.js'
 * sessionsLast({ timeout: 800 }).name // => 'sessions-last'
 * ```
 * @internal
 */
export function sessionsLast({ timeout }: { readonly timeout: number }): Check {
  return conformance(
    invariant<SessionsView>('sessions-last', () => {
      const history = new SessionHistory(timeout)
      const lastChecked = new PerNode(() => ({ incarnation: 0, appliedIndex: 0 }))
      return ({ id, role, process: server, incarnation }): string | void => {
        if (role !== 'server' || server === null) return
        const undated = history.learnFrom(server)
        if (undated !== undefined) return undated
        const { appliedIndex } = server
        const before = lastChecked.get(id)
        if (before.appliedIndex === appliedIndex && before.incarnation === incarnation) return
        Object.assign(before, { appliedIndex, incarnation })
        const expected = history.openAfter(appliedIndex)
        const actual = formatSessions(listOpenSessions(server))
        if (expected !== undefined && expected !== actual)
          return `${id} has applied the log up to index ${appliedIndex} and has ${actual} open; by the clock of the log, it should be ${expected}`
      }
    }),
  )
}

/** The open sessions of the clients after each index. */
class SessionHistory {
  private clock = 0
  private readonly open = new Map<NodeId, { session: number; serial: number; used: number }>()
  private readonly after = [formatSessions([])]

  constructor(private readonly timeout: number) {}

  openAfter(index: number): string | undefined {
    return this.after[index]
  }

  /** Processes the entries that this server shows as committed. An entry without a time expires no session. */
  learnFrom(server: SessionsView): string | undefined {
    while (this.after.length <= server.chosenIndex) {
      const index = this.after.length
      const command = server.chosen(index)
      if (command === undefined) return undefined
      if (command !== null && command.time === undefined)
        return `at index ${index}, request ${command.serial} of ${command.client} is committed and does not say when its leader received it`
      if (command !== null) this.add(index, command)
      this.after.push(formatSessions([...this.open].map(([client, { session }]) => [client, session])))
    }
    return undefined
  }

  private add(index: number, { client, serial, session, registers, time }: Command): void {
    this.clock = Math.max(this.clock, time!)
    const used = this.clock
    for (const [whose, { used: last }] of this.open) if (last + this.timeout < used) this.open.delete(whose)
    const known = this.open.get(client)
    if (registers) this.open.set(client, { session: index, serial: 0, used })
    else if (known !== undefined && known.session === session && serial > known.serial)
      this.open.set(client, { session, serial, used })
  }
}

function listOpenSessions({ sessions }: SessionsView): [NodeId, number][] {
  const { latest } = sessions.snapshot() as unknown as { latest: [NodeId, { session: number }][] }
  return latest.map(([client, { session }]) => [client, session])
}

/** Formats sessions for a violation message, in the order of their clients. */
function formatSessions(sessions: [NodeId, number][]): string {
  if (sessions.length === 0) return 'no session'
  const descriptions = sessions.map(([client, session]) => `session ${session} of ${client}`)
  return descriptions.sort().join(', ')
}
