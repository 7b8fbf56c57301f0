import type fs from 'node:fs'
import { unsupportedCall } from '../../../machine/refusal.js'
import type { Path } from '../../files/arguments.js'
import type { Incarnation } from '../../incarnation.js'
import type { Options } from './cursor.js'
import { type Change, type Snapshot, Table } from './table.js'

/** An error of LevelDB, with the code that classic-level gives it. */
export class Status extends Error {
  constructor(
    message: string,
    readonly code?: string,
  ) {
    super(message)
  }
}

/** After a damaged record, LevelDB skips the rest of a block of this many bytes. */
const BLOCK = 32_768
const LOG = /^\d+\.log$/
const OWN_FILES = /^(CURRENT|LOCK|LOG(\.old)?|MANIFEST-\d+|\d+\.(log|ldb|sst|dbtmp))$/

/** The open stores of each program, by folder. As in Linux, their locks end with the program. */
const locks = new WeakMap<Incarnation, Map<string, Store>>()

const lineOf = (changes: readonly Change[]): string => `${JSON.stringify(changes)}\n`

function changesIn(line: string): Change[] | undefined {
  try {
    return line.endsWith(']\n') ? (JSON.parse(line) as Change[]) : undefined
  } catch {
    return undefined
  }
}

/**
 * A database on the simulated disk. It flushes when LevelDB does, but has its own format. The file `CURRENT` names a log. The first line of the log
 * has all entries at the last compaction, and each further line has one batch.
 */
export class Store {
  readonly table = new Table()
  /** The entries that LevelDB would have in its table files. */
  compacted: Snapshot = []
  private readonly files: typeof fs
  private readonly held: Map<string, Store>
  private log = '000000.log'
  private fd: number | undefined
  private isShared = false
  private users = 1
  /** The error of a failed flush. LevelDB returns it for all writes until the database is opened again. */
  private flushError: Error | undefined

  constructor(
    private readonly main: Incarnation,
    private readonly folder: Path,
  ) {
    this.files = main.files.functions as unknown as typeof fs
    this.held = locks.get(main) ?? new Map<string, Store>()
    locks.set(main, this.held)
  }

  /** Returns this store, or with `multithreading` the one that is already open. */
  open({ createIfMissing, errorIfExists, multithreading }: Options): Store {
    const { files, folder } = this
    const holder = this.held.get(folder.full)
    this.isShared = multithreading === true
    if (this.isShared && holder?.isShared === true) {
      holder.users++
      return holder
    }
    if (!files.existsSync(folder.full) && files.existsSync(this.pathOf('..'))) files.mkdirSync(folder.full)
    this.checkLock()
    const exists = files.existsSync(this.pathOf('CURRENT'))
    if (!exists && createIfMissing === false)
      throw new Status(`Invalid argument: ${folder.shown}: does not exist (create_if_missing is false)`)
    if (exists && errorIfExists === true)
      throw new Status(`Invalid argument: ${folder.shown}: exists (error_if_exists is true)`)
    if (exists) this.recover()
    this.compact()
    this.held.set(folder.full, this)
    return this
  }

  /** Releases the lock. LevelDB does not flush here. */
  close(): void {
    if (--this.users > 0) return
    this.held.delete(this.folder.full)
    this.files.closeSync(this.fd!)
  }

  /** Writes changes to the log. The caller then applies them to `table`. */
  append(changes: readonly Change[], sync: boolean): void {
    if (this.flushError !== undefined) throw this.flushError
    if (changes.length === 0) return
    const { files } = this
    const line = lineOf(changes)
    let written = 0
    try {
      while (written < line.length) written += files.writeSync(this.fd!, line.slice(written), null, 'latin1')
    } catch (error) {
      // An incomplete record would hide the next ones.
      if (written > 0) files.ftruncateSync(this.fd!, files.fstatSync(this.fd!).size - written)
      throw Object.assign(error as Error, { path: `${this.folder.shown}/${this.log}` })
    }
    try {
      if (sync) files.fsyncSync(this.fd!)
    } catch (error) {
      // The log may now have a gap, which would hide later records.
      if (!this.main.effects.env.legacy.has('level-ignores-failed-flush')) this.flushError = error as Error
      throw error
    }
  }

  /** Begins a new log, which makes all earlier writes durable. */
  compact(): void {
    const { files } = this
    const number = String(parseInt(this.log, 10) + 1).padStart(6, '0')
    const log = `${number}.log`
    const draft = this.pathOf(`${number}.dbtmp`)
    const entries = this.table.snapshot()
    files.writeFileSync(this.pathOf(log), lineOf(entries), { encoding: 'latin1', flush: true })
    files.writeFileSync(draft, log, { encoding: 'latin1', flush: true })
    files.renameSync(draft, this.pathOf('CURRENT'))
    if (this.fd !== undefined) files.closeSync(this.fd)
    this.fd = files.openSync(this.pathOf(log), 'a')
    // This flush covers the new name.
    files.fsyncSync(this.fd)
    this.remove(this.pathOf(this.log))
    this.log = log
    this.compacted = entries
  }

  /** Removes the files of the database, and its folder if that has no others. */
  destroy(): void {
    const { files, folder } = this
    if (!files.existsSync(folder.full)) return
    this.checkLock()
    // `CURRENT` goes before the log that it names.
    for (const name of files.readdirSync(folder.full).reverse())
      if (OWN_FILES.test(name)) files.unlinkSync(this.pathOf(name))
    if (files.readdirSync(folder.full).length === 0) files.rmdirSync(folder.full)
  }

  /** Removes a file durably, so that the report of a crash lists only writes of the program as lost. */
  private remove(file: string): void {
    const { files } = this
    if (!files.existsSync(file)) return
    const fd = files.openSync(file, 'w')
    files.unlinkSync(file)
    files.fsyncSync(fd)
    files.closeSync(fd)
  }

  private checkLock(): void {
    this.files.appendFileSync(this.pathOf('LOCK'), '')
    if (this.held.has(this.folder.full))
      throw new Status(`IO error: lock ${this.folder.shown}/LOCK: already held by process`, 'LEVEL_LOCKED')
  }

  private recover(): void {
    const { files, folder } = this
    this.log = files.readFileSync(this.pathOf('CURRENT'), 'latin1')
    if (this.log.startsWith('MANIFEST'))
      throw unsupportedCall(
        this.main,
        `open of ${folder.shown}`,
        'the files of a real LevelDB cannot be read. Use an empty folder, such as one in /data',
      )
    const isThere = LOG.test(this.log) && files.existsSync(this.pathOf(this.log))
    const [first, ...batches] = (isThere ? files.readFileSync(this.pathOf(this.log), 'latin1') : '').split(
      /(?<=\n)/,
    )
    const entries = changesIn(first)
    if (entries === undefined)
      throw new Status(`Corruption: ${folder.shown}: missing or damaged files`, 'LEVEL_CORRUPTION')
    this.table.apply(entries)
    let position = 0
    let damaged = -1
    for (const line of batches) {
      const block = Math.floor(position / BLOCK)
      const changes = changesIn(line)
      if (changes === undefined) damaged = block
      else if (block !== damaged) this.table.apply(changes)
      position += line.length
    }
  }

  private pathOf(name: string): string {
    return `${this.folder.full}/${name}`
  }
}
