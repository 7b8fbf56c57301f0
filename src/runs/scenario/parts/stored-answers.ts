/**
 * Stores the results of `Durable.once`. Recent results are the second record of the value's file, so a single write holds a change and its
 * result. When there are many, they are appended to an archive file. So the size of a write does not grow with the number of earlier
 * requests.
 */
import type { Disk } from '../../../engine/kernel/index.js'
import { emptyTable, joined, type Session, type Table, withOwnList } from './answer-table.js'

/** The number of recent sessions at which they move to the archive file. */
const MOST_SESSIONS = 64
/** The total length of the `executed` arrays at which recent sessions move to the archive file. */
const MOST_NUMBERS = 768
/** The key of the `executed` arrays in a stored table. No session has this name, so version 1.1 can read the table. */
const LISTS = ''

export interface Answers {
  /** The sessions in the main file. Each change replaces this table, so that the change can be undone. */
  readonly recent: Table
  readonly older: Table
  /** The number of sessions in all records of the archive file, including outdated ones. */
  readonly written: number
  readonly olderCount: number
}

const secondFile = (file: string): string => `${file}.answers`

/** Loads the stored results. @param record - the second record of the main file */
export function readAnswers(disk: Disk, file: string, record: unknown): Answers | undefined {
  if (record === undefined) return undefined
  const { [LISTS]: lists, ...sessions } = record as Record<string, unknown>
  const { executed = {}, hasOlder = false } = (lists ?? {}) as Partial<Lists>
  const recent = sessions as Table
  for (const [name, numbers] of Object.entries(executed))
    recent[name] = { ...recent[name], executed: numbers }
  let answers: Answers = { ...noAnswers(), recent }
  // The archive's last record may repeat the recent sessions, if a crash has interrupted their move.
  const moved = hasOlder ? disk.recover<Table>(secondFile(file)) : []
  for (const table of moved) answers = { ...withOlder(answers, table), recent }
  return answers
}

export const noAnswers = (): Answers => ({ recent: {}, older: emptyTable(), written: 0, olderCount: 0 })

export function withSession(answers: Answers, name: string, session: Session): Answers {
  const { recent } = answers
  const earlier = Object.hasOwn(recent, name) ? withOwnList(recent[name]) : undefined
  return { ...answers, recent: { ...recent, [name]: joined(earlier, session) } }
}

interface Lists {
  readonly executed: Readonly<Record<string, number[]>>
  readonly hasOlder: boolean
}

/** Returns the record that stores the recent sessions (`whole`), and the same record in the format of version 1.1 (`plain`). */
export function recordsOf({ recent, written }: Answers): { readonly whole: object; readonly plain: Table } {
  const plain: Table = {}
  const executed: Record<string, number[]> = {}
  for (const name in recent) {
    const { serial, result, executed: numbers } = recent[name]
    plain[name] = { serial, result }
    if (numbers !== undefined) executed[name] = numbers
  }
  return { plain, whole: { ...plain, [LISTS]: { executed, hasOlder: written > 0 } satisfies Lists } }
}

/** Moves the recent sessions to the archive file if there are many. Call it only between changes, when all of them are on the disk. */
export function afterMove(answers: Answers, disk: Disk, file: string): Answers {
  const sessions = Object.values(answers.recent)
  const numbers = sessions.reduce((sum, { executed }) => sum + (executed?.length ?? 0), 0)
  if (sessions.length < MOST_SESSIONS && numbers < MOST_NUMBERS) return answers
  const { recent, older, written, olderCount } = answers
  // Rewrite the archive once most of it is outdated. The first move also replaces any file that an interrupted move has left.
  const isRewritten = written === 0 || written > 2 * olderCount
  if (isRewritten) {
    const copy = Object.entries(older).map(([name, session]) => [name, withOwnList(session)] as const)
    disk.replace(secondFile(file), [Object.fromEntries(copy), recent])
  } else disk.append(secondFile(file), recent)
  disk.flush()
  return withOlder({ ...answers, written: isRewritten ? olderCount : written }, recent)
}

/** Merges sessions into `older`, and clears `recent`. Merging the same sessions again changes nothing. */
function withOlder({ older, written, olderCount }: Answers, table: Table): Answers {
  const entries = Object.entries(table)
  for (const [name, session] of entries) {
    const earlier = older[name] as Session | undefined
    if (earlier === undefined) olderCount++
    if (earlier === undefined || earlier.serial < session.serial) older[name] = joined(earlier, session)
  }
  return { recent: {}, older, written: written + entries.length, olderCount }
}
