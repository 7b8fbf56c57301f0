import fs from 'node:fs'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import { FILE_CONSTANTS } from '../linux.js'

const { S_IFCHR, S_IFDIR, S_IFLNK, S_IFMT, S_IFREG } = FILE_CONSTANTS
// The originals, before the simulation replaces them.
const { readFileSync } = fs

/** The user and group ID of programs, as in Node's official container images. */
const USER = 1000

/** The common part of files, folders and links. Times are ms since 1970. */
export abstract class Inode {
  links = 1
  uid = USER
  gid = USER
  atime: number
  mtime: number
  ctime: number
  /** The file of the simulated disk that stores its content and attributes; undefined until they change. */
  log: string | undefined

  constructor(
    readonly ino: number,
    /** The file type and the permissions. */
    public mode: number,
    readonly birthtime: number,
  ) {
    this.atime = this.mtime = this.ctime = birthtime
  }

  abstract readonly size: number

  /** Returns whether the program has all of these permissions, given as in `fs.access`. */
  allows(wanted: number): boolean {
    const bits = this.uid === USER ? this.mode >> 6 : this.gid === USER ? this.mode >> 3 : this.mode
    return (bits & wanted) === wanted
  }
}

/** A file with its content. The content of a real file is read on first use. */
export class File extends Inode {
  #bytes: Buffer | undefined
  #size: number

  /** @param content - bytes, or the path and size of a real file */
  constructor(
    ino: number,
    mode: number,
    time: number,
    private readonly content: Uint8Array | { readonly path: string; readonly size: number } = Buffer.alloc(0),
  ) {
    super(ino, S_IFREG | (mode & 0o7777), time)
    this.#size = content instanceof Uint8Array ? content.byteLength : content.size
  }

  get size(): number {
    return this.#size
  }

  /** Copies bytes into a buffer, and returns their number. */
  readInto(into: Uint8Array, position: number): number {
    if (position >= this.#size) return 0
    const count = Math.min(into.byteLength, this.#size - position)
    into.set(this.bytes.subarray(position, position + count))
    return count
  }

  /** Returns whether these bytes are at a position. */
  has(bytes: Uint8Array, position: number): boolean {
    return this.bytes.subarray(position, position + bytes.byteLength).equals(bytes)
  }

  write(from: Uint8Array, position: number): void {
    this.reserve(position + from.byteLength)
    this.bytes.set(from, position)
    this.#size = Math.max(this.#size, position + from.byteLength)
  }

  truncate(size: number): void {
    if (size === 0) this.#bytes = Buffer.alloc(0)
    else if (size < this.#size) this.bytes.fill(0, size, this.#size)
    else this.reserve(size)
    this.#size = size
  }

  private get bytes(): Buffer {
    const { content } = this
    // Node's `readFileSync` calls `fs.openSync`, which is simulated while a program runs.
    return (this.#bytes ??=
      content instanceof Uint8Array
        ? Buffer.from(content)
        : outsideHandlers(() => readFileSync(content.path)))
  }

  /** Allocates more memory than needed, because most files are appended to. */
  private reserve(size: number): void {
    const { bytes } = this
    if (size <= bytes.length) return
    this.#bytes = Buffer.alloc(Math.max(size, 2 * bytes.length))
    this.#bytes.set(bytes)
  }
}

/** A file that stores nothing, such as standard output or `/dev/null`. */
export class Device extends Inode {
  readonly size = 0

  constructor(
    ino: number,
    time: number,
    /** Called with the bytes that are written to it. */
    readonly take: (bytes: Uint8Array) => void,
  ) {
    super(ino, S_IFCHR | 0o666, time)
  }
}

/** A symbolic link. */
export class Link extends Inode {
  constructor(
    ino: number,
    time: number,
    readonly target: string,
  ) {
    super(ino, S_IFLNK | 0o777, time)
  }

  get size(): number {
    return Buffer.byteLength(this.target)
  }
}

/** A folder. The entries of a real folder are looked up on first use. */
export class Folder extends Inode {
  readonly entries = new Map<string, Inode>()
  /** Names of the real folder that the program has removed. */
  readonly removed = new Set<string>()
  /** Names that lead only to installed packages. They depend on the real machine, so listings omit them. */
  readonly unlisted = new Set<string>()
  readonly size = 4096

  constructor(
    ino: number,
    mode: number,
    time: number,
    /** The real folder behind it. If `whole` is false, only its `node_modules` are visible. */
    readonly real?: { readonly path: string; readonly whole: boolean },
  ) {
    super(ino, S_IFDIR | (mode & 0o7777), time)
    this.links = 2
  }
}

const { Dirent, Stats, statSync } = fs
const BigIntStats = Object.getPrototypeOf(statSync('/', { bigint: true })) as object

const HAS_FRAGMENT_SIZE = 'frsize' in fs.statfsSync('/')

const DEVICE = 2049
const BLOCK = 4096

/** Returns the result of `stat` for a file. */
export function statsOf(inode: Inode, { bigint = false }: { readonly bigint?: unknown }): fs.Stats {
  const { mode, links: nlink, uid, gid, ino, size, atime, mtime, ctime, birthtime } = inode
  const blocks = Math.ceil(size / BLOCK) * (BLOCK / 512)
  const numbers = { dev: DEVICE, mode, nlink, uid, gid, rdev: 0, blksize: BLOCK, ino, size, blocks }
  const times = { atime, mtime, ctime, birthtime }
  const stats = Object.create(bigint === true ? BigIntStats : Stats.prototype) as Record<string, unknown>
  // Defined instead of assigned, because some versions of Node have accessors for the dates.
  const set = (name: string, value: unknown): unknown =>
    Object.defineProperty(stats, name, { value, writable: true, enumerable: true, configurable: true })
  for (const [name, value] of Object.entries(numbers)) set(name, bigint === true ? BigInt(value) : value)
  for (const [name, ms] of Object.entries(times))
    set(`${name}Ms`, bigint === true ? BigInt(Math.floor(ms)) : ms)
  for (const [name, ms] of Object.entries(times))
    if (bigint === true) set(`${name}Ns`, BigInt(Math.round(ms * 1000)) * 1000n)
  for (const [name, ms] of Object.entries(times)) set(name, new Date(Math.round(ms)))
  return stats as unknown as fs.Stats
}

/** libuv's numbers for types of folder entries, by file type. */
const kinds: Readonly<Record<number, number>> = {
  [S_IFREG]: 1,
  [S_IFDIR]: 2,
  [S_IFLNK]: 3,
  [S_IFCHR]: 6,
}

type Kind = (name: string, kind: number, folder: string) => fs.Dirent

/** Returns a folder entry as `readdir` returns it. */
export function entryOf(name: string, { mode }: Inode, folder: string): fs.Dirent {
  const kind = kinds[mode & S_IFMT]
  return Reflect.construct(Dirent as unknown as Kind, [name, kind, folder]) as fs.Dirent
}

/** Returns the result of `statfs`: a disk of 8 GiB, half of it free. */
export function statfsOf({ bigint = false }: { readonly bigint?: unknown }): object {
  const blocks = 2 ** 21
  const half = blocks / 2
  const sizes = { bsize: BLOCK, ...(HAS_FRAGMENT_SIZE && { frsize: BLOCK }) }
  const all = { type: 61_267, ...sizes, blocks, bfree: half, bavail: half, files: blocks, ffree: half }
  return bigint === true
    ? Object.fromEntries(Object.entries(all).map(([name, value]) => [name, BigInt(value)]))
    : all
}
