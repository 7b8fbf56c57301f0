import { RedisError } from '../resp/reply.js'

/** The id of an entry: its time, ms, and its number within that millisecond. */
export interface Id {
  readonly ms: number
  readonly n: number
}

/** An entry of a stream. `fields` alternates names and values. */
export interface StreamEntry extends Id {
  readonly fields: readonly string[]
}

/** An entry that a consumer has received but not acknowledged. */
export interface Pending extends Id {
  consumer: string
  deliveredAt: number
  deliveries: number
}

/** A group of consumers that share the entries of a stream. */
export interface Group {
  last: Id
  /** How many entries were added up to `last`, if that is known. */
  read: number | undefined
  /** Sorted by id. */
  pending: Pending[]
  /** The time at which each consumer was last active, by name. */
  readonly consumers: Map<string, number>
}

export const ZERO: Id = { ms: 0, n: 0 }
export const LAST: Id = { ms: Infinity, n: Infinity }

export const idText = ({ ms, n }: Id): string => `${ms}-${n}`

export const compareIds = (a: Id, b: Id): number =>
  a.ms === b.ms ? Math.sign(a.n - b.n) : Math.sign(a.ms - b.ms)

/** @throws RedisError when the text is not an id */
export function idOf(text: string, withoutNumber = 0): Id {
  const [, ms, n] = /^(\d{1,20})(?:-(\d{1,20}))?$/.exec(text) ?? []
  if (ms === undefined) throw new RedisError('ERR Invalid stream ID specified as stream command argument')
  return { ms: Number(ms), n: n === undefined ? withoutNumber : Number(n) }
}

export interface StreamData {
  readonly entries: readonly StreamEntry[]
  readonly last: Id
  readonly deleted: Id
  readonly added: number
  readonly groups: readonly {
    readonly name: string
    readonly last: Id
    readonly read?: number | undefined
    readonly pending: readonly Pending[]
    readonly consumers: readonly (readonly [name: string, seenAt: number])[]
  }[]
}

export class Stream {
  entries: StreamEntry[] = []
  last: Id = ZERO
  deleted: Id = ZERO
  added = 0
  readonly groups = new Map<string, Group>()

  /** Returns the index of the first entry with this id or a later one. */
  place(id: Id): number {
    let low = 0
    let high = this.entries.length
    while (low < high) {
      const middle = (low + high) >> 1
      if (compareIds(this.entries[middle], id) < 0) low = middle + 1
      else high = middle
    }
    return low
  }

  /** Returns the entries between two ids, both included. */
  between(from: Id, to: Id): readonly StreamEntry[] {
    const begin = this.place(from)
    const end = this.place(to)
    const included = this.entries[end] !== undefined && compareIds(this.entries[end], to) === 0
    return this.entries.slice(begin, included ? end + 1 : end)
  }

  after({ ms, n }: Id, count = Infinity): readonly StreamEntry[] {
    const begin = this.place({ ms, n: n + 1 })
    return this.entries.slice(begin, begin + count)
  }

  find(id: Id): StreamEntry | undefined {
    const entry = this.entries[this.place(id)]
    return entry !== undefined && compareIds(entry, id) === 0 ? entry : undefined
  }

  add(id: Id, fields: readonly string[]): void {
    this.entries.push({ ...id, fields })
    this.last = id
    this.added++
  }

  delete(id: Id): boolean {
    if (this.find(id) === undefined) return false
    this.entries.splice(this.place(id), 1)
    if (compareIds(id, this.deleted) > 0) this.deleted = id
    return true
  }

  /** Returns whether `XDEL` has left a gap at an id or after it. */
  hasGapFrom(id: Id): boolean {
    const { entries, deleted } = this
    return entries.length > 0 && compareIds(entries[0], deleted) <= 0 && compareIds(id, deleted) <= 0
  }

  /** Returns how many entries were ever added up to an id. Like Redis, it knows this only at both ends of the stream. */
  addedUpTo(id: Id): number | undefined {
    const { entries, added } = this
    const toLast = compareIds(id, this.last)
    if (added === 0 || toLast === 0 || (toLast < 0 && entries.length === 0)) return added
    if (toLast > 0 || this.hasGapFrom(ZERO)) return undefined
    const toFirst = compareIds(id, entries[0])
    return toFirst > 0 ? undefined : added - entries.length + Number(toFirst === 0)
  }

  /** Returns a copy of the stream as plain data. */
  get data(): StreamData {
    const { entries, last, deleted, added } = this
    const groups = [...this.groups].map(([name, { pending, consumers, ...position }]) => ({
      name,
      ...position,
      pending: pending.map((one) => ({ ...one })),
      consumers: [...consumers],
    }))
    return { entries: [...entries], last, deleted, added, groups }
  }

  static of({ entries, last, deleted, added, groups }: StreamData): Stream {
    const stream = Object.assign(new Stream(), { entries: [...entries], last, deleted, added })
    for (const { name, last: delivered, read, pending, consumers } of groups)
      stream.groups.set(name, {
        last: delivered,
        read,
        pending: pending.map((one) => ({ ...one })),
        consumers: new Map(consumers),
      })
    return stream
  }
}
