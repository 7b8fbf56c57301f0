/** The log of a server: the terms of its entries, and how many of them are committed. @public */
export interface LogChange {
  /** ms of virtual time. */
  readonly at: number
  readonly node: string
  /** The index of the first entry; larger than 1 after a snapshot. */
  readonly first: number
  /** The terms of the entries, run-length encoded. */
  readonly terms: readonly (readonly [term: number, entries: number])[]
  /** The index of the last committed entry, if the server has a field for it. */
  readonly committed?: number
}

type Fields = Readonly<Record<string, unknown>>

const logs = ['log', 'entries'] as const
const terms = ['term', 'epoch', 'view'] as const
const commits = ['commitIndex', 'committed', 'committedIndex'] as const
const snapshots = ['snapshotIndex', 'lastIncludedIndex'] as const

/** Returns whether a field can change what `logOf` returns. */
export function isPartOfLog(name: string): boolean {
  return ([...logs, ...commits] as readonly string[]).includes(name)
}

/** Finds the log of a process: an array whose entries have a term, or an object that contains one with the index of its snapshot. */
export function logOf(process: object): Omit<LogChange, 'at' | 'node'> | undefined {
  const fields = process as Fields
  const value = logs.map((name) => fields[name]).find((one) => typeof one === 'object' && one !== null)
  if (value === undefined) return undefined
  const entries: unknown = Array.isArray(value) ? value : (value as Fields).entries
  if (!Array.isArray(entries)) return undefined
  const before = snapshots.map((name) => (value as Fields)[name]).find((one) => typeof one === 'number') ?? 0
  const numbers = entries.map(termOf)
  // A placeholder at index 0 gives the first entry the index 1.
  if (numbers.length > 0 && !numbers[0]) numbers.shift()
  if (!numbers.every((term) => term !== undefined)) return undefined
  const committed = commits.map((name) => fields[name]).find((one) => typeof one === 'number')
  return {
    first: before + 1,
    terms: grouped(numbers),
    ...(committed !== undefined && { committed }),
  }
}

function termOf(entry: unknown): number | undefined {
  if (typeof entry !== 'object' || entry === null) return undefined
  const term = terms.map((name) => (entry as Fields)[name]).find((one) => typeof one === 'number')
  return term
}

function grouped(numbers: readonly number[]): [number, number][] {
  const groups: [number, number][] = []
  for (const term of numbers) {
    const last = groups.at(-1)
    if (last?.[0] === term) last[1]++
    else groups.push([term, 1])
  }
  return groups
}
