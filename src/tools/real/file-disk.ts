import fs from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { checkLength, checkRecords, type Disk, DiskError } from '../../engine/kernel/disk.js'
import { reasonOf } from '../../engine/kernel/reason-of.js'
import { lock } from './folder-lock.js'
import { headingOf, lineOf, textsIn } from './journal.js'
import { decode, encode } from '../../engine/kernel/encoding.js'

/** The number of unflushed characters from which the disk flushes by itself, and the size from which a journal is compacted. */
const LARGE = 4 * 2 ** 20

class FailedDiskError extends DiskError {
  override readonly name = 'FailedDiskError'
}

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

/** Returns the text of a change: keep so many records of a file, and add these. */
const changeOf = (file: string, kept: number, records: readonly string[]): string =>
  `[${[JSON.stringify(file), kept, ...records].join()}]`

/** A disk in one journal, so that a crash keeps the order of writes to different files, as the simulated disk does. The records also stay in memory, as texts. */
export class FileDisk implements Disk {
  /** Is called after each flush, with its error if it has failed. */
  onFlush: (error?: Error) => void = () => undefined
  private readonly files = new Map<string, string[]>()
  private readonly path: string
  private readonly unlock: () => void
  private fd: number | undefined
  private unflushed = ''
  /** The characters in the journal: now, and after its last compaction. */
  private size = 0
  private compactSize = 0
  private failure: Error | undefined

  /** @throws InputError if the folder belongs to another node; CorruptRecordError if it is damaged */
  constructor(
    folder: string,
    private readonly id: string,
  ) {
    const created = fs.mkdirSync(resolve(folder), { recursive: true, mode: 0o700 })
    if (created !== undefined)
      for (let one = resolve(folder); one.length >= created.length; one = dirname(one))
        flushFolder(dirname(one))
    this.path = join(fs.realpathSync(folder), 'journal')
    this.unlock = lock(dirname(this.path))
    try {
      if (fs.existsSync(this.path))
        for (const text of textsIn(fs.readFileSync(this.path), this.path, id))
          for (const [file, kept, ...records] of JSON.parse(`[${text}]`) as [string, number, ...unknown[]][])
            this.apply(
              file,
              kept,
              records.map((record) => JSON.stringify(record)),
            )
      // After a kill or a failed flush, the last line may be only in the cache of the operating system.
      this.compact()
    } catch (error) {
      this.close()
      throw error
    }
  }

  read<R>(file: string): readonly R[] {
    return (this.files.get(file) ?? []).map(decode) as R[]
  }

  /** The constructor has removed a torn tail, and has checked all records. */
  recover<R>(file: string): readonly R[] {
    return this.read(file)
  }

  readUnchecked<R>(file: string): readonly R[] {
    return this.read(file)
  }

  append(file: string, record: unknown): void {
    this.change(file, Infinity, [record])
  }

  truncate(file: string, length: number): void {
    checkLength(length)
    this.change(file, length, [])
  }

  replace(file: string, records: readonly unknown[]): void {
    checkRecords(records)
    this.change(file, 0, Object.freeze(records))
  }

  /** After an error the disk stays unusable, because a second `fsync` may succeed although the data is lost. */
  flush(): void {
    if (this.failure !== undefined) throw this.failure
    if (this.unflushed === '') return
    try {
      if (this.size > LARGE + 2 * this.compactSize) this.compact()
      else {
        this.write(lineOf(this.unflushed))
        fs.fsyncSync(this.fd!)
      }
      this.unflushed = ''
    } catch (error) {
      this.failure = new FailedDiskError(`cannot flush ${this.path}: ${reasonOf(error)}`, this.path)
      throw this.failure
    } finally {
      this.onFlush(this.failure)
    }
  }

  close(): void {
    this.failure ??= new FailedDiskError(`${this.id} has stopped`, this.path)
    this.closeFile()
    this.unlock()
  }

  private change(file: string, length: number, records: readonly unknown[]): void {
    if (this.failure !== undefined) throw this.failure
    const [kept, texts] = [Math.min(length, this.files.get(file)?.length ?? 0), Array.from(records, encode)]
    this.apply(file, kept, texts)
    this.unflushed += (this.unflushed && ',') + changeOf(file, kept, texts)
    if (this.unflushed.length > LARGE) this.flush()
  }

  private apply(file: string, kept: number, added: readonly string[]): void {
    const records = this.files.get(file) ?? []
    records.splice(kept)
    for (const record of added) records.push(record)
    if (records.length > 0) this.files.set(file, records)
    else this.files.delete(file)
  }

  /** Replaces the journal by one that has only the current records. */
  private compact(): void {
    this.closeFile()
    this.fd = fs.openSync(`${this.path}.new`, 'w', 0o600)
    this.size = 0
    this.write(headingOf(this.id))
    for (const [file, records] of this.files)
      for (let kept = 0; kept < records.length; kept += 100)
        this.write(lineOf(changeOf(file, kept, records.slice(kept, kept + 100))))
    // Only the last line can count as torn, so it is an empty one.
    this.write(lineOf(''))
    fs.fsyncSync(this.fd)
    fs.renameSync(`${this.path}.new`, this.path)
    flushFolder(dirname(this.path))
    this.compactSize = this.size
  }

  private write(text: string): void {
    fs.writeFileSync(this.fd!, text)
    this.size += text.length
  }

  private closeFile(): void {
    if (this.fd !== undefined) fs.closeSync(this.fd)
    this.fd = undefined
  }
}
