import { DATA_FOLDER, type Imports, Instance, type PostgresModule, type WasmInstance } from './module.js'
import { DataFiles, type FileChange, type TemplateFile } from './data-files.js'
import type { PGlite } from '@electric-sql/pglite'
import { loadExtensions } from './extensions.js'
import { largeFiles, mounted, pglite } from './package.js'
import { query } from '../protocol.js'

/** The clocks, randomness and log that a database uses. */
interface Machine {
  /** The wall clock, ms since 1970. */
  now(): number
  /** The monotonic clock, ms. */
  uptime(): number
  /** Fills an array with random bytes. */
  fill(bytes: Uint8Array): void
  /** Receives each line of PostgreSQL's log. */
  log(line: string): void
}

/** What a database needs to start. */
interface DatabaseIncarnation {
  readonly machine: Machine
  readonly template: readonly TemplateFile[]
  /** Durable changes since the template. */
  readonly changes: readonly FileChange[]
  /** Receives the changes that `fsync` makes durable. */
  readonly safe: (changes: readonly FileChange[]) => void
  /** PostgreSQL settings, such as `synchronous_commit=off`. */
  readonly settings: readonly string[]
}

/** The settings that PGlite uses, except that commits are flushed. */
const settings = [
  ...['exit_on_error=false', 'log_checkpoints=false', 'io_method=sync'],
  ...['max_worker_processes=0', 'max_parallel_workers=0', 'max_parallel_workers_per_gather=0'],
  ...['max_parallel_maintenance_workers=0', 'fsync=on', 'wal_sync_method=fsync', 'shared_buffers=2MB'],
]

/** The exit code of `callMain` when PostgreSQL keeps running. */
const ALIVE = 99

/** The file for the rows of a `COPY`, and the part of the statement that it replaces. */
const ROWS = '/tmp/rows'
const STDIN = /^(\s*COPY\b[^]*?)\bFROM\s+STDIN\b/i

/**
 * A PostgreSQL that can be restarted. Creating one takes as long as several starts, so a restart restores the memory from before the first start. PostgreSQL
 * then recovers from its log, as after a crash.
 */
export class Engine {
  private constructor(
    private readonly db: PGlite,
    private readonly module: PostgresModule,
    private readonly files: DataFiles,
    private readonly surroundings: Surroundings,
    private readonly firstMemory: FirstMemory,
  ) {}

  /** Creates an engine. It awaits only resolved promises and no I/O, so it can run within a simulated event. */
  static async create(): Promise<Engine> {
    const { PGlite } = pglite()
    const { code, installation } = largeFiles()
    const files = new DataFiles()
    files.restore([], [])
    const surroundings = new Surroundings(files)
    let module!: PostgresModule
    let instance!: WasmInstance
    const db = await PGlite.create({
      noInitDb: true,
      pgliteWasmModule: code,
      fsBundle: { arrayBuffer: () => Promise.resolve(installation.slice(0)) } as Blob,
      fs: mounted(files, (options) => {
        module = options
        options.instantiateWasm = (imports, done) => {
          surroundings.route(imports, module)
          instance = new Instance(code, imports)
          done(instance, code)
          return {}
        }
      }),
      onStderr(line) {
        surroundings.machine?.log(line)
        return false
      },
    })
    surroundings.routeDevices(module)
    loadExtensions(module)
    return new Engine(db, module, files, surroundings, new FirstMemory(module, instance))
  }

  /** Starts PostgreSQL. Nothing of an earlier start remains. */
  start({ machine, template, changes, safe, settings: own }: DatabaseIncarnation): void {
    const { module, files } = this
    this.surroundings.machine = machine
    files.restore(template, changes)
    this.firstMemory.putBack()
    files.record(safe)
    module._pgl_setPGliteActive(1)
    const given = [...settings, ...own].flatMap((setting) => ['-c', setting])
    const code = module.callMain(['--single', '-O', '-j', ...given, '-D', DATA_FOLDER, module.ENV.PGDATABASE])
    if (code !== ALIVE) throw new Error(`PostgreSQL did not start: it exited with code ${code}`)
    module._pgl_startPGlite()
  }

  /** Sends messages to PostgreSQL. Returns its answers and how long it slept, ms. */
  ask(messages: Uint8Array): { readonly answers: Uint8Array; readonly slept: number } {
    this.surroundings.beginAsking()
    const answers = this.db.execProtocolRawSync(messages)
    return { answers, slept: this.surroundings.slept }
  }

  /** Runs a `COPY … FROM STDIN` with these rows. PostgreSQL reads them from a file. */
  copy(sql: string, rows: Uint8Array): ReturnType<Engine['ask']> {
    this.module.FS.writeFile(ROWS, rows)
    return this.ask(query(sql.replace(STDIN, (_, before: string) => `${before}FROM '${ROWS}'`)))
  }

  /** Returns the current files. */
  allFiles(): TemplateFile[] {
    return this.files.all()
  }
}

/** A query that reads the clock more often than this is waiting. */
const LOOKS = 1000

/** Connects PostgreSQL's system calls to the machine of the current incarnation. */
class Surroundings {
  machine: Machine | undefined
  /** How long PostgreSQL slept during the last request, ms. The machine's clock stands still meanwhile. */
  slept = 0
  /** How often PostgreSQL read a clock during the last request. */
  private looks = 0

  constructor(private readonly files: DataFiles) {}

  /** Starts a new request. */
  beginAsking(): void {
    this.slept = 0
    this.looks = 0
  }

  /** Counts a read of the clock. PGlite sleeps by reading the clock in a loop, so time must pass in that loop. */
  private look(): void {
    if (++this.looks > LOOKS) this.slept++
  }

  /** Replaces the host's clocks, randomness and `fsync` by the machine's. */
  route({ env }: Imports, module: PostgresModule): void {
    const now = (): number => {
      this.look()
      return this.slept + (this.machine?.now() ?? 0)
    }
    const uptime = (): number => {
      this.look()
      return this.slept + (this.machine?.uptime() ?? 0)
    }
    const sync = (fd: number): number => {
      this.files.sync(module.FS.streams[fd]?.nfd)
      return 0
    }
    const REALTIME = 0
    Object.assign(env, {
      emscripten_date_now: now,
      emscripten_get_now: uptime,
      clock_time_get(clock: number, _precision: bigint, into: number) {
        const nanos = BigInt(Math.round((clock === REALTIME ? now() : uptime()) * 1e6))
        new DataView(module.HEAPU8.buffer).setBigUint64(into, nanos, true)
        return 0
      },
      random_get: (into: number, size: number) => {
        this.machine?.fill(module.HEAPU8.subarray(into, into + size))
        return 0
      },
      fd_sync: sync,
      __syscall_fdatasync: sync,
      // Queries take no simulated time, so timeouts never fire.
      _setitimer_js: () => 0,
    })
  }

  /** Replaces the random devices. Emscripten's own buffer random bytes, which would survive a restart. */
  routeDevices({ FS }: PostgresModule): void {
    for (const name of ['/dev/random', '/dev/urandom'])
      FS.getDevice(FS.lookupPath(name).node.rdev).stream_ops.read = (_file, into, offset, length) => {
        this.machine?.fill(into.subarray(offset, offset + length))
        return length
      }
  }
}

const PAGE = 65_536
const EMPTY = new Uint8Array(PAGE)

/** A copy of a module's state before the first start of PostgreSQL: its memory and emscripten's list of files. */
class FirstMemory {
  /** The pages that contain data, by address. */
  private readonly pages = new Map<number, Uint8Array>()
  private readonly stack: number
  private readonly files: number
  private readonly nextInode: number

  constructor(
    private readonly module: PostgresModule,
    private readonly instance: WasmInstance,
  ) {
    const { HEAPU8: memory, FS } = module
    this.stack = module.stackSave()
    this.files = FS.streams.length
    this.nextInode = FS.nextInode
    for (const at of this.usedPages()) this.pages.set(at, memory.slice(at, at + PAGE))
  }

  /** Restores the copied state. */
  putBack(): void {
    const { module } = this
    const { HEAPU8: memory, FS } = module
    for (const at of this.usedPages()) if (!this.pages.has(at)) memory.fill(0, at, at + PAGE)
    for (const [at, page] of this.pages) memory.set(page, at)
    module.stackRestore(this.stack)
    FS.streams.fill(null, this.files)
    // A new mount forgets the names of files that emscripten has cached.
    const { type } = FS.lookupPath(DATA_FOLDER).node.mount
    FS.unmount(DATA_FOLDER)
    // PostgreSQL writes the inode number of its folder into a file.
    FS.nextInode = this.nextInode
    FS.mount(type, {}, DATA_FOLDER)
    for (const folder of ['/dev/shm', '/tmp'])
      for (const name of FS.readdir(folder)) if (!/^\.{1,2}$|^tmp$/.test(name)) FS.unlink(`${folder}/${name}`)
  }

  /** Returns the addresses of the pages that contain data. It skips the part of the memory that was never allocated, which is three quarters. */
  private usedPages(): number[] {
    const { HEAPU8: memory } = this.module
    const all = Buffer.from(memory.buffer, memory.byteOffset, memory.length)
    const end = new DataView(memory.buffer).getUint32(this.instance.exports.emscripten_get_sbrk_ptr(), true)
    const used: number[] = []
    for (let at = 0; at < end; at += PAGE) if (all.compare(EMPTY, 0, PAGE, at, at + PAGE) !== 0) used.push(at)
    return used
  }
}
