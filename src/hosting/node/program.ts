import type { EventEmitter } from 'node:events'
import { isBuiltin } from 'node:module'
import path from 'node:path'
import {
  CRASH_SIGNAL,
  type ClientProcess,
  type HostEnv,
  type HostHooks,
  type NodeId,
} from '../../engine/kernel/index.js'
import { Addresses } from './addresses.js'
import { Effects } from './effects.js'
import { filesApi, type FilesApi } from './files/api.js'
import { FileSystem } from './files/file-system.js'
import { WatchedVolume } from './files/watched-volume.js'
import { fetchGlobals } from './fetch-globals.js'
import { saveCaches } from './graph/cache.js'
import type { Graph } from './graph/graph.js'
import { projectOf } from './graph/packages.js'
import { nodeName } from './graph/resolve.js'
import { begin, current, Idleness, type Incarnation } from './incarnation.js'
import { Loop } from './loop.js'
import { graphFor } from './native/add-ons.js'
import { OwnBuiltIns } from './own-built-ins.js'
import { modulesOfNode, OwnGlobals } from './own-globals.js'
import { portable, realCwd } from './portable.js'
import type { Running } from './options.js'
import { consoleOf, processOf, unfinishedLines } from './process.js'
import { RecordOfProgram } from './record.js'
import { standIn } from './stand-ins/index.js'
import { localhostOf } from './tcp/localhost.js'
import { isSegment } from './tcp/segment.js'
import { refusalOf, Tcp } from './tcp/tcp.js'
import { Threads } from './threads.js'
import { Timers } from './timers.js'
import { errorOfRejection } from './errors.js'
import { Workers } from './workers/workers.js'

// Replace Node's functions now: packages that a client imports after this module store references to them.
standIn()

/** The time after which a supervisor restarts a program, ms. */
const RESTART = 1000

/** Returns the answer of a machine whose process is down: it refuses connections. */
const whileDown = (message: unknown): unknown => (isSegment(message) ? refusalOf(message) : undefined)

/** One incarnation of an ordinary Node program, as the process of a simulated node. */
export class Program implements Incarnation, HostHooks, ClientProcess {
  // `#` fields are not part of the process state that checks and reports see.
  readonly #effects: Effects
  readonly #timers: Timers
  readonly #loop: Loop
  readonly #threads: Threads
  readonly #addresses: Addresses
  readonly #tcp: Tcp
  readonly #graph: Graph
  readonly #record: RecordOfProgram
  readonly #globals: Record<string, unknown>
  readonly #ownGlobals: OwnGlobals
  readonly #ownBuiltIns: OwnBuiltIns | undefined
  #files: FilesApi | undefined
  #fileSystem: FileSystem | undefined
  readonly #workers: Workers
  #volume: WatchedVolume | undefined
  readonly #handles = new Set<object>()
  #exports: unknown
  #acts = false
  #exits = false
  /** The reason why an error ended the program, and the error itself if it violates `no-uncaught-errors`. */
  #failure: { readonly reason: string; readonly error?: unknown } | undefined
  readonly #idleness: Idleness
  readonly #leftovers = new Set<{ disable(): void }>()

  constructor(
    env: HostEnv,
    private readonly options: Running,
  ) {
    this.#ownGlobals = new OwnGlobals(env)
    const effects = (this.#effects = new Effects(env))
    const timers = (this.#timers = new Timers(effects))
    this.#loop = new Loop(timers)
    this.#threads = new Threads(effects, timers, this.#loop)
    const addresses = (this.#addresses = new Addresses(env))
    this.#tcp = new Tcp(effects, timers, localhostOf(effects, options))
    const process = processOf({
      file: options.file ?? 'client',
      args: options.args ?? [],
      env: options.env ?? {},
      pid: 1000 + addresses.indexOf(env.id),
      input: options.input ?? false,
      exit: (code) => this.exit(code),
      killed: (signal) => this.#terminate(`killed by ${signal}`),
      later: (act) => void this.#loop.add('poll', act),
      line: (stream, text) => this.line(stream, text),
    })
    this.#record = RecordOfProgram.of(env, options, () => unfinishedLines(process).map(portable))
    const own = { process, console: consoleOf(process) }
    const builtin = modulesOfNode(own)
    Object.assign(process, {
      getBuiltinModule: (name: string) => (isBuiltin(name) ? builtin(nodeName(name)) : undefined),
    })
    // Packages such as @fastify/autoload load TypeScript files only if Node says that it can.
    Object.defineProperty(process, 'features', { value: { ...process.features, typescript: 'transform' } })
    this.#graph = graphFor(this, builtin, options.replace)
    const fileSystem = (): FileSystem => this.fileSystem
    const line = this.line.bind(this)
    this.#workers = new Workers({ main: this, fileSystem, line, replace: options.replace }, this.#ownGlobals)
    this.#globals = Object.assign(fetchGlobals(this.#graph), own)
    this.#idleness = new Idleness(this, process)
    this.#ownBuiltIns = options.file === undefined || options.go ? undefined : new OwnBuiltIns(env)
    begin(this)
    env.hosts(this)
  }

  get timeZone(): string | undefined {
    return this.options.env?.TZ
  }

  /** @internal */
  get nodeDefaults(): HostHooks['nodeDefaults'] {
    return this.options.go ? undefined : this.#ownGlobals.defaults
  }

  get cwd(): string | undefined {
    return this.options.cwd?.toString()
  }

  get longTimers(): ReadonlyMap<string, boolean> {
    return this.#timers.long
  }

  get loadedModules(): number {
    return this.#graph.size
  }

  get leftovers(): Set<{ disable(): void }> {
    return this.#leftovers
  }

  get node(): NodeId {
    return this.#effects.env.id
  }

  get effects(): Effects {
    return this.#effects
  }

  get timers(): Timers {
    return this.#timers
  }

  /** @internal */
  get loop(): Loop {
    return this.#loop
  }

  get threads(): Threads {
    return this.#threads
  }

  get addresses(): Addresses {
    return this.#addresses
  }

  get record(): RecordOfProgram {
    return this.#record
  }

  get tcp(): Tcp {
    return this.#tcp
  }

  /** The program's file system. It is read from the node's disk on first use. */
  get files(): FilesApi {
    const { file, project, files = {} } = this.options
    const seen = [
      this.cwd ?? realCwd(),
      realCwd(),
      ...(file === undefined ? [] : [project ?? projectOf(file)]),
    ]
    if (this.#files === undefined) {
      const { stdout, stderr } = this.#globals.process as NodeJS.Process
      const out = {
        stdout: (bytes: Uint8Array) => void stdout.write(bytes),
        stderr: (bytes: Uint8Array) => void stderr.write(bytes),
      }
      this.#volume = new WatchedVolume(this.#effects, seen, files, out)
      this.#files = filesApi((this.#fileSystem = new FileSystem(this.#volume)), this)
    }
    return this.#files
  }

  get volume(): WatchedVolume {
    void this.files
    return this.#volume!
  }

  /** @internal */
  get fileSystem(): FileSystem {
    void this.files
    return this.#fileSystem!
  }

  /** @internal */
  get isGo(): boolean {
    return this.options.go !== undefined
  }

  get main(): Incarnation {
    return this
  }

  get running(): Incarnation {
    return this.#workers.running ?? this
  }

  get handles(): Set<object> {
    return this.#handles
  }

  get globals(): Record<string, unknown> {
    return this.#globals
  }

  /** The exports of the program, which checks can read. */
  get exports(): unknown {
    return this.#exports
  }

  /** The ports at which it listens. */
  get ports(): readonly number[] {
    return this.#tcp.ports
  }

  /** Whether other nodes can reach none of these ports. */
  get isPrivate(): boolean {
    return this.#tcp.isPrivate
  }

  start(): Promise<void> {
    const { file, main, go } = this.options
    return this.act(() => {
      if (go) return go(this)
      this.#loop.wake('timers')
      for (const one of this.options.preload ?? []) this.#graph.preload(one)
      const exports = file === undefined ? main?.() : this.#graph.start(path.resolve(file))
      const keep = (all: unknown): unknown => (this.#exports = all)
      return exports instanceof Promise ? this.#idleness.startsUntil(exports.then(keep)) : keep(exports)
    })
  }

  receive(message: unknown, from: NodeId): Promise<void> {
    return this.act(() => {
      if (isSegment(message)) this.#workers.receive(message, () => this.#tcp.receive(message, from))
    })
  }

  timeout(name: string): Promise<void> {
    return this.act(() => this.#workers.fire(name) || this.#loop.fire(name))
  }

  invoke(input: unknown): Promise<void> {
    return this.act(() => this.options.operation!(input, this.#exports))
  }

  sigterm(): Promise<void> {
    const process = this.#globals.process as NodeJS.Process
    return this.act(() => process.kill(process.pid, 'SIGTERM'))
  }

  killed(): typeof whileDown {
    this.#tcp.reset()
    return whileDown
  }

  resetConnections(): number {
    return this.#tcp.cut()
  }

  whilePaused(...given: Parameters<Tcp['whilePaused']>): (() => void) | undefined {
    return this.#tcp.whilePaused(...given)
  }

  atRest(): void {
    this.#workers.atRest()
    // The answers to one segment leave together.
    if (!this.#loop.continues) this.#tcp.flush()
    if (!this.#effects.over && this.#endsWhenIdle) this.#attempt(() => this.#idleness.check())
    this.#ownBuiltIns?.uninstall()
    if (!this.options.go) this.#ownGlobals.uninstall()
    this.#acts = false
    if (this.#effects.over) this.#releaseResources()
  }

  atEnd(): void {
    this.#effects.over = true
    // During an event, code of the program may still run. Then `atRest` releases its resources.
    if (!this.#acts) this.#releaseResources()
  }

  uncaught(
    thrown: unknown,
    origin: 'uncaughtException' | 'unhandledRejection',
    promise?: Promise<unknown>,
  ): void {
    if (this.#workers.uncaught(thrown, origin, promise)) return
    const process = this.#globals.process as EventEmitter
    try {
      if (thrown === CRASH_SIGNAL || this.#effects.over) return
      const isRejection = origin === 'unhandledRejection'
      if (isRejection && process.emit(origin, thrown, promise)) return
      const error = isRejection ? errorOfRejection(thrown) : thrown
      process.emit('uncaughtExceptionMonitor', error, origin)
      if (process.emit('uncaughtException', error, origin)) return
      this.#die(error)
    } catch (crash) {
      if (crash !== CRASH_SIGNAL) this.dieOf(crash)
    }
  }

  handledLate(promise: Promise<unknown>): void {
    ;(this.#globals.process as EventEmitter).emit('rejectionHandled', promise)
  }

  exit(code: number): never {
    return this.#terminate(`exit with code ${this.#emitExit(code)}`)
  }

  /** Logs a line that the program has written. */
  line(stream: 'stdout' | 'stderr', text: string): void {
    this.#effects.attempt(() => {
      const line = portable(text)
      this.#effects.env.log(stream === 'stdout' ? line : `! ${line}`)
      this.#record.wrote(line)
    }, undefined)
  }

  /** Runs code of the program in its event. @internal */
  act(work: () => unknown): Promise<void> {
    // Outside its own events, the program would use real sockets and files.
    if (current() !== this) throw new Error(`${this.node} was called outside of a turn of its world`)
    this.#acts = true
    this.#loop.wake('poll')
    if (!this.options.go) this.#ownGlobals.install()
    this.#ownBuiltIns?.install()
    try {
      const result = work()
      if (result instanceof Promise) result.catch((error) => this.uncaught(error, 'uncaughtException'))
    } catch (error) {
      this.uncaught(error, 'uncaughtException')
    }
    // The simulator itself waits until all promises of this event have settled. It would inspect a promise of the program, so none is returned.
    return Promise.resolve()
  }

  /** Ends the program with an error that it cannot catch. */
  protected dieOf(error: unknown): void {
    try {
      this.#die(error)
    } catch (crash) {
      if (crash !== CRASH_SIGNAL) throw crash
    }
  }

  /** Ends the program because of an uncaught error. */
  #die(error: unknown): never {
    const text = error instanceof Error ? (error.stack ?? String(error)) : String(error)
    for (const line of text.split('\n')) this.line('stderr', line)
    const reason = portable(error instanceof Error ? error.message : String(error))
    const mayFail = this.options.mayFail === true || this.#tcp.tap !== undefined
    this.#failure = { reason, ...(!mayFail && { error }) }
    this.#attempt(() => this.#emitExit(1))
    return this.#terminate(reason)
  }

  /** Whether the program ends when it is idle. Clients wait for their next operation instead, and programs with standard input for more of it. Go decides itself. */
  get #endsWhenIdle(): boolean {
    return this.options.operation === undefined && this.options.input !== true && !this.options.go
  }

  /** Emits `exit` once. Returns the exit code, which the program may have changed. */
  #emitExit(code: number): number {
    const process = this.#globals.process as NodeJS.Process
    if (this.#exits || this.#effects.over) return code
    this.#exits = true
    process.exitCode = code
    this.#workers.whileExiting(() => process.emit('exit', code))
    return Number(process.exitCode)
  }

  /** Calls code of the program outside its events. */
  #attempt(act: () => unknown): void {
    try {
      act()
    } catch (error) {
      this.uncaught(error, 'uncaughtException')
    }
  }

  /** Releases the resources that Node would otherwise keep for the whole process. */
  #releaseResources(): void {
    this.#tcp.release()
    for (const one of this.leftovers) one.disable()
    this.leftovers.clear()
    saveCaches()
  }

  /** Ends the incarnation. An uncaught error replaces the reason. */
  #terminate(asked: string): never {
    const { reason = asked, ...failure } = this.#failure ?? {}
    const { restartAfter = RESTART } = this.options
    const { env, over } = this.#effects
    if (over) throw CRASH_SIGNAL
    this.#threads.stop()
    this.#tcp.reset()
    this.#tcp.tap?.ended(this, reason)
    env.note('seedbed/ended', { reason, ...(this.#idleness.isOver && { finished: true }) })
    this.#effects.over = true
    return env.exit(reason, {
      ...(restartAfter !== Infinity && { restartAfter }),
      whileDown,
      ...failure,
    })
  }
}
