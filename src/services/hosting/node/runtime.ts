import type { EventEmitter } from 'node:events'
import { isBuiltin } from 'node:module'
import type { PassThrough } from 'node:stream'
import { CRASH_SIGNAL } from '../../../engine/kernel/index.js'
import { errorOfRejection } from '../machine/errors.js'
import type { Running } from '../machine/program.js'
import type { Machine, Origin, Runtime } from '../machine/runtime.js'
import type { Segment } from '../machine/tcp/segment.js'
import { fetchGlobals } from './fetch-globals.js'
import { filesApi, type FilesApi } from './files/api.js'
import { saveCaches } from './graph/cache.js'
import type { Graph } from './graph/graph.js'
import { projectOf } from './graph/packages.js'
import { nodeName } from './graph/resolve.js'
import { begin, Idleness, type Incarnation, type Opened } from './incarnation.js'
import { graphFor } from './native/add-ons.js'
import { variablesOfNext } from './next-start.js'
import { isRefusal, OtherRuntimes } from './other-runtimes.js'
import { OwnBuiltIns } from './own-built-ins.js'
import { modulesOfNode, OwnGlobals } from './own-globals.js'
import { consoleOf, processOf } from './process.js'
import { standIn } from './stand-ins/index.js'
import { explainByConnection } from './tcp/origin.js'
import { Workers } from './workers/workers.js'
import { absolute, onHost } from '../../../tools/system/paths.js'

// Replace Node's functions now: packages that a client imports after this module store references to them.
standIn()

/** The code of a Node program that has no file, or is a client. */
interface Code {
  /** Runs the program and returns its exports. */
  readonly main?: () => unknown
  readonly operation?: (input: unknown, exports: unknown) => Promise<void>
}

/** Returns the options of a program that runs in Node: a file, a function or the operations of a client. It sees the package that contains its file. */
export function inNode<T extends Omit<Running, 'runtime'> & Code>(program: T): T & Running {
  const { file } = program
  return {
    ...program,
    ...(file !== undefined && { project: projectOf(file) }),
    runtime: (machine, options) => new NodeRuntime(machine, options),
  }
}

/** The main thread of a Node program: its modules, its globals and its worker threads. */
class NodeRuntime implements Runtime, Incarnation {
  readonly language = 'Node'
  readonly main: Incarnation = this
  readonly node
  readonly cwd
  readonly effects
  readonly timers
  readonly loop
  readonly threads
  readonly addresses
  readonly tcp
  readonly udp
  readonly record
  readonly census
  readonly handles = new Set<object>()
  readonly leftovers = new Set<{ disable(): void }>()
  readonly globals: Record<string, unknown>
  exports: unknown
  activeConnection: Opened | undefined
  private readonly graph: Graph
  private readonly ownGlobals: OwnGlobals
  private readonly ownBuiltIns: OwnBuiltIns | undefined
  private readonly otherRuntimes: OtherRuntimes
  private readonly workers: Workers
  private readonly idleness: Idleness
  private readonly process: NodeJS.Process & EventEmitter
  private filesApi: FilesApi | undefined

  constructor(
    private readonly machine: Machine,
    private readonly options: Running & Code,
  ) {
    this.node = machine.node
    this.cwd = machine.cwd
    this.effects = machine.effects
    this.timers = machine.timers
    this.loop = machine.loop
    this.threads = machine.threads
    this.addresses = machine.addresses
    this.tcp = machine.tcp
    this.udp = machine.udp
    this.record = machine.record
    this.census = machine.census
    const { env } = machine.effects
    this.ownGlobals = new OwnGlobals(env)
    const isDeaf = (): boolean => options.input === true && !this.process.stdin.readableDidRead
    const otherRuntimes = (this.otherRuntimes = new OtherRuntimes(machine, isDeaf))
    const process = (this.process = processOf({
      file: options.file ?? 'client',
      args: options.args ?? [],
      env: options.env ?? {},
      observer: machine.record.observer,
      pid: machine.pid,
      input: options.input ?? false,
      exit: (code) => this.exit(code),
      killed: (signal) => machine.terminate(`killed by ${signal}`),
      later: (act) => void machine.loop.add('poll', act),
      output: { ...machine.output, stderr: otherRuntimes.watching(machine.output.stderr) },
    }))
    const own = { process, console: consoleOf(process) }
    const builtin = modulesOfNode(own)
    Object.assign(process, {
      getBuiltinModule: (name: string) => (isBuiltin(name) ? builtin(nodeName(name)) : undefined),
    })
    // Packages such as @fastify/autoload load TypeScript files only if Node says that it can.
    Object.defineProperty(process, 'features', { value: { ...process.features, typescript: 'transform' } })
    this.graph = graphFor(this, builtin, options.replace)
    const fileSystem = (): Machine['fileSystem'] => machine.fileSystem
    const line = machine.line.bind(machine)
    this.workers = new Workers({ main: this, fileSystem, line, replace: options.replace }, this.ownGlobals)
    this.globals = Object.assign(fetchGlobals(this.graph), own)
    this.idleness = new Idleness(this, process)
    this.ownBuiltIns = options.file === undefined ? undefined : new OwnBuiltIns(env)
    begin(machine, this)
  }

  get nodeDefaults(): Runtime['nodeDefaults'] {
    return this.ownGlobals.defaults
  }

  get loadedModules(): number {
    return this.graph.size
  }

  get modules(): Graph['modules'] {
    return this.graph.modules
  }

  get hasFinished(): boolean {
    return this.idleness.isOver
  }

  get running(): Incarnation {
    return this.workers.running ?? this
  }

  get files(): FilesApi {
    return (this.filesApi ??= filesApi(this.machine.fileSystem, this))
  }

  get volume(): Machine['volume'] {
    return this.machine.volume
  }

  start(): unknown {
    const { file, main, preload = [], args = [] } = this.options
    Object.assign(this.process.env, variablesOfNext(file ?? '', args, onHost(absolute('.'))))
    this.loop.wake('timers')
    if (file !== undefined && this.options.input === true) this.otherRuntimes.starts(file)
    for (const one of preload) this.graph.preload(absolute(one))
    const exports = file === undefined ? main?.() : this.graph.start(absolute(file))
    const keep = (all: unknown): unknown => (this.exports = all)
    return exports instanceof Promise ? this.idleness.startsUntil(exports.then(keep)) : keep(exports)
  }

  input(text: string): void {
    ;(this.process.stdin as unknown as PassThrough).write(text)
  }

  signal(name: 'SIGTERM'): void {
    this.process.kill(this.process.pid, name)
  }

  invoke(input: unknown): Promise<void> {
    return this.options.operation!(input, this.exports)
  }

  enter(): void {
    this.ownGlobals.install()
    this.ownBuiltIns?.install()
  }

  leave(flush: () => void): void {
    try {
      this.workers.atRest()
      flush()
      this.endIfIdle()
    } finally {
      this.activeConnection = undefined
      // Otherwise the caller of the run would keep the program's clock and timers.
      this.ownBuiltIns?.uninstall()
      this.ownGlobals.uninstall()
    }
  }

  private endIfIdle(): void {
    const { operation, input } = this.options
    // Clients wait for their next operation, and programs with standard input for more of it.
    if (this.effects.over || operation !== undefined || input === true) return
    try {
      this.idleness.check()
    } catch (error) {
      this.machine.uncaught(error, 'uncaughtException')
    }
  }

  receive(segment: Segment, deliver: () => void): void {
    this.workers.receive(segment, deliver)
  }

  fire(name: string): boolean {
    return this.workers.fire(name)
  }

  catches(thrown: unknown, origin: Origin, promise?: Promise<unknown>): { error: unknown } | undefined {
    const process: EventEmitter = this.process
    if (this.workers.uncaught(thrown, origin, promise) || thrown === CRASH_SIGNAL || this.effects.over)
      return undefined
    // The program must not catch its own refusal.
    if (isRefusal(thrown)) return { error: thrown }
    const isRejection = origin === 'unhandledRejection'
    if (isRejection && process.emit(origin, thrown, promise)) return undefined
    const error = isRejection ? errorOfRejection(thrown) : thrown
    process.emit('uncaughtExceptionMonitor', error, origin)
    if (process.emit('uncaughtException', error, origin)) return undefined
    explainByConnection(error, this)
    return { error: this.otherRuntimes.insteadOf(error) ?? error }
  }

  handledLate(promise: Promise<unknown>): void {
    this.process.emit('rejectionHandled', promise)
  }

  exiting(code: number): number {
    const { process } = this
    process.exitCode = code
    this.workers.whileExiting(() => process.emit('exit', code))
    return Number(process.exitCode)
  }

  exit(code: number): never {
    this.otherRuntimes.exits(code)
    return this.machine.exit(code)
  }

  release(): void {
    for (const one of this.leftovers) one.disable()
    this.leftovers.clear()
    saveCaches()
  }
}
