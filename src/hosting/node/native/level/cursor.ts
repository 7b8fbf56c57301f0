import { type Bytes, type Entry, rank, type Snapshot } from './table.js'

/** The options of a call, as the package passes them. */
export type Options = Readonly<Record<string, unknown>>

/** The keys from `from` up to, but without, `to`. */
export interface Range {
  readonly from: Bytes | undefined
  readonly to: Bytes | undefined
}

/** Returns the lowest key above this one. */
export const after = (key: Bytes | undefined): Bytes | undefined => (key === undefined ? key : `${key}\0`)

/** The bytes after which one read of an iterator, or one batch of `clear`, ends. */
const HIGH_WATER_MARK = 16_384

/** A position in a snapshot. */
export class Cursor {
  /** Whether a read has found no more entries. */
  isFinished = false
  /** Whether it has read since its creation or the last `seek`. */
  hasRead = false
  private readonly isReverse: boolean
  private position: number
  /** The number of entries that the option `limit` still allows; negative without a limit. */
  private left: number

  constructor(
    private readonly entries: Snapshot,
    private readonly range: Range,
    readonly options: Options,
  ) {
    this.isReverse = options.reverse === true
    this.left = Number.isFinite(options.limit) ? Number(options.limit) | 0 : -1
    const end = range.to === undefined ? entries.length : rank(entries, range.to)
    this.position = this.isReverse ? end - 1 : rank(entries, range.from ?? '')
  }

  seek(key: Bytes): void {
    this.isFinished = this.hasRead = false
    if (!this.includes(key)) this.position = -1
    else this.position = this.isReverse ? rank(this.entries, after(key)!) - 1 : rank(this.entries, key)
  }

  /** Returns the next entries. Keys or values that the options exclude are empty. */
  read(count: number, mostBytes: unknown = HIGH_WATER_MARK): Entry[] {
    const { keys, values } = this.options
    const found: Entry[] = []
    let size = 0
    this.hasRead = true
    do {
      const entry: Entry | undefined = this.entries[this.position]
      this.isFinished = entry === undefined || this.left === 0 || !this.includes(entry[0])
      if (this.isFinished) break
      const key = keys === false ? '' : entry[0]
      const value = values === false ? '' : entry[1]
      found.push([key, value])
      size += key.length + value.length
      this.left--
      this.position += this.isReverse ? -1 : 1
    } while (found.length < count && size <= Number(mostBytes))
    return found
  }

  private includes(key: Bytes): boolean {
    const { from = '', to } = this.range
    return key >= from && (to === undefined || key < to)
  }
}
