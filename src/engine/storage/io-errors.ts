/**
 * Fails flushes and reads with EIO. Linux marks the pages of a failed flush as clean, so no later flush writes them, and reads see them
 * while they are cached (Linux, `Documentation/filesystems/vfs.rst`; Rebello et al., Can Applications Recover from fsync Failures?, ATC 2020).
 */
import type { FailingDisk, IoOperation, LostWrite } from '../kernel/disk.js'
import { DiskIoError } from '../kernel/disk-io-error.js'
import type { Micros } from '../kernel/index.js'
import { FileContents, type PendingWrite, undoWrite } from './file-contents.js'
import { countFileBytes, zeroAppendedBytes } from './file-writes.js'

/** An active `io-error` fault. */
interface IoErrorRule {
  readonly on: IoOperation
  /** Counts down with each operation. If it is set, only the operation that takes it to 0 fails. */
  left: number | undefined
  readonly touch: { touched: number }
}

/** The place of a lost record, until the later ones have been written behind it. */
const HOLE = Symbol('hole')

export class IoErrors implements FailingDisk {
  readonly rules = new Set<IoErrorRule>()
  /** For each file whose flush has failed, the writes of that flush and all later ones. */
  readonly histories = new Map<string, PendingWrite[]>()
  private readonly failed = new Set<PendingWrite>()

  constructor(
    private readonly files: Map<string, FileContents>,
    private readonly disk: {
      /** Returns the writes that are not durable at this time, and belong to no flush in progress. */
      listUnflushed(now: Micros): PendingWrite[]
      /** Decides whether a file keeps the length of its failed appends, as in ext4 and XFS. btrfs restores the old one. */
      keepsLength(): boolean
      /** Makes sure that neither a flush nor a crash treats the writes to a file so far. */
      forget(file: string): void
    },
  ) {}

  assertRead(file: string): void {
    if (this.files.get(file)?.records.length && this.strikes('read')) throw new DiskIoError('read', file)
  }

  assertFlush(now: Micros, file?: string, addsData = false): void {
    const writes = this.disk.listUnflushed(now).filter((write) => write.file === (file ?? write.file))
    // The size and the times of a program's file are in the journal of its file system.
    const data = writes.filter((write) => write.fileSize === undefined || countFileBytes(write) > 0)
    if ((data.length === 0 && !addsData) || !this.strikes('flush')) return
    for (const name of new Set(writes.map((write) => write.file))) {
      this.disk.forget(name)
      if (!this.histories.has(name))
        this.histories.set(
          name,
          writes.filter((write) => write.file === name),
        )
    }
    for (const write of data) this.failed.add(write)
    throw new DiskIoError('flush', file ?? data[0].file)
  }

  /**
   * Removes the writes of failed flushes from their files, and returns them. The other writes to these files become durable.
   *
   * @param undone - the writes that a crash has already undone
   */
  dropCache(undone: readonly PendingWrite[] = []): LostWrite[] {
    const appends = [...this.failed].filter((write) => zeroAppendedBytes(write) !== undefined)
    const longer = [...new Set(appends.map(({ file }) => file))].filter(() => this.disk.keepsLength())
    const zeroed = new Set(appends.filter(({ file }) => longer.includes(file)))
    const lost = [...this.failed].map((write): LostWrite => {
      const { file, kind, record } = write
      return { file, kind, record, hasFailed: true, ...(zeroed.has(write) && { leavesZeros: true }) }
    })
    for (const [file, history] of this.histories) {
      const writes = history.filter((write) => !undone.includes(write))
      for (const write of writes.toReversed()) undoWrite(this.files, write)
      let contents = this.files.get(file)!
      for (const write of writes) {
        if (zeroed.has(write)) contents = redoWrite(contents, { ...write, record: zeroAppendedBytes(write) })
        else if (!this.failed.has(write)) contents = redoWrite(contents, write)
      }
      for (let i; (i = contents.records.lastIndexOf(HOLE)) >= 0;) contents.remove(i)
      this.files.set(file, contents)
      this.disk.forget(file)
    }
    this.histories.clear()
    this.failed.clear()
    return lost
  }

  private strikes(operation: IoOperation): boolean {
    const [rule] = [...this.rules].filter(
      (one) => one.on === operation && (one.left === undefined || --one.left === 0),
    )
    if (rule !== undefined) rule.touch.touched++
    return rule !== undefined
  }
}

/** Repeats a write at its original position, so that a truncation still removes the records that the process meant. */
function redoWrite(contents: FileContents, { kind, at, record }: PendingWrite): FileContents {
  if (kind === 'replace') return new FileContents([...(record as unknown[])])
  contents.cut(at)
  if (kind === 'truncate') return contents
  while (contents.records.length < at) contents.records.push(HOLE)
  contents.records.push(record)
  return contents
}
