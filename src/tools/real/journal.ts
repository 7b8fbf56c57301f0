import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import type { FolderLock } from './folder-lock.js'
import { type Change, headingOf, lineOf, markOf, readJournal } from './journal-format.js'

/** The bytes that a journal may have beyond twice its records, before it is compacted. */
const SLACK = 4 * 2 ** 20
/** The time between two updates of the mark, ms. Each makes a flush write one more page. */
const MARK_EVERY = 100

function flushFolder(folder: string): void {
  // Windows cannot open a folder.
  if (process.platform === 'win32') return
  const fd = fs.openSync(folder, 'r')
  try {
    fs.fsyncSync(fd)
  } finally {
    fs.closeSync(fd)
  }
}

/** Creates a folder if it is missing, so that a crash keeps it. Returns its real path. */
export function createFolder(folder: string): string {
  const created = fs.mkdirSync(resolve(folder), { recursive: true, mode: 0o700 })
  if (created !== undefined)
    for (let one = resolve(folder); one.length >= created.length; one = dirname(one))
      flushFolder(dirname(one))
  return fs.realpathSync(folder)
}

function* chunksOf(fd: number): Generator<Buffer> {
  for (let at = 0, length = 1; length > 0; at += length) {
    const chunk = Buffer.allocUnsafe(2 ** 18)
    length = fs.readSync(fd, chunk, 0, chunk.length, at)
    yield chunk.subarray(0, length)
  }
}

function overwrite(fd: number, bytes: Buffer, position: number): void {
  for (let at = 0; at < bytes.length;) at += fs.writeSync(fd, bytes, at, bytes.length - at, position + at)
}

/** The file of a disk. A new one is created by the first flush. */
export class Journal {
  /** The number of flushes since the disk was created. */
  flushes = 0
  /** Whether the file had version 1 when it was opened. */
  wasOfVersion1 = false
  readonly path: string
  /** One descriptor only appends, so that a process that has lost its lock overwrites nothing. The other writes the mark. */
  private file: { readonly appending: number; readonly marking: number } | undefined
  private size = 0
  /** The size from which it is compacted. */
  private largest = 0
  private markedAt = -Infinity

  constructor(
    private readonly lock: FolderLock,
    private readonly id: string,
    /** Returns the texts of changes that give all current records. */
    private readonly current: () => Iterable<string>,
  ) {
    this.path = join(lock.folder, 'journal')
  }

  /** Passes the stored changes to `apply`, and removes a torn last line. @throws InputError; CorruptRecordError */
  open(apply: (change: Change) => void, log: (text: string) => void): void {
    const { folder } = this.lock
    const names = fs.readdirSync(folder)
    for (const name of names)
      if (name.startsWith('journal.new')) fs.rmSync(join(folder, name), { force: true })
    if (!names.includes('journal')) return
    this.openFile()
    const { marking } = this.file!
    const { version, flushes, size, lastLine } = readJournal(chunksOf(marking), this.path, this.id, apply)
    const torn = fs.fstatSync(marking).size - size
    if (torn > 0) {
      log(`removes the last ${torn} bytes of ${this.path}: a crash has interrupted their write`)
      fs.ftruncateSync(marking, size)
    }
    // After a kill or a failed flush, the last line may be only in the cache of the operating system.
    overwrite(marking, lastLine, size - lastLine.length)
    fs.fsyncSync(marking)
    flushFolder(folder)
    ;[this.flushes, this.size, this.largest] = [flushes, size, SLACK]
    for (const text of this.current()) this.largest += 2 * text.length
    this.wasOfVersion1 = version === 1
    // The first flush rewrites a journal of version 1.
    if (version === 1) this.close()
    else this.mark()
  }

  /** Writes the changes of a flush, and returns when they are durable. */
  write(changes: string): void {
    if (this.lock.mayBeTaken) this.lock.check()
    if ((this.file === undefined || this.size > this.largest) && this.compact()) return
    if (performance.now() - this.markedAt >= MARK_EVERY) this.mark()
    const line = Buffer.from(lineOf(`${this.flushes + 1},${changes}`))
    fs.writeFileSync(this.file!.appending, line)
    fs.fsyncSync(this.file!.appending)
    this.size += line.length
    // Of two processes that write to the file, only the first acknowledges its line. This does not depend on the lock.
    if (fs.statSync(this.path).size !== this.size) throw new Error('another process has changed the file')
    this.flushes++
  }

  /** Notes that the flushes so far are complete. The note itself needs no flush, because an older one is true, too. */
  mark(): void {
    if (this.file === undefined) return
    this.markedAt = performance.now()
    overwrite(this.file.marking, Buffer.from(markOf(this.flushes)), headingOf(this.id).length)
  }

  /** Gives the file another name, so that the disk begins anew. */
  setAside(name: string): void {
    this.close()
    fs.renameSync(this.path, join(this.lock.folder, name))
  }

  close(): void {
    const { file } = this
    this.file = undefined
    if (file !== undefined) for (const fd of Object.values(file)) fs.closeSync(fd)
  }

  /** Replaces the journal by one that has only the current records. Returns false if there is no room for both. */
  private compact(): boolean {
    // A process that takes the lock deletes this file, so that it cannot replace the journal of that process.
    const path = `${this.path}.new-${randomBytes(4).toString('hex')}`
    try {
      this.size = this.writeCopy(path)
    } catch (error) {
      fs.rmSync(path, { force: true })
      if (this.file === undefined || !['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code!))
        throw error
      this.largest = this.size + SLACK
      return false
    }
    this.lock.check()
    this.close()
    fs.renameSync(path, this.path)
    flushFolder(this.lock.folder)
    this.openFile()
    this.lock.check()
    this.largest = SLACK + 2 * this.size
    this.flushes++
    return true
  }

  /** Returns the size of the copy. */
  private writeCopy(path: string): number {
    const fd = fs.openSync(path, 'w', 0o600)
    try {
      fs.writeFileSync(fd, headingOf(this.id) + markOf(this.flushes + 1))
      for (const text of this.current()) fs.writeFileSync(fd, lineOf(text))
      fs.writeFileSync(fd, lineOf(String(this.flushes + 1)))
      fs.fsyncSync(fd)
      return fs.fstatSync(fd).size
    } finally {
      fs.closeSync(fd)
    }
  }

  private openFile(): void {
    this.file = { marking: fs.openSync(this.path, 'r+'), appending: fs.openSync(this.path, 'a') }
  }
}
