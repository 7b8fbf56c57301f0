import type { EventEmitter } from 'node:events'
import { isCrashSignal } from '../../engine/kernel/host-env.js'
import { isBuiltin } from 'node:module'
import type { PassThrough } from 'node:stream'
import { isNativePromise } from '../../engine/input/any-realm.js'
import { outsideHandlers, runIgnoringAsyncResources } from '../../engine/kernel/guard/context.js'
import { errorOfRejection } from '../machine/errors.js'
import type { Running } from '../machine/program.js'
import type { ProgramMachine, Origin, Runtime } from '../machine/runtime.js'
import type { Segment } from '../machine/tcp/segment.js'
import { fetchGlobals } from './fetch-globals.js'
import { filesApi, type FilesApi } from './files/api.js'
import { saveCaches } from './graph/cache.js'
import type { Graph } from './graph/graph.js'
import { projectOf } from './graph/packages.js'
import { Replacements, type ReplaceSettings } from './graph/replacements.js'
import { nodeName } from './graph/resolve.js'
import { HandledErrors } from './handled-errors.js'
import { begin, Idleness, type Incarnation, type Opened } from './incarnation.js'
import { graphFor } from './native/add-ons.js'
import { variablesOfNext } from './next-start.js'
import { isRefusal, OtherRuntimes } from './other-runtimes.js'
import { OwnBuiltIns } from './own-built-ins.js'
import { modulesOfNode } from './modules-of-node.js'
import { OwnConnections, OwnGlobals } from './own-globals.js'
import { OwnSettings } from './own-settings.js'
import { consoleOf, processOf } from './process.js'
import { releaseShapes, standIn } from './stand-ins/index.js'
import { joinClassesDuringRun } from './stand-ins/joined-classes.js'
import { adaptToRunner, variablesOfTest } from './stand-ins/test-realm.js'
import { explainByConnection } from './tcp/origin.js'
import { Workers } from './workers/workers.js'
import { absolute, onHost } from '../../tools/system/paths.js'
import * as seedbed from 'seedbed'
import { ReachedCode } from './member-modules/reached-code.js'
import { MemberModules } from './member-modules/member-modules.js'
import type { ModuleRequest } from './member-modules/module-request.js'
import { MemberGlobals } from './member-modules/member-globals.js'
import { getMemberFindings } from './member-modules/member-mistakes.js'
import { StartGlobals } from './member-modules/start-globals.js'

// Replace Node's functions now: packages that a client imports after this module store references to them.
standIn()

/** The code of a Node program that has no file, or is a client. */
interface Code extends Pick<ReplaceSettings, 'replaceFrom'> {
  /** Runs the program and returns its exports. With a file, it gets the exports of that file, and its result replaces them. */
  readonly main?: (exports: any) => unknown
  /** Whether it goes on when it has no timer or socket left. */
  readonly keepsRunning?: boolean
  readonly operation?: (input: unknown, exports: unknown) => Promise<void>
}

/** Returns the options of a program that runs in Node: a file, a function or the operations of a client. It sees the package that contains its file. */
export function inNode<T extends Omit<Running, 'runtime'> & Code>(program: T): T & Running {
  const { file } = program
  if (program.sharesModules !== true) releaseShapes()
  return {
    ...program,
    ...(file !== undefined && { project: projectOf(file) }),
    runtime: (machine, options) => new NodeRuntime(machine, options),
  }
}

/** The parts of Node of which each incarnation has its own. */
interface Parts {
  readonly process: NodeJS.Process & EventEmitter
  readonly globals: Record<string, unknown>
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
  readonly sharesModules: boolean
  exports: unknown
  activeConnection: Opened | undefined
  private parts: Parts | undefined
  private loader: { readonly graph: Graph; readonly builtin: (name: string) => unknown } | undefined
  private memberModules: MemberModules | undefined
  private connections: OwnConnections | undefined
  private readonly settings: OwnSettings
  private readonly ownBuiltIns: OwnBuiltIns | undefined
  private readonly startGlobals: StartGlobals | undefined
  private readonly replacements: Replacements | undefined
  private readonly otherRuntimes: OtherRuntimes
  private readonly workers: Workers
  private readonly idleness: Idleness | undefined
  private filesApi: FilesApi | undefined
  private handledErrors: HandledErrors | undefined

  constructor(
    private readonly machine: ProgramMachine,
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
    const { file, input, sharesModules = false } = options
    this.sharesModules = sharesModules
    // An ordinary read would count as a use of the variable by the program.
    this.threads.readSize = () =>
      Reflect.getOwnPropertyDescriptor(this.parts?.process.env ?? options.env ?? {}, 'UV_THREADPOOL_SIZE')
        ?.value
    this.settings = sharesModules ? new OwnSettings(env) : new OwnGlobals(env)
    this.startGlobals = sharesModules ? new StartGlobals(env) : undefined
    const isDeaf = (): boolean => input === true && !this.process.stdin.readableDidRead
    this.otherRuntimes = new OtherRuntimes(machine, isDeaf)
    const fileSystem = (): ProgramMachine['fileSystem'] => machine.fileSystem
    const line = machine.line.bind(machine)
    const replacements = (this.replacements = Replacements.of(env, options))
    this.workers = new Workers({ main: this, fileSystem, line, replacements }, this.settings)
    joinClassesDuringRun(env)
    // Most functions of a test use neither `process` nor `fetch`, and creating them takes longer than a hundred events.
    if (sharesModules) adaptToRunner()
    else this.parts = this.createParts()
    // Clients wait for their next operation, members for messages, and programs with standard input for more of it.
    const waits = options.operation !== undefined || input === true || options.keepsRunning === true
    this.idleness = waits ? undefined : new Idleness(this, this.process)
    this.ownBuiltIns = file === undefined ? undefined : new OwnBuiltIns(env)
    begin(machine, this)
  }

  private createParts(): Parts {
    const { machine, options, otherRuntimes } = this
    const markOrigin = (): void => machine.record.exitWatch?.markOrigin(this.handledErrors?.findCause())
    const process = processOf({
      file: options.file ?? 'client',
      args: options.args ?? [],
      // The shell of the test must not decide the size of a member's thread pool.
      env: {
        ...(this.sharesModules && { ...variablesOfTest(), UV_THREADPOOL_SIZE: undefined }),
        ...options.env,
      },
      observer: machine.record.observer,
      pid: machine.pid,
      input: options.input ?? false,
      exit: (code) => this.exit(code),
      onExitCode: markOrigin,
      killed: (signal) => {
        markOrigin()
        return machine.terminate(`killed by ${signal}`)
      },
      later: (act) => void machine.loop.add('poll', act),
      output: { ...machine.output, stderr: otherRuntimes.watching(machine.output.stderr) },
    })
    const own = { process, console: consoleOf(process) }
    const { builtin, graph } = this.loader ?? this.createLoader(own, process.env)
    Object.assign(process, {
      getBuiltinModule: (name: string) => (isBuiltin(name) ? builtin(nodeName(name)) : undefined),
    })
    // Packages such as @fastify/autoload load TypeScript files only if Node says that it can.
    Object.defineProperty(process, 'features', { value: { ...process.features, typescript: 'transform' } })
    return { process, globals: Object.assign(fetchGlobals(graph), own) }
  }

  /** @param own - the built-in modules that belong to this incarnation */
  private createLoader(
    own: Record<string, unknown>,
    env: NodeJS.ProcessEnv,
  ): NonNullable<typeof this.loader> {
    const ofNode = modulesOfNode(own)
    const builtin = (name: string): unknown => (name === 'node:seedbed' ? seedbed : ofNode(name))
    return (this.loader = { builtin, graph: graphFor(this, builtin, this.replacements, env) })
  }

  /** The modules. A function of the test gets them on first use, and without creating its `process`. */
  private get graph(): Graph {
    const lazy = { process: { get: () => this.process }, console: { get: () => this.globals.console } }
    return (this.loader ?? this.createLoader(Object.defineProperties({}, lazy), this.options.env ?? {})).graph
  }

  loadModule(request: ModuleRequest): Promise<unknown> {
    if (request.mistake !== undefined) getMemberFindings()?.reject('loadModule', request.mistake)
    this.startGlobals?.exposeToModules()
    this.memberModules ??= runIgnoringAsyncResources(() =>
      outsideHandlers(() => this.createMemberModules()),
    ) as MemberModules
    return this.memberModules.load(request)
  }

  private createMemberModules(): MemberModules {
    releaseShapes()
    this.connections?.exchange()
    const globals = new MemberGlobals(this.effects.env)
    globals.install()
    this.connections?.exchange()
    // Isolated globals include the connections.
    if (globals.isIsolated) this.connections = undefined
    return new MemberModules(globals, this.graph, ReachedCode.of(this.effects.env), this.options.env)
  }

  get loadedClasses(): Incarnation['loadedClasses'] {
    return this.memberModules?.classes
  }

  /** The parts, which a function of the test gets on first use. */
  private get own(): Parts {
    if (this.parts !== undefined) return this.parts
    if (!this.memberModules?.globals.isIsolated) this.connections = new OwnConnections()
    if (this.settings.isInstalled) this.connections?.exchange()
    return (this.parts = runIgnoringAsyncResources(() => outsideHandlers(() => this.createParts())) as Parts)
  }

  private get process(): Parts['process'] {
    return this.own.process
  }

  get globals(): Parts['globals'] {
    return this.own.globals
  }

  get nodeDefaults(): Runtime['nodeDefaults'] {
    return this.settings.defaults
  }

  get loadedModules(): number {
    return this.loader?.graph.size ?? 0
  }

  get modules(): Graph['modules'] {
    return this.graph.modules
  }

  get hasFinished(): boolean {
    return this.idleness?.isOver === true
  }

  get running(): Incarnation {
    return this.workers.running ?? this
  }

  get files(): FilesApi {
    return (this.filesApi ??= filesApi(this.machine.fileSystem, this))
  }

  get volume(): ProgramMachine['volume'] {
    return this.machine.volume
  }

  start(): unknown {
    const { file, main, preload = [], args = [] } = this.options
    if (file !== undefined)
      Object.assign(this.process.env, variablesOfNext(file, args, onHost(absolute('.'))))
    this.loop.wake('timers')
    if (file !== undefined && this.options.input === true) this.otherRuntimes.starts(file)
    for (const one of preload) this.graph.preload(absolute(one))
    const loaded = file === undefined ? undefined : this.graph.start(absolute(file))
    const exports = main === undefined ? loaded : loaded instanceof Promise ? loaded.then(main) : main(loaded)
    const keep = (all: unknown): unknown => (this.exports = all)
    if (!isNativePromise(exports)) return keep(exports)
    const started = exports.then(keep)
    return this.idleness?.startsUntil(started) ?? started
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
    this.startGlobals?.install(this.exports === undefined)
    this.settings.install()
    this.connections?.exchange()
    this.ownBuiltIns?.install()
    this.memberModules?.globals.install()
  }

  leave(flush: () => void): void {
    try {
      this.workers.atRest()
      flush()
      this.endIfIdle()
    } finally {
      this.activeConnection = undefined
      // Otherwise the caller of the run would keep the program's clock and timers.
      this.memberModules?.globals.uninstall()
      this.ownBuiltIns?.uninstall()
      this.connections?.exchange()
      this.settings.uninstall()
      this.startGlobals?.uninstall()
    }
  }

  private endIfIdle(): void {
    if (this.effects.over) return
    try {
      this.idleness?.check()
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
    if (this.workers.uncaught(thrown, origin, promise) || isCrashSignal(thrown) || this.effects.over)
      return undefined
    // The program must not catch its own refusal.
    if (isRefusal(thrown)) return { error: thrown }
    const isRejection = origin === 'unhandledRejection'
    // Without a `process`, it has no listeners.
    const process: EventEmitter | undefined = this.parts?.process
    if (isRejection && this.offerToListeners(origin, thrown, promise)) return undefined
    const error = isRejection ? errorOfRejection(thrown) : thrown
    process?.emit('uncaughtExceptionMonitor', error, origin)
    if (this.offerToListeners('uncaughtException', error, origin)) return undefined
    explainByConnection(error, this)
    this.memberModules?.viteEnv.explain(error)
    return { error: this.otherRuntimes.insteadOf(error) ?? error }
  }

  /** Returns whether the program has a listener for an uncaught error. */
  private offerToListeners(event: Origin, error: unknown, detail: unknown): boolean {
    const process: EventEmitter | undefined = this.parts?.process
    const emit = (): boolean => process?.emit(event, error, detail) ?? false
    if (!process?.listenerCount(event) || this.effects.env.legacy.has('anonymous-exits')) return emit()
    explainByConnection(error, this)
    return (this.handledErrors ??= new HandledErrors(this.effects)).offer(error, emit)
  }

  handledLate(promise: Promise<unknown>): void {
    this.parts?.process.emit('rejectionHandled', promise)
  }

  exiting(code: number): number {
    const process = this.parts?.process
    if (process === undefined) return code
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
    if (this.loader !== undefined) saveCaches()
  }
}
