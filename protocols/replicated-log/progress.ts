import {
  type Check,
  type CheckResult,
  type MessageView,
  type NodeView,
  type Operation,
  type RunView,
  Sessions,
} from 'seedbed'
import type { ReplicatedLog } from './replicated-log.js'
import { PASS } from 'seedbed/check'
import type { NumberedRequest } from './messages.js'
import { readingInvariant } from 'seedbed/protocols/view'
import { fieldsOf } from '../view/process-reader.js'
import { logOn } from './invariants.js'
import { conformance } from '../common/kinds.js'

/** Options of `catchesUp`. @public */
export interface CatchesUpOptions {
  /** How long it may take after the faults, ms of virtual time. */
  readonly within: number
}

/**
 * Checks that no server stays behind: after the faults, each server of the core that should have the log must apply
 * everything that any server knew to be chosen by then. `recovers` only checks that clients are served, for which a
 * majority is enough. So it does not notice a server that gets no snapshot, or whose leader waits for a lost answer.
 *
 * @example
 * ```ts
 * import { catchesUp } from 'seedbed/protocols/replicated-log'
 * catchesUp({ within: 5_000 }).fairPhase // => 5000
 * ```
 * @public
 */
export function catchesUp({ within }: CatchesUpOptions): Check {
  return createCatchUpCheck(within, false)
}

/**
 * Creates `catchesUp`.
 *
 * @param followsLeader - whether servers need only what their leader knows to be chosen. Without a request, a new leader may commit nothing
 */
export function createCatchUpCheck(within: number, followsLeader: boolean): Check {
  return {
    name: 'replicas-catch-up',
    kind: 'guarantee',
    fairPhase: within,
    monitor: (run: RunView) => {
      let chosen = 0
      const behind = (): string[] => {
        const leader = followsLeader ? (leaderOfCore(run)?.process as ReplicatedLog | undefined) : undefined
        const needed = followsLeader ? Math.min(chosen, leader?.chosenIndex ?? 0) : chosen
        return membersOf(run).filter((id) => appliedBy(run, id) < needed)
      }
      const due = (): number => run.fairPhase!.from + within
      return {
        changed: ({ role, process }: NodeView<ReplicatedLog>) => {
          // Entries that are chosen later may still be under way at the end of the run.
          if (run.fairPhase !== undefined || role !== 'server' || process === null) return
          chosen = Math.max(chosen, process.chosenIndex)
        },
        waits: () => run.now() < due() && behind().length > 0,
        end: (): CheckResult => {
          if (run.fairPhase === undefined)
            return { verdict: 'undecided', reason: 'replicas-catch-up: the run had no recovery phase' }
          if (run.fairPhase.core.length === 0)
            return { verdict: 'undecided', reason: 'replicas-catch-up: no quorum of servers was left' }
          const [one] = behind()
          if (one === undefined) return { verdict: 'pass' }
          return {
            verdict: 'fail',
            message: `${one} has applied the log up to index ${appliedBy(run, one)} by ${run.now()} ms, though it was chosen up to ${chosen} when faults ended at ${run.fairPhase.from} ms`,
          }
        },
      }
    },
  }
}

/** Returns the servers of the core that should have the log, according to the server with the longest one. */
function membersOf({ nodes, fairPhase }: RunView): string[] {
  const { core } = fairPhase!
  let most: ReplicatedLog | undefined
  for (const { id, process } of nodes) {
    if (process === null || !core.includes(id)) continue
    const server = process as ReplicatedLog
    if (most === undefined || server.appliedIndex > most.appliedIndex) most = server
  }
  const members = most?.members
  return members === undefined ? [...core] : core.filter((id) => members.includes(id))
}

function appliedBy({ nodes }: RunView, id: string): number {
  const node = nodes.find((one) => one.id === id) as NodeView<ReplicatedLog> | undefined
  return node?.process?.appliedIndex ?? -1
}

/** The probability below which a missing kind of answer does not count as chance. */
const CHANCE = 1e-7

interface Count {
  ended: number
  answered: number
}

/**
 * Checks that clients get answers to every kind of operation, such as reads and writes. `recovers` requires only one
 * kind. A kind fails if it was never answered, although the other kinds were answered so often that this cannot be
 * chance.
 * @internal
 */
export const everyKindAnswered: Check = {
  name: 'every-kind-answered',
  kind: 'guarantee',
  needsClients: true,
  monitor: () => ({
    end({ history }): CheckResult {
      const kinds = new Map<string, Count>()
      const all: Count = { ended: 0, answered: 0 }
      for (const operation of history) {
        const kind = kindOf(operation)
        if (operation.outcome === undefined || kind === undefined) continue
        const counts = kinds.get(kind) ?? { ended: 0, answered: 0 }
        kinds.set(kind, counts)
        for (const count of [counts, all]) {
          count.ended++
          if (operation.outcome === 'ok') count.answered++
        }
      }
      for (const [kind, { ended, answered }] of kinds) {
        const others = all.ended - ended
        const unanswered = (others - all.answered + 1) / (others + 1)
        if (answered > 0 || unanswered ** ended > CHANCE) continue
        return {
          verdict: 'fail',
          message: `none of ${ended} operations "${kind}" succeeded, while ${all.answered} of ${others} other operations did`,
          details: { operations: history.filter((one) => kindOf(one) === kind).slice(0, 1) },
        }
      }
      return PASS
    },
  }),
}

const kindOf = ({ input }: Operation): string | undefined => {
  const { f } = (input ?? {}) as { readonly f?: unknown }
  return typeof f === 'string' ? f : undefined
}

/** Options of `retriesAnswered`. @internal */
export interface RetriesAnsweredOptions {
  /**
   * How long a server that could answer may leave a client without an answer, ms of virtual time: many times the retry
   * interval of the clients.
   */
  readonly within: number
  /**
   * Returns the last command of a client that a server has applied and can answer at once. Default: according to the
   * sessions of a replicated log.
   */
  readonly carriedOut?: (server: any, client: string) => number | undefined
}

/** A request that a server has received without any reaction. */
interface Ignored {
  readonly serial: number
  readonly incarnation: number
  readonly since: number
}

/**
 * Checks that a leader answers the retry of a command that has been applied (Ongaro & Ousterhout, §8: the leader
 * responds at once, without executing it again). `recovers` does not notice missing answers, because the client gives
 * up and its next request succeeds. The check reads requests and replies.
 *
 * @example
 * ```ts
 * import { retriesAnswered } from './progress.js'
 * retriesAnswered({ within: 1_000 }).name // => 'retries-answered'
 * ```
 * @internal
 */
export function retriesAnswered({ within, carriedOut = bySession }: RetriesAnsweredOptions): Check {
  return {
    name: 'retries-answered',
    kind: 'conformance',
    monitor: (run: RunView) => {
      const servers = new Map(
        run.nodes.filter(({ role }) => role === 'server').map((node) => [node.id, node]),
      )
      const ignored = new Map<string, Ignored>()
      return {
        received({ to, body }: MessageView<NumberedRequest>) {
          if (body?.type !== 'clientRequest') return undefined
          const { client, serial } = body
          const server: NodeView<object> | undefined = servers.get(to)
          const key = `${to} ${client}`
          if (!server?.process || carriedOut(server.process, client) !== serial)
            return void (ignored.size > 0 && ignored.delete(key))
          const { incarnation } = server
          const before = ignored.get(key)
          if (before?.serial !== serial || before.incarnation !== incarnation)
            ignored.set(key, { serial, incarnation, since: run.now() })
          else if (run.now() - before.since > within)
            return `${client} is retrying request ${serial} at ${to}, which ${to} has already executed, and has received no response for more than ${within} ms`
          return undefined
        },
        /** The server has answered the client, redirected it, or forwarded the request. */
        sent({ from, to, body }: MessageView<Partial<NumberedRequest>>) {
          if (ignored.size > 0 && body?.serial !== undefined) ignored.delete(`${from} ${body.client ?? to}`)
        },
      }
    },
  }
}

/**
 * Returns the last command of a client that a server of a replicated log has applied. Servers by other authors may have
 * no sessions.
 */
export function bySession({ sessions }: Partial<ReplicatedLog>, client: string): number | undefined {
  // A snapshot copies all sessions, which is too slow for every request.
  if (sessions?.constructor === Sessions) return (sessions as Sessions).of(client)?.serial
  const { latest } = (sessions?.snapshot?.() ?? {}) as { latest?: [string, { serial: number }][] }
  return latest?.find?.(([whose]) => whose === client)?.[1].serial
}

/**
 * A history variable of a check, with one value for each node. The value is created when the node is first used.
 * @internal
 */
export class PerNode<T> {
  private readonly values = new Map<string, T>()

  constructor(private readonly make: () => T) {}

  get(id: string): T {
    let value = this.values.get(id)
    if (value === undefined) this.values.set(id, (value = this.make()))
    return value
  }
}

/**
 * The number of events within which a server must take a snapshot. It may apply many entries at once, and take the
 * snapshot in one of its next events.
 */
const EVENTS = 20

/**
 * Checks that snapshots replace old entries. Otherwise, the log grows until the disk is full, and each restart takes
 * longer.
 *
 * @param entries - the number of applied entries that a server may keep: several times the threshold for snapshots
 * @internal
 */
export const logStaysShort = ({ entries }: { readonly entries: number }): Check =>
  conformance(
    readingInvariant<ReplicatedLog>('log-stays-short', () => {
      const long = new PerNode(() => ({ events: 0 }))
      return (node): string | void => {
        const server = logOn(node)
        const seen = long.get(node.id)
        const index = (server?.appliedIndex ?? 0) - entries
        seen.events = index > 0 && server!.chosen(index) !== undefined ? seen.events + 1 : 0
        if (seen.events > EVENTS)
          return `${node.id} has applied the log up to index ${server!.appliedIndex}, and still keeps the entry at index ${index}: no snapshot has replaced it`
      }
    }),
  )

/** Returns the leader of the core after the faults; undefined if no server leads, or several do. @internal */
export function leaderOfCore({ nodes, fairPhase }: RunView): NodeView | undefined {
  const leaders = nodes.filter(
    ({ id, process }) =>
      fairPhase?.core.includes(id) && process !== null && roleOf(process as object) === 'leader',
  )
  return leaders.length === 1 ? leaders[0] : undefined
}

const roleOf = (server: object): unknown =>
  fieldsOf(server)?.role?.(server) ?? (server as { readonly role?: string }).role

/** Options of `leaderStays`. Times in ms of virtual time. @internal */
export interface LeaderStaysOptions {
  /**
   * How long one server must lead without interruption: several times the timeout after which followers replace a
   * leader.
   */
  readonly lasting: number
  /** How long it may take until then, counted from the end of the faults. */
  readonly within: number
}

/**
 * Checks that a leader stays if its followers can hear it: after the faults, one server of the core must soon lead
 * without interruption. `recovers` accepts a cluster that constantly elects new leaders, because clients are served in
 * between.
 *
 * @example
 * ```ts
 * import { leaderStays } from './progress.js'
 * leaderStays({ lasting: 1_000, within: 15_000 }).fairPhase // => 15000
 * ```
 * @internal
 */
export function leaderStays({ lasting, within }: LeaderStaysOptions): Check {
  return {
    name: 'leader-stays',
    kind: 'guarantee',
    fairPhase: within,
    monitor: (run: RunView) => {
      let leader: string | undefined
      let since = 0
      let changes = 0
      let stayed = false
      const look = (): undefined => {
        if (run.fairPhase === undefined || stayed) return
        const node = leaderOfCore(run)
        const now = node && `${node.id} ${node.incarnation}`
        if (now !== leader) {
          if (leader !== undefined) changes++
          leader = now
          since = run.now()
        }
        stayed = leader !== undefined && run.now() - since >= lasting
      }
      return {
        changed: look,
        waits: () => !stayed && run.now() < run.fairPhase!.from + within,
        end({ recovery }): CheckResult {
          if (recovery === undefined)
            return { verdict: 'undecided', reason: 'leader-stays: the run had no recovery phase' }
          if (recovery.core.length === 0)
            return { verdict: 'undecided', reason: 'leader-stays: no quorum of servers was left' }
          if (stayed) return PASS
          return {
            verdict: 'fail',
            message: `faults ended at ${recovery.from} ms, and until ${recovery.until} ms no server led for ${lasting} ms without interruption: the leader changed ${changes} times`,
          }
        },
      }
    },
  }
}
