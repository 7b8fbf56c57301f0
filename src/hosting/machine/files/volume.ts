import path from 'node:path/posix'
import { CorruptRecordError, DiskFullError } from '../../../engine/kernel/index.js'
import type { FileSystemDisk, IoOperation } from '../../../engine/kernel/disk.js'
import { DiskIoError } from '../../../engine/kernel/disk-io-error.js'
import type { Effects } from '../effects.js'
import { File, Folder, Link, type Device, type Inode } from './inodes.js'
import { MACHINE_FOLDERS } from './machine-folders.js'
import { Failure } from '../errors.js'
import { realCwd } from '../portable.js'
import { Tree, type Place } from './tree.js'
import { FILE_CONSTANTS } from '../linux.js'

const { S_IFDIR, S_IFMT } = FILE_CONSTANTS
const FIRST_NUMBER = 1000
/** The time after which Linux writes unflushed data to the disk, ms: `vm.dirty_expire_centisecs`. */
const WRITE_BACK = 30_000

/** The file of the simulated disk that stores names and permissions. Like the journal of a real file system, it is flushed as a whole. */
const JOURNAL = 'files'

/** A journal entry: a change of names or permissions. Paths are absolute. */
type Change =
  | { readonly make: string; readonly mode: number; readonly target?: string; readonly log: string }
  | { readonly link: string; readonly to: string }
  | { readonly rename: string; readonly to: string }
  | { readonly remove: string }
  /** The first change of a file that existed from the beginning. */
  | { readonly change: string; readonly log: string }
  | { readonly set: Partial<Pick<Inode, 'mode' | 'uid' | 'gid'>>; readonly log: string }

/** The fields of a change that are paths. */
const PATHS = new Set(['make', 'link', 'rename', 'to', 'remove', 'change'])

const withPaths = (change: Change, convert: (file: string) => string): Change =>
  Object.fromEntries(
    Object.entries(change).map(([field, value]) => [
      field,
      PATHS.has(field) ? convert(value as string) : value,
    ]),
  ) as Change

/** A change of a file's content or times. The simulated disk has a separate file of these for each file. */
type Write =
  /** Bytes as latin1 text. */
  | { readonly at: number; readonly bytes: string }
  | { readonly size: number }
  | { readonly atime: number; readonly mtime: number }

/**
 * The files of one node. Changes are recorded on the node's simulated disk and repeated when the program restarts. A crash of the machine
 * loses changes that were neither flushed nor written back, and disk faults affect them.
 */
export class Volume {
  readonly tree: Tree
  private readonly disk: FileSystemDisk
  private nextNumber = FIRST_NUMBER
  private readonly project = realCwd()
  /** Changed files, by the name of the file on the simulated disk that stores their content. */
  readonly logged = new Map<string, Inode>()

  constructor(
    private readonly effects: Effects,
    seen: readonly string[],
    given: Readonly<Record<string, string | Uint8Array>>,
    /** Called with the bytes written to standard output and standard error. */
    out: Readonly<Record<'stdout' | 'stderr', Device['take']>>,
  ) {
    const nothing = (): void => {}
    this.tree = new Tree(seen, given, { stdin: nothing, ...out, null: nothing })
    const { disk } = effects.env
    this.disk = disk.fileSystem!
    this.disk.journal = JOURNAL
    effects.attempt(() => disk.writesBack(WRITE_BACK), undefined)
    for (const change of effects.attempt(() => disk.recover<Change & { ms: number }>(JOURNAL), [])) {
      try {
        this.apply(
          withPaths(change, (file) => path.resolve(this.project, file)),
          change.ms,
        )
      } catch (error) {
        // The change also failed when it was recorded.
        if (!(error instanceof Failure)) throw error
      }
    }
    for (const [log, inode] of this.logged) if (inode instanceof File) this.recover(inode, log)
  }

  /** Whether the run has the switch `simple-files`. */
  get isSimple(): boolean {
    return this.disk.isSimple
  }

  /** Frees the records of a deleted file. */
  free(log: string): void {
    this.disk.beginWrite(log, 0)
    this.onDisk((disk) => disk.truncate(log, 0))
  }

  /** Makes the content of this file and all file names durable. */
  flush({ log }: Inode): void {
    const { disk } = this.effects.env
    const files = log === undefined ? [JOURNAL] : [JOURNAL, log]
    this.effects.attempt(() => disk.flushOnly(files), undefined)
  }

  /** Applies the fault `io-error` to a file. Files that the program has never changed are not on the simulated disk. @throws Failure EIO */
  assertIo(operation: IoOperation, { log }: Inode): void {
    const { assertIo } = this.effects.env.disk
    if (assertIo !== undefined && log !== undefined) this.onDisk(() => assertIo(operation, log))
  }

  /** Sets the length of a file. */
  resize(inode: File, file: string, size: number): void {
    const log = this.logOf(inode, file)
    const needsSpace = this.isSimple || size > inode.size
    this.disk.beginWrite(log, inode.size)
    // An emptied file needs no earlier records: free their space.
    if (size === 0) this.onDisk((disk) => disk.replace(log, [{ size, ms: this.now() }], needsSpace))
    else this.keep(inode, file, { size }, needsSpace)
    inode.truncate(size)
    this.touch(inode, this.now())
  }

  /** Changes names or permissions. A full disk refuses only new names. */
  change(change: Change): void {
    const ms = this.now()
    const entry = { ...withPaths(change, (file) => this.onEveryMachine(file)), ms }
    const replaces = 'rename' in change && this.tree.at(change.to, false).inode !== undefined
    this.disk.beginWrite(JOURNAL, 0, replaces ? this.tree.at(change.rename, false).inode!.log : undefined)
    this.onDisk((disk) => disk.append(JOURNAL, entry, 'make' in change || 'link' in change))
    this.apply(change, ms)
  }

  private apply(change: Change, ms: number): void {
    if ('make' in change) {
      const { folder, name } = this.tree.at(change.make)
      const { mode, target, log } = change
      const number = this.nextNumber++
      const inode =
        target !== undefined
          ? new Link(number, ms, target)
          : (mode & S_IFMT) === S_IFDIR
            ? new Folder(number, mode, ms)
            : new File(number, mode, ms)
      this.log(inode, log)
      this.put(folder, name, inode, ms)
    } else if ('change' in change) this.log(this.tree.at(change.change, false).inode!, change.log)
    else if ('set' in change) Object.assign(this.logged.get(change.log) ?? {}, change.set, { ctime: ms })
    else if ('link' in change) {
      const { inode } = this.tree.at(change.link, false)
      const { folder, name } = this.tree.at(change.to, false)
      inode!.links++
      this.put(folder, name, inode!, ms)
    } else if ('remove' in change) this.take(this.tree.at(change.remove, false), ms)
    else {
      const from = this.tree.at(change.rename, false)
      const to = this.tree.at(change.to, false)
      if (to.inode !== undefined) this.take(to, ms)
      this.take(from, ms)
      from.inode!.links++
      this.put(to.folder, to.name, from.inode!, ms)
    }
  }

  private put(folder: Folder, name: string, inode: Inode, ms: number): void {
    folder.entries.set(name, inode)
    folder.unlisted.delete(name)
    if (inode instanceof Folder) folder.links++
    inode.ctime = ms
    folder.mtime = folder.ctime = ms
  }

  private take({ folder, name, inode }: Place, ms: number): void {
    folder.entries.delete(name)
    folder.removed.add(name)
    if (inode instanceof Folder) folder.links--
    inode!.links--
    inode!.ctime = ms
    folder.mtime = folder.ctime = ms
  }

  /** Writes to a file, and returns the number of bytes that the disk has accepted. @throws Failure ENOSPC if it accepts none */
  write(inode: File, file: string, bytes: Uint8Array, at: number): number {
    const fitting = this.disk.countFitting(at, bytes.byteLength, inode.size)
    const count = fitting || bytes.byteLength
    const text = Buffer.from(bytes.buffer, bytes.byteOffset, count).toString('latin1')
    this.keep(inode, file, { at, bytes: text }, count === bytes.byteLength)
    inode.write(bytes.subarray(0, count), at)
    return count
  }

  /** Records a change of a file on the disk. */
  keep(inode: Inode, file: string, write: Write, needsSpace = true): void {
    const ms = this.now()
    const log = this.logOf(inode, file)
    this.disk.beginWrite(log, inode instanceof File ? inode.size : 0)
    this.onDisk((disk) => disk.append(log, { ...write, ms }, needsSpace))
    this.touch(inode, ms)
  }

  private touch(inode: Inode, ms: number): void {
    inode.mtime = inode.ctime = ms
  }

  /** Returns the name of the disk file that stores the content of a file. */
  logOf(inode: Inode, file: string): string {
    if (inode.log === undefined) this.change({ change: this.tree.realpath(file), log: this.newLog(file) })
    return inode.log!
  }

  private log(inode: Inode, log: string): void {
    inode.log = log
    this.logged.set(log, inode)
  }

  /** Returns a readable name for a new disk file: the path of the file, with a number if an earlier file had the same path. */
  newLog(file: string): string {
    const name = this.onEveryMachine(file)
    let log = name
    // A crash may have lost the name of a file, and kept its content.
    const isUsed = (): boolean => this.logged.has(log) || (!this.isSimple && this.disk.hasRecords(log))
    for (let n = 2; isUsed(); n++) log = `${name} (${n})`
    return log
  }

  /** Returns a path as the disk records it. Records are part of the digest, so paths in the project begin with `./`, and those beside it with `../`. */
  private onEveryMachine(file: string): string {
    const { project } = this
    if (file.startsWith(`${project}/`) && !MACHINE_FOLDERS.has(project))
      return `.${file.slice(project.length)}`
    return this.tree.isNearProject(file) ? path.relative(project, file) : file
  }

  private recover(inode: File, log: string): void {
    const { disk } = this.effects.env
    let torn: Write | undefined
    try {
      disk.read(log)
    } catch (error) {
      if (!(error instanceof CorruptRecordError) || !error.torn) throw error
      torn = disk.readUnchecked<Write>(log).at(-1)
    }
    for (const write of disk.recover<Write & { readonly ms: number }>(log)) {
      if ('size' in write) inode.truncate(write.size)
      if ('bytes' in write) inode.write(Buffer.from(write.bytes, 'latin1'), write.at)
      this.touch(inode, write.ms)
      if ('mtime' in write) Object.assign(inode, { atime: write.atime, mtime: write.mtime })
    }
    // In version 1 of the model, the disk keeps a torn write whole: restore half of it. That half is already stored, so it needs no free space.
    if (torn === undefined || !('bytes' in torn)) return
    const bytes = Buffer.from(torn.bytes.slice(0, torn.bytes.length >> 1), 'latin1')
    if (bytes.length === 0) return
    this.keep(inode, log, { at: torn.at, bytes: bytes.toString('latin1') }, false)
    inode.write(bytes, torn.at)
  }

  /** @throws Failure ENOSPC when the disk is full, or EIO */
  private onDisk(write: (disk: Effects['env']['disk']) => void): void {
    try {
      this.effects.attempt(() => write(this.effects.env.disk), undefined)
    } catch (error) {
      if (error instanceof DiskIoError) throw new Failure('EIO')
      throw error instanceof DiskFullError ? new Failure('ENOSPC') : error
    }
  }

  private now(): number {
    return this.effects.peekNow()
  }
}
