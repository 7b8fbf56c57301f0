/** A server's replicated log, as in Raft, after a change: the terms of its entries, and how many are committed. @public */
export interface LogChange {
  /** The time at which the log changed, ms of virtual time. */
  readonly at: number
  readonly node: string
  /** The index of the first entry; larger than 1 after a snapshot. */
  readonly first: number
  /** The terms of the entries, run-length encoded. */
  readonly terms: readonly (readonly [term: number, entries: number])[]
  /** The index of the last committed entry, if the server has a field for it. */
  readonly committed?: number
}

type LogFields = Readonly<Record<string, unknown>>

const LOG_FIELD_NAMES = ['log', 'entries'] as const
const TERM_FIELD_NAMES = ['term', 'epoch', 'view'] as const
const COMMIT_FIELD_NAMES = ['commitIndex', 'committed', 'committedIndex'] as const
const SNAPSHOT_FIELD_NAMES = ['snapshotIndex', 'lastIncludedIndex'] as const

/** Returns whether a process field with this name holds a replicated log or its commit index, such as `log` or `commitIndex`. */
export function isLogFieldName(name: string): boolean {
  return ([...LOG_FIELD_NAMES, ...COMMIT_FIELD_NAMES] as readonly string[]).includes(name)
}

/** Finds a Raft-style log among a process's fields by common names: an array of entries with terms, or `{ entries, snapshotIndex }`. */
export function findReplicatedLog(process: object): Omit<LogChange, 'at' | 'node'> | undefined {
  const fields = process as LogFields
  const value = LOG_FIELD_NAMES.map((name) => fields[name]).find(
    (one) => typeof one === 'object' && one !== null,
  )
  if (value === undefined) return undefined
  const entries: unknown = Array.isArray(value) ? value : (value as LogFields).entries
  if (!Array.isArray(entries)) return undefined
  const before =
    SNAPSHOT_FIELD_NAMES.map((name) => (value as LogFields)[name]).find((one) => typeof one === 'number') ?? 0
  const numbers = entries.map(getEntryTerm)
  // Skip the dummy entry that many implementations keep at index 0 to make their log 1-based.
  if (numbers.length > 0 && !numbers[0]) numbers.shift()
  if (!numbers.every((term) => term !== undefined)) return undefined
  const committed = COMMIT_FIELD_NAMES.map((name) => fields[name]).find((one) => typeof one === 'number')
  return {
    first: before + 1,
    terms: encodeRunLengths(numbers),
    ...(committed !== undefined && { committed }),
  }
}

function getEntryTerm(entry: unknown): number | undefined {
  if (typeof entry !== 'object' || entry === null) return undefined
  const term = TERM_FIELD_NAMES.map((name) => (entry as LogFields)[name]).find(
    (one) => typeof one === 'number',
  )
  return term
}

function encodeRunLengths(numbers: readonly number[]): [number, number][] {
  const groups: [number, number][] = []
  for (const term of numbers) {
    const last = groups.at(-1)
    if (last?.[0] === term) last[1]++
    else groups.push([term, 1])
  }
  return groups
}
