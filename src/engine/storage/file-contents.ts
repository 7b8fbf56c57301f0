import type { Micros } from '../kernel/index.js'

/** Describes how a record on disk is corrupted or torn. */
interface RecordDamage {
  readonly torn: boolean
  /** The record's content as `readUnchecked` returns it, without checksum verification. */
  readonly value: unknown
  /** Called when a process reads the damaged record, so that the fault counts as having had an effect. */
  readonly met: () => void
}

/** The records of one file, and the damage to those whose checksums do not match. */
export class FileContents {
  constructor(
    readonly records: unknown[] = [],
    /** The damaged records by position. This map is nearly always empty. */
    readonly flaws = new Map<number, RecordDamage>(),
  ) {}

  /** Keeps the first `length` records and returns the others. */
  cut(length: number): FileContents {
    const rest = new FileContents(this.records.splice(length))
    for (const [index, flaw] of this.flaws) {
      if (index < length) continue
      this.flaws.delete(index)
      rest.flaws.set(index - length, flaw)
    }
    return rest
  }

  /** Adds the records of another file at the end. */
  add(other: FileContents): void {
    const { length } = this.records
    for (const record of other.records) this.records.push(record)
    for (const [index, flaw] of other.flaws) this.flaws.set(length + index, flaw)
  }

  /** Removes one record. Later records move up. */
  remove(index: number): void {
    const after = this.cut(index + 1)
    this.cut(index)
    this.add(after)
  }
}

/** One write that a crash may still undo. */
export interface PendingWrite {
  readonly file: string
  readonly kind: 'append' | 'truncate' | 'replace'
  /** The record this write added, when it is an `append`. */
  readonly record: unknown
  /** The records that a `truncate` or `replace` has removed, kept so that a crash can restore them. */
  readonly removed: FileContents | null
  /** The index of the first record in the file that this write changes. */
  at: number
  /** The time before which the write has not happened, because its thread still waits, microseconds. */
  issuedAt: Micros
  /** The time from which the write survives a crash, microseconds; Infinity before a flush has begun. */
  safeFrom: Micros
  /** The time from which the write is durable even without a flush, microseconds. */
  readonly writtenBack: Micros
  /** The size of the file before this write, if it changes a program's file or the journal of its file system. */
  readonly fileSize: number | undefined
  /** The `lying-flush` fault, if a flush has falsely reported this write as durable. */
  claimedUnder: DiskCondition | null
  /** The rename that makes this write durable with itself, unless `partial-write` reorders them. */
  precedes: PendingWrite | undefined
}

/** Undoes a write. All later writes to its file must have been undone. */
export function undoWrite(files: Map<string, FileContents>, { file, kind, removed, at }: PendingWrite): void {
  if (kind === 'append') files.get(file)!.cut(at)
  else if (kind === 'truncate') files.get(file)!.add(removed!)
  else files.set(file, removed!)
}

/** An impairment of a disk. @public */
export type DiskTrouble =
  /** A flush takes this much longer, ms. */
  | { readonly kind: 'slow'; readonly by: number }
  /** The disk has no space left. */
  | {
      readonly kind: 'full'
      /** Counts down with each write. If it is set, only the write that takes it to 0 fails. @internal */
      writesLeft?: number | undefined
      /** While it is set, the disk is not yet full: this fraction of the next write that extends a file fits. @internal */
      fits?: number | undefined
    }
  /** A flush returns immediately and makes no write durable. */
  | { readonly kind: 'lying-flush' }
  /** A crash leaves the first unflushed record half-written, so that it fails its checksum. */
  | { readonly kind: 'torn-write' }
  /** A crash keeps only the first few unflushed writes. */
  | { readonly kind: 'partial-write' }

/** An active disk impairment, and how often it has had an effect. @public */
export interface DiskCondition {
  readonly trouble: DiskTrouble
  touched: number
}
