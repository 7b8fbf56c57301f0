/**
 * Stores the results of `Durable.once`. Recent results are the second record of the value's file, so a single write holds a change and its
 * result. When there are many, they are appended to an archive file. So the size of a write does not grow with the number of earlier
 * requests.
 */
import type { Disk } from '../../../engine/kernel/index.js'
import {
  createSessionTable,
  mergeSessions,
  type Session,
  type SessionTable,
  copySession,
} from './session-table.js'

/** The number of deduplication entries in a `Durable`'s main file at which they move to its archive file. */
const MAX_RECENT_SESSIONS = 64
/** Deduplication entries also move to the archive file once their lists of executed serial numbers have this total length. */
const MAX_RECENT_RANGE_LENGTH = 768
/**
 * The key under which a stored session table keeps its metadata. No client has the empty name, so a server that knows no metadata can
 * still read the table.
 */
const METADATA_KEY = ''

export interface StoredResults {
  /** The sessions in the main file. Each change replaces this table, so that the change can be undone. */
  readonly recent: SessionTable
  readonly older: SessionTable
  /** The number of sessions in all records of the archive file, including outdated ones. */
  readonly written: number
  readonly olderCount: number
}

const getArchiveFile = (file: string): string => `${file}.answers`

/** Loads the request results that `Durable.once` has saved. @param record - the second record of the main file */
export function readStoredResults(disk: Disk, file: string, record: unknown): StoredResults | undefined {
  if (record === undefined) return undefined
  const { [METADATA_KEY]: lists, ...sessions } = record as Record<string, unknown>
  const { executed = {}, hasOlder = false } = (lists ?? {}) as Partial<TableMetadata>
  const recent = sessions as SessionTable
  for (const [name, numbers] of Object.entries(executed))
    recent[name] = { ...recent[name], executed: numbers }
  let answers: StoredResults = { ...createEmptyResults(), recent }
  // The archive's last record may repeat the recent sessions, if a crash has interrupted their move.
  const moved = hasOlder ? disk.recover<SessionTable>(getArchiveFile(file)) : []
  for (const table of moved) answers = { ...mergeIntoArchive(answers, table), recent }
  return answers
}

export const createEmptyResults = (): StoredResults => ({
  recent: {},
  older: createSessionTable(),
  written: 0,
  olderCount: 0,
})

export function addSession(answers: StoredResults, name: string, session: Session): StoredResults {
  const { recent } = answers
  const earlier = Object.hasOwn(recent, name) ? copySession(recent[name]) : undefined
  return { ...answers, recent: { ...recent, [name]: mergeSessions(earlier, session) } }
}

interface TableMetadata {
  readonly executed: Readonly<Record<string, number[]>>
  readonly hasOlder: boolean
}

/** Returns the record that stores the recent sessions (`whole`), and the same record without metadata (`plain`). */
export function serializeRecentSessions({ recent, written }: StoredResults): {
  readonly whole: object
  readonly plain: SessionTable
} {
  const plain: SessionTable = {}
  const executed: Record<string, number[]> = {}
  for (const name in recent) {
    const { serial, result, executed: numbers } = recent[name]
    plain[name] = { serial, result }
    if (numbers !== undefined) executed[name] = numbers
  }
  return {
    plain,
    whole: { ...plain, [METADATA_KEY]: { executed, hasOlder: written > 0 } satisfies TableMetadata },
  }
}

/**
 * Moves the deduplication entries from a `Durable`'s main file to its archive file if there are too many. Do not call it during an update,
 * when some entries may not be on disk yet.
 */
export function archiveIfFull(answers: StoredResults, disk: Disk, file: string): StoredResults {
  const sessions = Object.values(answers.recent)
  const numbers = sessions.reduce((sum, { executed }) => sum + (executed?.length ?? 0), 0)
  if (sessions.length < MAX_RECENT_SESSIONS && numbers < MAX_RECENT_RANGE_LENGTH) return answers
  const { recent, older, written, olderCount } = answers
  // Rewrite the archive once most of it is outdated. The first move also replaces any file that an interrupted move has left.
  const isRewritten = written === 0 || written > 2 * olderCount
  if (isRewritten) {
    const copy = Object.entries(older).map(([name, session]) => [name, copySession(session)] as const)
    disk.replace(getArchiveFile(file), [Object.fromEntries(copy), recent])
  } else disk.append(getArchiveFile(file), recent)
  disk.flush()
  return mergeIntoArchive({ ...answers, written: isRewritten ? olderCount : written }, recent)
}

/** Merges sessions into `older`, and clears `recent`. Merging the same sessions again changes nothing. */
function mergeIntoArchive({ older, written, olderCount }: StoredResults, table: SessionTable): StoredResults {
  const entries = Object.entries(table)
  for (const [name, session] of entries) {
    const earlier = older[name] as Session | undefined
    if (earlier === undefined) olderCount++
    if (earlier === undefined || earlier.serial < session.serial)
      older[name] = mergeSessions(earlier, session)
  }
  return { recent: {}, older, written: written + entries.length, olderCount }
}
