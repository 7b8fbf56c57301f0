import type { Effects } from '../../machine/effects.js'
import type { Threads } from '../../machine/threads.js'
import type { Path } from './arguments.js'
import type { FileSystem } from '../../machine/files/file-system.js'
import type { Inode } from '../../machine/files/inodes.js'
import { Failure, fileError, nodeError } from '../../machine/errors.js'
import { unsupportedCall } from '../../machine/refusal.js'
import { EventEmitter } from 'node:events'
import fs from 'node:fs'
import readline from 'node:readline'
import { promisify } from 'node:util'
import { FILE_CONSTANTS } from '../../machine/linux.js'

/**
 * The steps of a function of `fs`. The code between two `yield`s runs as one piece of work in the thread pool; other work may run in between. The code
 * before the first `yield` checks the arguments. A yielded promise is awaited.
 */
export type Steps<T = unknown> = Generator<unknown, T, any>
export type FileOperation = (...given: any[]) => Steps

/** The parts of a program that its files use. */
export interface Host {
  readonly node: string
  readonly effects: Effects
  readonly threads: Threads
}

const { O_DIRECT, O_DIRECTORY, O_RDWR, O_WRONLY } = FILE_CONSTANTS

/** The flags of `open` that are not simulated. Node has no names for the two that are numbers here. */
const REFUSED_FLAGS = [
  ['O_DIRECT', O_DIRECT, 'Leave it out, and use O_DSYNC for durable writes'],
  ['O_PATH', 0o1000_0000, 'Use O_RDONLY'],
  ['O_TMPFILE', 0o2000_0000 | O_DIRECTORY, 'Create a file and unlink it'],
  ['O_WRONLY | O_RDWR', O_WRONLY | O_RDWR, 'Use one of them'],
] as const

/** The value that an operation yields before a step that only flushes. `disk-slow` delays that flush, and not the step too. */
export const FLUSH_STEP = Symbol('flush')

/** Calls to the operating system, with Node's error messages. */
export class Calls {
  constructor(
    readonly files: FileSystem,
    readonly host: Host,
  ) {}

  /** @throws Error with the code of the operating system, the name of the call and the paths */
  call<T>(syscall: string, act: (files: FileSystem) => T, file?: Path, to?: Path): T {
    try {
      return act(this.files)
    } catch (error) {
      throw error instanceof Failure ? fileError(error.code, syscall, file?.shown, to?.shown) : error
    }
  }

  open(file: Path, flags: number, mode = 0o666): number {
    for (const [name, bits, remedy] of REFUSED_FLAGS)
      if ((flags & bits) === bits)
        throw unsupportedCall(this.host, `fs.open with ${name}`, `it is not simulated. ${remedy}`)
    return this.call('open', (files) => files.openFile(file.full, flags, mode), file)
  }

  close(fd: number): void {
    this.call('close', (files) => files.close(fd))
  }

  write(fd: number, bytes: Uint8Array, position: number | null): number {
    return this.call('write', (files) => files.write(fd, bytes, position))
  }

  /** Returns the file at a path, if it exists. */
  find(file: Path, follow = false): Inode | undefined {
    try {
      return this.files.inodeAt(file.full, follow)
    } catch (error) {
      if (error instanceof Failure) return undefined
      throw error
    }
  }
}

type AnyFunction = (...given: any[]) => any
type Functions = Readonly<Record<string, AnyFunction>>

/** `Symbol.asyncDispose`, or the symbol that Node 20 uses instead. */
const asyncDispose: typeof Symbol.asyncDispose = Symbol.asyncDispose ?? Symbol.for('nodejs.asyncDispose')

/** An open file, as `fs.promises.open` returns it. */
export class FileHandle extends EventEmitter {
  #isStreamed = false
  /** The calls in progress, if `close` waits for them. */
  readonly #pending: Set<Promise<unknown>> | undefined

  constructor(
    public fd: number,
    private readonly functions: Functions,
    private readonly promises: Functions,
    closesLast: boolean,
  ) {
    super()
    if (closesLast) this.#pending = new Set()
  }

  readonly appendFile = (...given: unknown[]): unknown => this.whole('appendFile', given)
  readonly readFile = (...given: unknown[]): unknown => this.whole('readFile', given)
  readonly writeFile = (...given: unknown[]): unknown => this.whole('writeFile', given)
  readonly chmod = (mode: unknown): unknown => this.ask('fchmod', mode)
  readonly chown = (uid: unknown, gid: unknown): unknown => this.ask('fchown', uid, gid)
  readonly datasync = (): unknown => this.ask('fdatasync')
  readonly sync = (): unknown => this.ask('fsync')
  readonly stat = (...given: unknown[]): unknown => this.ask('fstat', ...given)
  readonly truncate = (length = 0): unknown => this.ask('ftruncate', length)
  readonly utimes = (atime: unknown, mtime: unknown): unknown => this.ask('futimes', atime, mtime)
  readonly read = (...given: unknown[]): unknown => this.ask('read', ...given)
  readonly readv = (...given: unknown[]): unknown => this.ask('readv', ...given)
  readonly write = (...given: unknown[]): unknown => this.ask('write', ...given)
  readonly writev = (...given: unknown[]): unknown => this.ask('writev', ...given)
  readonly createReadStream = (options = {}): unknown =>
    fs.createReadStream('', { ...options, fd: this as never })
  readonly createWriteStream = (options = {}): unknown =>
    fs.createWriteStream('', { ...options, fd: this as never })
  readonly readLines = (options = {}): unknown =>
    readline.createInterface({
      input: this.createReadStream(options) as NodeJS.ReadableStream,
      crlfDelay: Infinity,
    })

  readonly readableWebStream = ({ autoClose = false } = {}): ReadableStream => {
    if (this.fd === -1 || this.#isStreamed)
      throw nodeError(
        Error,
        'ERR_INVALID_STATE',
        `Invalid state: The FileHandle is ${this.fd === -1 ? 'closed' : 'locked'}`,
      )
    this.#isStreamed = true
    const end = async (): Promise<void> => (autoClose ? this.close() : undefined)
    const pull = async (controller: ReadableByteStreamController): Promise<void> => {
      const request = controller.byobRequest!
      const { bytesRead } = (await this.read(request.view)) as { bytesRead: number }
      if (bytesRead === 0) {
        controller.close()
        await end()
      }
      request.respond(bytesRead)
    }
    return new ReadableStream({ type: 'bytes', autoAllocateChunkSize: 16_384, pull, cancel: end })
  }

  readonly close = async (): Promise<void> => {
    const { fd } = this
    if (fd === -1) return
    this.fd = -1
    const close = (): unknown => (promisify(this.functions.close) as AnyFunction)(fd)
    const closed = this.#pending?.size ? Promise.allSettled(this.#pending).then(close) : close()
    this.emit('close')
    await closed
  };

  [asyncDispose](): Promise<void> {
    return this.close()
  }

  private async whole(name: string, given: readonly unknown[]): Promise<unknown> {
    this.refuseClosed(name)
    return this.#track(this.promises[name](this, ...given) as Promise<unknown>)
  }

  private async ask(name: string, ...given: unknown[]): Promise<unknown> {
    this.refuseClosed(name)
    return this.#track(
      (promisify(this.functions[name]) as AnyFunction)(this.fd, ...given) as Promise<unknown>,
    )
  }

  #track(call: Promise<unknown>): Promise<unknown> {
    const remove = (): void => void this.#pending?.delete(call)
    if (this.#pending?.add(call)) call.then(remove, remove)
    return call
  }

  private refuseClosed(syscall: string): void {
    if (this.fd === -1) throw nodeError(Error, 'EBADF', 'file closed', { syscall })
  }
}
