import { isUtf8 } from 'node:buffer'
import path from 'node:path/posix'
import { Failure } from '../machine/errors.js'
import type { FileSystem } from '../machine/files/file-system.js'
import { File, Folder, type Inode, Link } from '../machine/files/inodes.js'
import { PERMISSIONS_AT } from './internals.js'
import { Mappings } from './mappings.js'
import { type Calls, type Descriptor, type Descriptors, ERRNO, FLAG, type Memory, TYPE } from './memory.js'
import { FILE_CONSTANTS } from '../machine/linux.js'

const { O_APPEND, O_CREAT, O_DIRECTORY, O_EXCL, O_NOFOLLOW, O_RDONLY, O_RDWR, O_TRUNC, O_WRONLY } =
  FILE_CONSTANTS
/** The flags of `open` by the bits of WASI. */
const OPEN_FLAGS = [O_CREAT, O_DIRECTORY, O_EXCL, O_TRUNC]
const MAY_READ = 2n
const MAY_WRITE = 64n
const FOLLOW = 1
/** The operations of `flock`. */
const [SHARED, EXCLUSIVE, UNLOCKED] = [1, 2, 8]
/** The largest file in bytes. Files are kept in memory. */
const LARGEST = 2 ** 30
/** The longest name of a file in bytes, as in Linux. */
const LONGEST_NAME = 255

/**
 * The working directory as a program sees it. The length of the real path would change the addresses in the program's memory, and so its run. Paths in
 * `/seedbed` lead to the real working directory and the two folders above it.
 */
export const WORKING_DIRECTORY = '/seedbed/project/cwd'

const typeOf = (inode: Inode): number => {
  if (inode instanceof File) return TYPE.file
  return inode instanceof Folder ? TYPE.folder : inode instanceof Link ? TYPE.link : TYPE.device
}

const nanoseconds = (ms: number): bigint => BigInt(Math.round(ms * 1000)) * 1000n

function within(size: number): number {
  if (size < 0) throw new Failure('EINVAL')
  if (size > LARGEST) throw new Failure('EFBIG')
  return size
}

/** Returns a path as text. Names that are not UTF-8 are refused, because different ones would become the same text. */
function pathIn(bytes: Buffer): string {
  if (bytes.includes(0)) throw new Failure('EINVAL')
  if (!isUtf8(bytes)) throw new Failure('EILSEQ')
  const text = bytes.toString()
  if (text.split('/').some((name) => Buffer.byteLength(name) > LONGEST_NAME))
    throw new Failure('ENAMETOOLONG')
  return text
}

/** An open file or folder. */
class OpenFile implements Descriptor {
  readonly isReadable = true
  readonly isWritable = true
  readonly inode: Inode
  readonly type: number
  position = 0
  lock = UNLOCKED
  /** The number of its descriptors and mappings. As in Linux, its lock lasts until the last of them has ended. */
  users = 1
  /** The entries of a folder when the program began to read it. */
  entries: readonly (readonly [string, Inode])[] = []

  /** @param name - the path as the program sees it */
  constructor(
    private readonly system: FileSystem,
    private readonly mappings: Mappings,
    readonly fd: number,
    readonly name: string,
    public flags: number,
    readonly mayRead: boolean,
  ) {
    this.inode = system.inodeOf(fd)
    this.type = typeOf(this.inode)
  }

  read(into: Buffer): number {
    const count = this.system.read(this.fd, into, this.position)
    this.position += count
    return count
  }

  write(bytes: Buffer): number {
    if (this.flags & FLAG.append) this.position = this.inode.size
    this.position += this.writeAt(bytes, this.position)
    return bytes.length
  }

  writeAt(bytes: Buffer, position: number): number {
    if (this.type === TYPE.file) within(position + bytes.length)
    // With O_APPEND, Linux ignores the position.
    const from = this.flags & FLAG.append ? this.inode.size : position
    const count = this.mappings.change(this.inode, from, from + bytes.length, () =>
      this.system.write(this.fd, bytes, position),
    )
    if (this.flags & (FLAG.sync | FLAG.dataSync)) this.system.flush(this.fd)
    return count
  }

  truncate(size: number): void {
    this.mappings.change(this.inode, size, this.inode.size, () => this.system.truncate(this.fd, size))
  }

  close(): void {
    if (--this.users > 0) return
    this.lock = UNLOCKED
    this.system.close(this.fd)
  }
}

/** Returns entries of a folder in the format of `fd_readdir`, from a position on, until they fill this number of bytes. */
function listing({ entries }: OpenFile, from: number, room: number): Buffer {
  const parts: Buffer[] = []
  for (let i = from, size = 0; i < entries.length && size < room; i++) {
    const [name, inode] = entries[i]
    const entry = Buffer.concat([Buffer.alloc(24), Buffer.from(name)])
    entry.writeBigUInt64LE(BigInt(i + 1), 0)
    entry.writeBigUInt64LE(BigInt(inode.ino), 8)
    entry.writeUInt32LE(entry.length - 24, 16)
    entry.writeUInt8(typeOf(inode), 20)
    parts.push(entry)
    size += entry.length
  }
  return Buffer.concat(parts)
}

function setStatus(memory: Memory, out: number, inode: Inode): 0 {
  const times = [inode.atime, inode.mtime, inode.ctime].map(nanoseconds)
  for (const [i, value] of [1, inode.ino, typeOf(inode), inode.links, inode.size, ...times].entries())
    memory.setU64(out + 8 * i, value)
  memory.bytes(out + PERMISSIONS_AT, 2).writeUInt16LE(inode.mode & 0o7777)
  return 0
}

/** The open files that have taken a lock. The processes of a test share their file system. */
const lockers = new WeakMap<FileSystem, OpenFile[]>()

/** Returns the call `flock`, without waiting. */
function locking(system: () => FileSystem, fds: Descriptors): Calls[string] {
  return (fd: number, how: number) => {
    const file = fds.as(fd, OpenFile, 'EINVAL')
    if (![SHARED, EXCLUSIVE, UNLOCKED].includes(how)) return ERRNO.EINVAL
    // As in Linux, a change of the kind gives up the former lock first.
    file.lock = UNLOCKED
    const holders = (lockers.get(system()) ?? []).filter(({ lock }) => lock !== UNLOCKED)
    lockers.set(system(), holders)
    if (how === UNLOCKED) return 0
    if (holders.some(({ inode, lock }) => inode === file.inode && [lock, how].includes(EXCLUSIVE)))
      return ERRNO.EAGAIN
    file.lock = how
    holders.push(file)
    return 0
  }
}

/** Returns the calls behind `mmap` and `munmap`. The overlay provides the memory. */
function mappingCalls(fds: Descriptors, mappings: Mappings): Calls {
  const opened = new Map<number, OpenFile>()
  return {
    mapping_add(fd: number, offset: bigint, length: bigint, address: number, room: number) {
      const open = fds.as(fd, OpenFile, 'ENODEV')
      const { inode: file, name } = open
      if (!open.mayRead) return ERRNO.EACCES
      if (!(file instanceof File)) return ERRNO.ENODEV
      mappings.add({ file, name, offset: Number(offset), length: Number(length), address, room })
      opened.set(address, open)
      open.users++
      return 0
    },
    mapping_remove(address: number) {
      mappings.remove(address)
      opened.get(address)!.close()
      return 0
    },
  }
}

/**
 * Returns the calls for files, and adds the descriptor of the root folder.
 *
 * @param system - returns the node's file system, which is read from the disk on first use
 * @param cwd - the real working directory
 * @param seenCwd - the same folder as the program sees it
 * @param random - the device `/dev/urandom`
 */
export function fileCalls(
  system: () => FileSystem,
  cwd: string,
  seenCwd: string,
  memory: Memory,
  fds: Descriptors,
  random: Descriptor,
): Calls {
  const root = fds.add({ type: TYPE.folder, flags: 0, isReadable: true, isWritable: true })
  const mappings = new Mappings(memory)
  const file = (fd: number): OpenFile => fds.as(fd, OpenFile, 'ESPIPE')
  const named = (fd: number, at: number, length: number): string =>
    path.posix.resolve(fd === root ? '/' : file(fd).name, pathIn(memory.bytes(at, length)))
  const real = (name: string): string =>
    /^\/seedbed(\/|$)/.test(name) ? path.resolve(cwd, path.posix.relative(seenCwd, name)) : name
  const at = (fd: number, text: number, length: number): string => real(named(fd, text, length))
  type Name = Parameters<typeof at>
  /** The permissions of the file or folder that the next call creates. */
  let nextMode: number | undefined
  const takeMode = (usual: number): number => {
    const mode = nextMode ?? usual
    nextMode = undefined
    return mode
  }
  return {
    ...mappingCalls(fds, mappings),
    fd_prestat_get: (fd: number, out: number) =>
      fd === root ? memory.setU32(out, 0) + memory.setU32(out + 4, 1) : ERRNO.EBADF,
    fd_prestat_dir_name: (_fd: number, out: number) => (memory.bytes(out, 1).write('/'), 0),
    path_open(...given: [number, number, number, number, number, bigint, bigint, number, number]) {
      const [fd, lookup, text, length, how, rights, , flags, out] = given
      const name = named(fd, text, length)
      const mode = takeMode(0o666)
      if (/^\/dev\/u?random$/.test(name)) return memory.setU32(out, fds.add(random))
      const access = rights & MAY_WRITE ? (rights & MAY_READ ? O_RDWR : O_WRONLY) : O_RDONLY
      const bits = OPEN_FLAGS.reduce((all, bit, i) => ((how >> i) & 1 ? all | bit : all), access)
      const more = (flags & FLAG.append ? O_APPEND : 0) | (lookup & FOLLOW ? 0 : O_NOFOLLOW)
      const opened = system().openFile(real(name), bits | more, mode)
      const open = new OpenFile(system(), mappings, opened, name, flags, access !== O_WRONLY)
      // The file may have become empty.
      if (bits & O_TRUNC) mappings.change(open.inode, 0, 0, () => {})
      return memory.setU32(out, fds.add(open))
    },
    fd_seek(fd: number, offset: bigint, whence: number, out: number) {
      const open = file(fd)
      const position = Number(offset) + [0, open.position, open.inode.size][whence]
      return position >= 0 ? memory.setU64(out, (open.position = position)) : ERRNO.EINVAL
    },
    fd_pread: (fd: number, vector: number, _count: number, offset: bigint, out: number) =>
      memory.setU32(out, system().read(file(fd).fd, memory.vector(vector), Number(offset))),
    fd_pwrite: (fd: number, vector: number, _count: number, offset: bigint, out: number) =>
      memory.setU32(out, file(fd).writeAt(memory.vector(vector), Number(offset))),
    fd_sync: (fd: number) => (system().flush(fds.as(fd, OpenFile, 'EINVAL').fd), 0),
    fd_filestat_get(fd: number, out: number) {
      const open = fds.get(fd)
      if (open instanceof OpenFile) return setStatus(memory, out, open.inode)
      memory.bytes(out, 64).fill(0).writeUInt8(open.type, 16)
      return 0
    },
    fd_filestat_set_size: (fd: number, size: bigint) => (file(fd).truncate(within(Number(size))), 0),
    fd_readdir(fd: number, into: number, room: number, from: bigint, out: number) {
      const folder = file(fd)
      if (from === 0n) folder.entries = system().list(real(folder.name))
      return memory.setU32(out, listing(folder, Number(from), room).copy(memory.bytes(into, room)))
    },
    path_filestat_get: (fd: number, lookup: number, text: number, length: number, out: number) =>
      setStatus(memory, out, system().inodeAt(at(fd, text, length), (lookup & FOLLOW) !== 0)),
    path_filestat_set_times(...given: [number, number, number, number, bigint, bigint]) {
      const [fd, lookup, text, length, accessed, modified] = given
      const name = at(fd, text, length)
      const inode = system().inodeAt(name, (lookup & FOLLOW) !== 0)
      system().setTimes(inode, name, Number(accessed / 1000n) / 1000, Number(modified / 1000n) / 1000)
      return 0
    },
    next_mode: (mode: number) => ((nextMode = mode & 0o7777), 0),
    path_set_mode(fd: number, text: number, length: number, mode: number) {
      const name = at(fd, text, length)
      system().set(system().inodeAt(name), name, { mode })
      return 0
    },
    fd_set_mode(fd: number, mode: number) {
      const { inode, name } = fds.as(fd, OpenFile, 'EINVAL')
      system().set(inode, real(name), { mode })
      return 0
    },
    fd_lock: locking(system, fds),
    path_create_directory: (...name: Name) => (system().makeFolder(at(...name), takeMode(0o777)), 0),
    path_remove_directory: (...name: Name) => (system().removeFolder(at(...name)), 0),
    path_unlink_file: (...name: Name) => (system().unlink(at(...name)), 0),
    path_rename: (fd: number, text: number, length: number, ...to: Name) => (
      system().rename(at(fd, text, length), at(...to)),
      0
    ),
    path_link: (fd: number, _lookup: number, text: number, length: number, ...to: Name) => (
      system().link(at(fd, text, length), at(...to)),
      0
    ),
    path_symlink: (text: number, length: number, ...name: Name) => (
      system().symlink(real(memory.text(text, length)), at(...name)),
      0
    ),
    path_readlink(...given: [...Name, number, number, number]) {
      const [fd, text, length, into, room, out] = given
      const target = system().readlink(at(fd, text, length))
      const shown = target.startsWith(cwd + path.sep) ? seenCwd + target.slice(cwd.length) : target
      return memory.setU32(out, Buffer.from(shown).copy(memory.bytes(into, room)))
    },
  }
}
