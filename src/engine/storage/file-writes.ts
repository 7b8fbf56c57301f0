/** Tracks a program's files, so that the disk can treat them as a file system does. */
import type { FileSystemDisk } from '../kernel/disk.js'
import type { RandomStream } from '../kernel/index.js'
import type { DiskCondition, FileContents, PendingWrite } from './file-contents.js'

/** The unit that a disk writes atomically. */
const SECTOR_BYTES = 512

/** A write of a file's content. The bytes are latin1 text. */
interface ContentRecord {
  readonly at: number
  readonly bytes: string
}

export class FileWrites implements FileSystemDisk {
  isSimple = false
  protectsRenames = true
  journal: string | undefined
  issuedAt = 0
  /** The file that the announced write renames over another one. */
  replacement: string | undefined
  /** The size of each changed file before its latest write, by the name of its records on the disk. */
  private readonly sizes = new Map<string, number>()

  constructor(
    private readonly conditions: readonly DiskCondition[],
    private readonly files: ReadonlyMap<string, FileContents>,
  ) {}

  /** Whether a process has written to a file. */
  get isWritten(): boolean {
    return this.sizes.size > 0
  }

  beginWrite(file: string, size: number, replacement?: string): void {
    this.sizes.set(file, size)
    this.replacement = this.protectsRenames ? replacement : undefined
  }

  /** Returns the size of a file before its latest write; undefined for other records, and for all simple files. */
  sizeOf(file: string): number | undefined {
    return this.isSimple ? undefined : this.sizes.get(file)
  }

  /** Divides writes into the groups that reach the disk in order. A file system writes each file back on its own. */
  groupByOrder(writes: readonly PendingWrite[]): Iterable<PendingWrite[]> {
    const groups = new Map<string | undefined, PendingWrite[]>()
    for (const write of writes) {
      // The records of a file are truncated when it is deleted. That must not survive without the deletion.
      const file = write.kind === 'truncate' ? this.journal : write.file
      const key = write.fileSize === undefined ? undefined : file
      if (!groups.get(key)?.push(write)) groups.set(key, [write])
    }
    return groups.values()
  }

  /** Orders the unflushed content of the announced replacement before its rename, as ext4's `auto_da_alloc` does. */
  orderBefore(rename: PendingWrite, pending: readonly PendingWrite[]): void {
    for (const write of pending) if (write.file === this.replacement) write.precedes ??= rename
    this.replacement = undefined
  }

  hasRecords(file: string): boolean {
    return Boolean(this.files.get(file)?.records.length)
  }

  countFitting(at: number, length: number, size: number): number {
    const filling = this.conditions.find(
      ({ trouble }) => trouble.kind === 'full' && trouble.fits !== undefined,
    )
    if (filling?.trouble.kind !== 'full' || at + length <= size) return length
    const overwritten = Math.max(0, size - at)
    const added = Math.floor((length - overwritten) * filling.trouble.fits!)
    filling.trouble.fits = undefined
    filling.touched++
    return Math.min(length - 1, overwritten + added)
  }
}

/** Returns the number of bytes that a write puts into a file; 0 for other writes. */
export function countFileBytes({ record, fileSize }: PendingWrite): number {
  return fileSize === undefined ? 0 : ((record as Partial<ContentRecord> | undefined)?.bytes?.length ?? 0)
}

/** Returns a write of zeros for the bytes by which a write has extended its file, if it has. */
export function zeroAppendedBytes(write: PendingWrite): ContentRecord | undefined {
  const count = countFileBytes(write)
  if (count === 0) return undefined
  const record = write.record as ContentRecord
  const at = Math.max(record.at, write.fileSize!)
  const added = record.at + count - at
  return added > 0 ? Object.freeze({ ...record, at, bytes: '\0'.repeat(added) }) : undefined
}

/**
 * Returns the part of a write that survives a tear, if any. Existing data changes only in whole sectors. Appended data may end anywhere,
 * because a real log has records that cross the end of a page, and a test would rarely write enough to get one.
 */
export function tearFileWrite(
  { record, fileSize }: PendingWrite,
  random: RandomStream,
): ContentRecord | undefined {
  const { at, bytes = '' } = record as Partial<ContentRecord>
  if (bytes.length < 2) return undefined
  const cut = at! + random.int(1, bytes.length - 1)
  const end = cut < fileSize! ? cut - (cut % SECTOR_BYTES) : cut
  return end > at!
    ? Object.freeze({ ...(record as ContentRecord), bytes: bytes.slice(0, end - at!) })
    : undefined
}
