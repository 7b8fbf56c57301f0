import { PASS } from 'seedbed/check'
import { readingInvariant, readingMonitor } from 'seedbed/protocols/view'
import { createLogInvariant, serverOn, serversOf, suggestField } from './server-on.js'
import {
  readFreshEntry,
  entryAt,
  lastIndexOf,
  type LogView,
  PerNode,
  type Place,
  type RaftView,
  isSameEntry,
  formatEntry,
  formatEntryDifference,
} from './raft-view.js'
import type { LogEntry } from '../core/log.js'
import { ObservedLog } from './others-log.js'
import type { Check, NodeView, RunView } from 'seedbed'
import { guarantee } from '../../common/kinds.js'

/** The leader of a term. @internal */
export interface Elected {
  readonly id: string
  readonly term: number
}

/**
 * Returns an error message if two elections violate Election Safety: at most one leader can be elected in a term
 * (Figure 3).
 * @internal
 */
export function electedTwice(one: Elected, other: Elected): string | undefined {
  if (one.term !== other.term || one.id === other.id) return undefined
  return `${one.id} and ${other.id} were both elected leader in term ${one.term}`
}

/** A server with the role of a leader. `electedIn` differs from `term` if it has kept that role while its term changed. */
interface Leader extends Elected {
  readonly electedIn: number
}

function describeRivals(one: Leader, other: Leader): string | undefined {
  const kept = [one, other].find(({ term, electedIn }) => electedIn !== term)
  if (kept === undefined) return electedTwice(one, other)
  return `${one.id} and ${other.id} were both leader in term ${one.term}: ${kept.id} became leader in term ${kept.electedIn}, and kept that role when its term changed`
}

/**
 * Checks Election Safety. Leaders of one term need not run at the same time, so the check remembers the first leader of
 * every term.
 * @public
 */
export const electionSafety: Check = guarantee({
  name: 'election-safety',
  monitor(run: RunView) {
    const leaders: Record<number, Leader> = {}
    const elections = new Map<string, number>()
    const addLeader = ({ id }: NodeView, { currentTerm: term }: RaftView): string | undefined => {
      const leader = { id, term, electedIn: elections.get(id) ?? term }
      elections.set(id, leader.electedIn)
      const first = (leaders[term] ??= leader)
      return first.id === id ? undefined : describeRivals(first, leader)
    }
    return readingMonitor(run, {
      changed(node: NodeView) {
        const server = serverOn(node)
        if (server?.role === 'leader') return addLeader(node, server)
        if (elections.has(node.id) && !server?.isSteppingDown) elections.delete(node.id)
        return undefined
      },
      // A leader that waits for nothing, and still has its role, has not stepped down.
      end() {
        for (const node of run.nodes) {
          const server = elections.has(node.id) ? serverOn(node) : null
          if (!server?.isSteppingDown || node.awaitsStorage || node.isHeldUp) continue
          const message = addLeader(node, server)
          if (message !== undefined) return { verdict: 'fail', message }
        }
        return PASS
      },
    })
  },
})

/**
 * Checks that a leader only appends to its log, and never overwrites or deletes entries (Figure 3, Leader Append-Only).
 * Entries that a snapshot replaced still count as present.
 * @public
 */
export const leaderAppendOnly = guarantee(
  createLogInvariant('leader-append-only', () => {
    const led = new PerNode<{
      incarnation: number
      term: number
      length: number
      last: LogEntry | undefined
    }>(() => ({
      incarnation: 0,
      term: -1,
      length: 0,
      last: undefined,
    }))
    return (node): string | void => {
      const server = serverOn(node)
      if (server?.role !== 'leader') return
      const before = led.get(node.id)
      // The only voter can lose a term that it has not saved, and lead it again.
      if (before.incarnation !== node.incarnation)
        Object.assign(before, { incarnation: node.incarnation, term: -1 })
      const { log } = server
      const kept = before.length <= log.snapshotIndex || entryAt(log, before.length) === before.last
      if (before.term === server.currentTerm && !kept) {
        const where = isSameEntry(entryAt(log, before.length), before.last) ? 'below' : 'at'
        return `${node.id}, leader of term ${before.term}, no longer has the entry it had ${where} index ${before.length}${suggestSnapshot(server)}`
      }
      before.term = server.currentTerm
      before.length = lastIndexOf(log)
      before.last = entryAt(log, before.length)
    }
  }),
)

/** An entry in a log. @internal */
export interface Logged extends Place {
  readonly entry: LogEntry
  /** The term of the entry before it. */
  readonly previous: number
}

/** Returns the entries of a log from an index on. @internal */
export function entriesIn(node: string, log: LogView, first = log.snapshotIndex + 1): Logged[] {
  const entries: Logged[] = []
  for (let index = first; index <= lastIndexOf(log); index++) {
    const previous = entryAt(log, index - 1)?.term ?? log.snapshotTerm
    entries.push({ node, index, entry: entryAt(log, index)!, previous })
  }
  return entries
}

/**
 * Returns an error message if two entries violate Log Matching: logs with an entry of the same index and term are
 * identical up to that entry (Figure 3). This follows by induction if entries with the same index and term always have
 * the same command, and the entries before them have the same term.
 * @internal
 */
export function mismatch(one: Logged, other: Logged): string | undefined {
  const { index, entry } = one
  const { term } = entry
  if (other.index !== index || other.entry.term !== term) return undefined
  if (!isSameEntry(entry, other.entry))
    return `at index ${index} of term ${term}, ${other.node} has ${formatEntry(other.entry)} where ${one.node} has ${formatEntry(entry)}${formatEntryDifference(other.entry, entry)}`
  if (one.previous === other.previous) return undefined
  return (
    `${other.node} and ${one.node} have the same entry at index ${index}, of term ${term}, but before it ` +
    `their logs differ: an entry of term ${other.previous} versus one of term ${one.previous}`
  )
}

const isSoleVoter = (id: string, { configuration }: RaftView): boolean =>
  configuration?.voters.length === 1 && configuration.voters[0] === id

const suggestSnapshot = (server: RaftView): string =>
  server.log.hasShifted ? suggestField(server, 'snapshot') : ''

/** An upper bound for terms, so that an index and a term fit into one number. */
const MAX_TERMS = 2 ** 21

/** Checks Log Matching: each new entry is compared with the first one that had the same index and term. @public */
export const logMatching = guarantee(
  createLogInvariant('log-matching', () => {
    const logs = new PerNode(() => new ObservedLog())
    const entries = new Map<number, Logged>()
    const starts = new PerNode(() => ({ incarnation: 0 }))
    return (node): string | void => {
      const server = serverOn(node)
      if (server === null) return
      const { log } = server
      const start = starts.get(node.id)
      // The only voter can lose a term that it has not saved, with its entries. `term-monotone` reports the loss of an announced term.
      if (start.incarnation !== node.incarnation && isSoleVoter(node.id, server))
        for (const [key, first] of entries)
          if (first.node === node.id && first.entry.term > server.currentTerm) entries.delete(key)
      start.incarnation = node.incarnation
      const changed = logs.get(node.id).update(log)
      if (changed === 0) return
      for (const logged of entriesIn(node.id, log, changed)) {
        const key = logged.index * MAX_TERMS + logged.entry.term
        const first = entries.get(key) ?? logged
        entries.set(key, first)
        const found = mismatch(first, logged)
        if (found !== undefined) return found + suggestSnapshot(server)
      }
    }
  }),
)

/** An entry that a leader has committed. The entry is undefined if the leader crashed in the same event. @internal */
export interface Committed extends Place {
  /** The term of the leader at that time. */
  readonly term: number
}

const NO_COMMITS: readonly Committed[] = []

/**
 * Returns the entries that a leader has committed beyond the first `known` ones. Checks accumulate them to track all
 * commits of a run.
 * @internal
 */
export function committedBeyond(known: number, node: string, server: RaftView): readonly Committed[] {
  const { role, commitIndex, currentTerm: term, log } = server
  const last = Math.min(commitIndex, lastIndexOf(log))
  if (role !== 'leader' || last <= known) return NO_COMMITS
  const committed: Committed[] = []
  for (let index = known + 1; index <= last; index++)
    committed.push({ node, index, entry: readFreshEntry(log, index), term })
  return committed
}

/**
 * Returns an error message if a leader lacks an entry that was committed in a lower term (Figure 3, Leader
 * Completeness). Entries that a snapshot replaced count as present: `state-machine-safety` checks that they are the
 * same.
 * @internal
 */
export function lacking(id: string, leader: RaftView, committed: readonly Committed[]): string | undefined {
  const { role, currentTerm, log } = leader
  if (role !== 'leader') return undefined
  for (const { index, entry, term } of committed) {
    const own = readFreshEntry(log, index)
    if (entry === undefined || term >= currentTerm || index <= log.snapshotIndex || isSameEntry(entry, own))
      continue
    return (
      `${id} leads term ${currentTerm} with ${formatEntry(own)} at index ${index}, where ` +
      `${formatEntry(entry)} had been committed in term ${term}${formatEntryDifference(own, entry)}`
    )
  }
  return undefined
}

/**
 * Checks Leader Completeness: for a new leader when it is elected, and for all leaders when an entry is committed in a
 * lower term.
 * @public
 */
export const leaderCompleteness = guarantee(
  readingInvariant('leader-completeness', (run: RunView) => {
    const committed: Committed[] = []
    const elected = new PerNode(() => ({ term: -1 }))
    const servers = serversOf(run)

    return (node: NodeView): string | void => {
      const server = serverOn(node)
      if (server?.role !== 'leader') return
      const leadership = elected.get(node.id)
      if (leadership.term !== server.currentTerm) {
        leadership.term = server.currentTerm
        const found = lacking(node.id, server, committed)
        if (found !== undefined) return found
      }
      const fresh = committedBeyond(committed.length, node.id, server)
      if (fresh.length === 0) return
      committed.push(...fresh)
      for (const other of servers) {
        const leader = serverOn(other)
        const found = leader && lacking(other.id, leader, fresh)
        if (found) return found
      }
    }
  }),
)

/**
 * Returns an error message if two servers applied different entries at the same index (Figure 3, State Machine Safety).
 * This also holds for one server before and after a restart.
 * @internal
 */
export function appliedOther(one: Place, other: Place): string | undefined {
  if (one.index !== other.index || isSameEntry(one.entry, other.entry)) return undefined
  return `at index ${one.index}, ${one.node} applied ${formatEntry(one.entry)} and ${other.node} applied ${formatEntry(other.entry)}${formatEntryDifference(one.entry, other.entry)}`
}

/** Checks State Machine Safety. The entries in a snapshot were checked when its server applied them. @public */
export const stateMachineSafety = guarantee(
  readingInvariant('state-machine-safety', () => {
    const applied: Place[] = []
    const progress = new PerNode(() => ({ incarnation: 0, lastApplied: 0 }))
    return (node): string | void => {
      const server = serverOn(node)
      if (server === null) return
      const own = progress.get(node.id)
      if (own.incarnation !== node.incarnation) {
        own.incarnation = node.incarnation
        own.lastApplied = 0
      }
      own.lastApplied = Math.max(own.lastApplied, server.log.snapshotIndex)
      while (own.lastApplied < server.lastApplied) {
        const index = ++own.lastApplied
        const entry = readFreshEntry(server.log, index)
        if (entry === undefined)
          return `${node.id} applied index ${index}, beyond the end of its log${server.log.placeholderHint || suggestField(server, 'snapshot')}`
        const place = { node: node.id, index, entry }
        const found = appliedOther((applied[index - 1] ??= place), place)
        if (found !== undefined) return found
      }
    }
  }),
)
