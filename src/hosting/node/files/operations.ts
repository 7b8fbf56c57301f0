import type { Dirent } from 'node:fs'
import { inContext } from '../../machine/effects.js'
import { fileError, nodeError } from '../../machine/errors.js'
import { type Calls, FLUSH_STEP, type Host, type FileOperation } from './calls.js'
import path from 'node:path/posix'
import { bytesOf, encoded, fdOf, flagsOf, modeOf, optionsOf, type Path, pathOf, spanOf } from './arguments.js'
import { entryOf, Folder, type Inode, statfsOf, statsOf } from '../../machine/files/inodes.js'
import { wholeFilesOf } from './copies.js'
import { FILE_CONSTANTS } from '../../machine/linux.js'

const { F_OK, O_RDWR } = FILE_CONSTANTS
const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789'

const secondsToMs = (time: unknown): number => (time instanceof Date ? time.getTime() : Number(time) * 1000)

interface StatOptions {
  readonly bigint?: unknown
  readonly throwIfNoEntry?: unknown
}

/** Returns the functions of `fs` that make one or two system calls, by their names without `Sync`. */
export function operationsOf(calls: Calls): Record<string, FileOperation> {
  const statAt = (syscall: string, follow: boolean): FileOperation =>
    function* (given: unknown, options?: StatOptions) {
      const file = pathOf(given)
      yield
      if (options?.throwIfNoEntry === false && calls.find(file, follow) === undefined) return undefined
      return statsOf(
        calls.call(syscall, (files) => files.inodeAt(file.full, follow), file),
        options ?? {},
      )
    }

  /** Returns three functions that change attributes: of the file at a path, of a link itself, and of an open file. */
  const setters = (
    [name, syscall]: readonly [string, string],
    valueOf: (...given: any[]) => (inode: Inode, file: string) => void,
  ): Record<string, FileOperation> => {
    const ofPath = (prefix: string): FileOperation =>
      function* (given: unknown, ...values: unknown[]) {
        const file = pathOf(given)
        const set = valueOf(...values)
        yield
        calls.call(prefix + syscall, (files) => set(files.inodeAt(file.full, prefix === ''), file.full), file)
      }
    return {
      [name]: ofPath(''),
      [`l${name}`]: ofPath('l'),
      *[`f${name}`](given: unknown, ...values: unknown[]) {
        const fd = fdOf(given)
        const set = valueOf(...values)
        yield
        calls.call(`f${syscall}`, (files) => set(files.inodeOf(fd), files.pathOf(fd)))
      },
    }
  }

  /** Returns a function that makes one system call with one or two paths. */
  const simple = (syscall: string, act: (file: Path, to: Path) => unknown, takesTwo = false): FileOperation =>
    function* (given, second) {
      const file = pathOf(given)
      const to = takesTwo ? pathOf(second) : file
      yield
      return calls.call(syscall, () => act(file, to), file, takesTwo ? to : undefined)
    }

  const flush = (syscall: string): FileOperation =>
    function* (given) {
      const fd = fdOf(given)
      yield FLUSH_STEP
      calls.call(syscall, (files) => files.flush(fd))
    }

  const realpath = (syscall: string): FileOperation =>
    function* (given: unknown, options?: StatOptions) {
      const file = pathOf(given)
      yield
      const found = calls.call(syscall, (files) => files.realpath(file.full), file)
      return encoded(Buffer.from(found), { encoding: 'utf8', ...optionsOf(options) })
    }

  const operations: Record<string, FileOperation> = {
    *access(given, mode = F_OK) {
      const file = pathOf(given)
      yield
      calls.call('access', (files) => files.access(file.full, Number(mode)), file)
    },
    *exists(given) {
      let file: Path
      try {
        file = pathOf(given)
      } catch {
        return false
      }
      yield
      return calls.find(file, true) !== undefined
    },
    *open(given, flag, mode) {
      const file = pathOf(given)
      const flags = flagsOf(flag)
      const bits = modeOf(mode ?? undefined, 0o666)
      yield
      return calls.open(file, flags, bits)
    },
    *close(given) {
      const fd = fdOf(given)
      yield
      calls.close(fd)
    },
    *read(given, ...rest) {
      const fd = fdOf(given)
      const { bytes, position } = spanOf(rest)
      if (bytes.length === 0) return 0
      yield
      return calls.call('read', (files) => files.read(fd, bytes, position))
    },
    *readv(given: unknown, parts: Uint8Array[], position?: number | null) {
      const fd = fdOf(given)
      const whole = Buffer.alloc(parts.reduce((sum, { byteLength }) => sum + byteLength, 0))
      yield
      const count = calls.call('read', (files) => files.read(fd, whole, position ?? null))
      let from = 0
      for (const part of parts) {
        whole.copy(bytesOf(part), 0, from, Math.min(count, from + part.byteLength))
        from += part.byteLength
      }
      return count
    },
    *write(given: unknown, data: unknown, ...rest: unknown[]) {
      const fd = fdOf(given)
      const isText = typeof data === 'string'
      const { bytes, position } = isText
        ? { bytes: bytesOf(data, rest[1]), position: (rest[0] as number | null | undefined) ?? null }
        : spanOf([data, ...rest])
      yield
      return calls.write(fd, bytes, position)
    },
    *writev(given: unknown, parts: ArrayBufferView[], position?: number | null) {
      const fd = fdOf(given)
      const bytes = Buffer.concat(parts.map((part) => bytesOf(part)))
      if (parts.length === 0) return 0
      yield
      return calls.write(fd, bytes, position ?? null)
    },
    ...wholeFilesOf(calls),
    *ftruncate(given, length = 0) {
      const fd = fdOf(given)
      yield
      calls.call('ftruncate', (files) => files.truncate(fd, Math.max(0, Number(length))))
    },
    *truncate(given, length = 0) {
      if (typeof given === 'number') {
        yield* operations.ftruncate(given, length)
        return
      }
      const file = pathOf(given)
      yield
      const fd = calls.open(file, O_RDWR)
      calls.call('ftruncate', (files) => files.truncate(fd, Math.max(0, Number(length))))
      calls.close(fd)
    },
    fsync: flush('fsync'),
    fdatasync: flush('fdatasync'),
    stat: statAt('stat', true),
    lstat: statAt('lstat', false),
    *fstat(given: unknown, options?: StatOptions) {
      const fd = fdOf(given)
      yield
      return statsOf(
        calls.call('fstat', (files) => files.inodeOf(fd)),
        options ?? {},
      )
    },
    *statfs(given: unknown, options?: StatOptions) {
      const file = pathOf(given)
      yield
      calls.call('statfs', (files) => files.inodeAt(file.full), file)
      return statfsOf(options ?? {})
    },
    ...setters(['chmod', 'chmod'], (mode) => {
      const bits = modeOf(mode)
      return (inode, file) => calls.files.set(inode, file, { mode: bits })
    }),
    ...setters(['chown', 'chown'], (uid: number, gid: number) => (inode, file) => {
      // -1 means unchanged.
      calls.files.set(inode, file, { ...(uid >= 0 && { uid }), ...(gid >= 0 && { gid }) })
    }),
    ...setters(['utimes', 'utime'], (atime, mtime) => {
      const read = secondsToMs(atime)
      const written = secondsToMs(mtime)
      return (inode, file) => calls.files.setTimes(inode, file, read, written)
    }),
    *mkdir(given: unknown, options?: { recursive?: unknown; mode?: unknown } | string | number | null) {
      const { recursive = false, mode } = typeof options === 'object' ? (options ?? {}) : { mode: options }
      const file = pathOf(given)
      const bits = modeOf(mode ?? undefined, 0o777)
      yield
      const make = (full: string): void => calls.call('mkdir', (files) => files.makeFolder(full, bits), file)
      if (recursive !== true) {
        make(file.full)
        return undefined
      }
      const missing: string[] = []
      for (let at = file.full; ; at = path.dirname(at)) {
        const found = calls.find({ shown: at, full: at }, true)
        if (found instanceof Folder) break
        if (found !== undefined) throw fileError(at === file.full ? 'EEXIST' : 'ENOTDIR', 'mkdir', file.shown)
        missing.unshift(at)
      }
      for (const one of missing) make(one)
      return missing[0]
    },
    *mkdtemp(given, options) {
      const prefix = pathOf(given).shown
      yield
      for (;;) {
        const letter = (): string => LETTERS[Math.floor(calls.host.effects.random() * LETTERS.length)]
        const file = pathOf(prefix + Array.from({ length: 6 }, letter).join(''))
        if (calls.find(file) !== undefined) continue
        calls.call('mkdtemp', (files) => files.makeFolder(file.full, 0o700), {
          ...file,
          shown: `${prefix}XXXXXX`,
        })
        return encoded(Buffer.from(file.shown), { encoding: 'utf8', ...optionsOf(options) })
      }
    },
    *readdir(given, options) {
      const { withFileTypes = false, recursive = false, encoding } = optionsOf(options)
      const file = pathOf(given)
      yield
      const found: unknown[] = []
      const folders = ['']
      // The order of Node: first all entries of a folder, then those of its subfolders.
      for (const within of folders) {
        const folder = { shown: path.join(file.shown, within), full: path.join(file.full, within) }
        for (const [name, inode] of calls.call('scandir', (files) => files.list(folder.full), folder)) {
          const inner = path.join(within, name)
          const named = encoded(Buffer.from(inner), { encoding: encoding ?? 'utf8' })
          found.push(
            withFileTypes === true ? entryOf(name, inode, within === '' ? file.shown : folder.shown) : named,
          )
          if (recursive === true && inode instanceof Folder) folders.push(inner)
        }
      }
      return found
    },
    *opendir(given: unknown, options?: object) {
      const file = pathOf(given)
      yield
      calls.call('opendir', (files) => files.list(file.full), file)
      const entries = yield* operations.readdir(given, { ...options, withFileTypes: true })
      return new OpenFolder(file.shown, entries as Dirent[], calls.host)
    },
    rmdir: simple('rmdir', (file) => calls.files.removeFolder(file.full)),
    unlink: simple('unlink', (file) => calls.files.unlink(file.full)),
    rename: simple('rename', (file, to) => calls.files.rename(file.full, to.full), true),
    link: simple('link', (file, to) => calls.files.link(file.full, to.full), true),
    *symlink(target, given) {
      const to = { shown: pathOf(target).shown, full: '' }
      const file = pathOf(given)
      yield
      calls.call('symlink', (files) => files.symlink(to.shown, file.full), to, file)
    },
    *readlink(given, options) {
      const file = pathOf(given)
      yield
      const target = calls.call('readlink', (files) => files.readlink(file.full), file)
      return encoded(Buffer.from(target), { encoding: 'utf8', ...optionsOf(options) })
    },
    realpath: realpath('lstat'),
    'realpath of links': realpath('realpath'),
  }
  return operations
}

type Callback = (error: Error | null, entry?: Dirent | null) => void

/** An open folder, as returned by `fs.opendir`. */
class OpenFolder {
  #closed = false

  constructor(
    readonly path: string,
    private readonly entries: Dirent[],
    private readonly host: Host,
  ) {
    Object.defineProperties(this, { entries: { enumerable: false }, host: { enumerable: false } })
  }

  readSync(): Dirent | null {
    this.#check()
    return this.entries.shift() ?? null
  }

  closeSync(): void {
    this.#check()
    this.#closed = true
  }

  read(callback?: Callback): Promise<Dirent | null> | void {
    return this.#answer(() => this.readSync(), callback)
  }

  close(callback?: Callback): Promise<void> | void {
    return this.#answer(() => this.closeSync(), callback)
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Dirent, void> {
    try {
      for (let entry; (entry = await this.read());) yield entry
    } finally {
      if (!this.#closed) await this.close()
    }
  }

  [Symbol.dispose](): void {
    this.#closed = true
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#closed) await this.close()
  }

  #answer<T extends Dirent | null | void>(act: () => T, callback?: Callback): Promise<T> | void {
    const done = new Promise<void>((resolve) => this.host.threads.run(inContext(resolve)))
    const answer = done.then(act)
    if (callback === undefined) return answer
    answer.then((entry) => callback(null, entry as Dirent), callback)
  }

  #check(): void {
    if (this.#closed) throw nodeError(Error, 'ERR_DIR_CLOSED', 'Directory handle was closed')
  }
}
