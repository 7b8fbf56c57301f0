import { sameValue } from 'seedbed/check'
import type { LogEntry } from '../core/log.js'
import type { Role } from '../core/figure-2.js'
import { toJson } from '../../common/views.js'
import { formatFirstDifference } from '../../common/first-difference.js'

export { PerNode } from '../../replicated-log/progress.js'

/** The state that the invariants read: that of Figure 2, which every correct server must have. @internal */
export interface RaftView {
  readonly role: Role
  /** Whether the server still has the role of a leader, although `role` is `follower`: see `UserServerView`. */
  readonly isSteppingDown?: boolean
  readonly currentTerm: number
  readonly commitIndex: number
  readonly lastApplied: number
  readonly log: LogView
  /** The last index that would survive a crash. */
  readonly durableIndex: number
  /** The term that would survive a crash; undefined if the server does not show it. */
  readonly durableTerm?: number | undefined
  /** The voters that this server knows; undefined if all servers always vote. */
  readonly configuration?:
    | { readonly voters: readonly string[]; readonly outgoing?: readonly string[] }
    | undefined
}

/** A log: the entries after the snapshot. An unchanged entry is the same object each time. */
export interface LogView {
  readonly entries: readonly LogEntry[]
  readonly snapshotIndex: number
  readonly snapshotTerm: number
  /** Whether an unchanged entry remains the same object, so that checks need no copy of the log. */
  readonly keepsEntries?: boolean
  /** A hint for violation messages, if a real entry may have been mistaken for a placeholder. @internal */
  readonly placeholderHint?: string
  /** Whether the first entry has changed, as when a snapshot replaces entries and the view does not show that. @internal */
  readonly hasShifted?: boolean
  /** Updates a log that is a copy. Undefined for a server's own log. */
  refresh?(): void
  /** Updates a log that is a copy, if its entry at this index is out of date. */
  confirm?(index: number): void
}

/**
 * The entry that a server has at an index, or had when it committed or applied it; undefined if no check has read it.
 * @internal
 */
export interface Place {
  readonly node: string
  readonly index: number
  readonly entry: LogEntry | undefined
}

export function lastIndexOf({ snapshotIndex, entries }: LogView): number {
  return snapshotIndex + entries.length
}

/** Returns the entry at an index; undefined beyond the end, and if a snapshot replaced it. */
export function entryAt({ snapshotIndex, entries }: LogView, index: number): LogEntry | undefined {
  return entries[index - snapshotIndex - 1]
}

/**
 * Returns the entry at an index after verifying it against the server's log, because the copy of a long log may be
 * stale. Use it if a check reads the entry only once.
 */
export function readFreshEntry(log: LogView, index: number): LogEntry | undefined {
  log.confirm?.(index)
  return entryAt(log, index)
}

/** Returns whether two entries have the same term and an equal command. */
export function isSameEntry(a: LogEntry | undefined, b: LogEntry | undefined): boolean {
  if (a === b) return true
  if (a === undefined || b === undefined || a.term !== b.term) return false
  return sameValue(a.command, b.command) && sameValue(a.configuration, b.configuration)
}

/** Formats an entry for a violation message. */
export function formatEntry(entry: LogEntry | undefined): string {
  if (entry === undefined) return 'nothing'
  return `${formatCommand(entry)} (term ${entry.term})`
}

/** Returns a remark that shows where the commands of two entries differ, if `formatEntry` prints the same for both. */
export function formatEntryDifference(a: LogEntry | undefined, b: LogEntry | undefined): string {
  if (a === undefined || b === undefined || formatCommand(a) !== formatCommand(b)) return ''
  return formatFirstDifference(toJson(a.command), toJson(b.command))
}

function formatCommand({ command, configuration }: LogEntry): string {
  if (configuration !== undefined) return `the configuration ${configuration.voters.join(' ')}`
  if (command === null) return 'no command'
  const { client, serial } = command as Partial<typeof command>
  if (client !== undefined && serial !== undefined) return `request ${serial} of ${client}`
  const text = toJson(command) ?? 'a command'
  return text.length > 60 ? `${text.slice(0, 57)}...` : text
}
