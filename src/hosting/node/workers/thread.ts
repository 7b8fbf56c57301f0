import type { EventEmitter } from 'node:events'
import { isBuiltin } from 'node:module'
import vm from 'node:vm'
import type { HostEnv } from '../../../engine/kernel/index.js'
import { CRASH_SIGNAL } from '../../../engine/kernel/host-env.js'
import { Effects } from '../../machine/effects.js'
import { errorOfRejection } from '../../machine/errors.js'
import { fetchGlobals } from '../fetch-globals.js'
import { type FilesApi, filesApi } from '../files/api.js'
import type { Graph } from '../graph/graph.js'
import { nodeName, resolve } from '../graph/resolve.js'
import { Idleness, type Incarnation } from '../incarnation.js'
import { Loop } from '../../machine/loop.js'
import { graphFor } from '../native/add-ons.js'
import { modulesOfNode } from '../modules-of-node.js'
import { Output } from '../../machine/output.js'
import { consoleOf, processOf } from '../process.js'
import type { FileSystem } from '../../machine/files/file-system.js'
import type { Tcp } from '../../machine/tcp/tcp.js'
import { Threads } from '../../machine/threads.js'
import { Timers } from '../../machine/timers.js'
import type { Replacements } from '../graph/replacements.js'
import type { Port } from './port.js'

/** The parts of a program that its workers use. */
export interface Parts {
  readonly main: Incarnation
  fileSystem(): FileSystem
  readonly replacements: Replacements | undefined
  line(stream: 'stdout' | 'stderr', text: string, logged?: string): void
}

/** The options that a `Worker` passes to its thread. */
export interface Start {
  readonly name: string
  readonly file: string
  /** The code to run instead of the file. */
  readonly code: string | undefined
  readonly args: readonly string[]
  readonly env: NodeJS.ProcessEnv
  readonly sharesEnv: boolean
  readonly input: boolean
  /** The values of `setEnvironmentData`. */
  readonly environment: Map<unknown, unknown>
  /** Its first message is the `workerData`. */
  readonly port: Port
  /** Returns whether the parent takes a line of output. Otherwise it goes to the log of the program. */
  takes(stream: 'stdout' | 'stderr', text: string): boolean
  online(): void
  ended(code: number, failure?: { readonly error: unknown }): void
}

/** Ends the running code of a worker that has exited. */
export const EXITED = Symbol('the worker has exited')

/** Returns a view of an object in which some members are replaced. */
function overriding<T extends object>(target: T, own: Partial<T>): T {
  return new Proxy(target, {
    get(_target, key) {
      const value: unknown = Reflect.get(key in own ? own : target, key)
      return typeof value === 'function' ? (value.bind(target) as unknown) : value
    },
  })
}

/** The effects of a worker. They also end with those of its program. */
class ThreadEffects extends Effects {
  constructor(
    env: HostEnv,
    private readonly program: Effects,
  ) {
    super(env)
  }

  override attempt<T>(act: () => T, instead: T): T {
    return this.over ? instead : this.program.attempt(act, instead)
  }
}

/** A worker thread. It has its own modules, `process` and timers, and shares the files and the network of its program. */
export class Thread implements Incarnation {
  readonly main: Incarnation
  readonly effects: Effects
  readonly timers: Timers
  readonly loop: Loop
  readonly threads: Threads
  readonly tcp: Tcp
  readonly globals: Record<string, unknown>
  readonly process: NodeJS.Process
  readonly handles = new Set<object>()
  readonly leftovers = new Set<{ disable(): void }>()
  readonly idleness: Idleness
  /** The beginning of the names of its timers in the trace. */
  readonly prefix: string
  /** The time at which each of its timers is due, ms of uptime. */
  readonly due = new Map<string, number>()
  /** How far it has run ahead of the clock while the main thread is blocked, ms. */
  ahead = 0
  /** The ids of its connections. */
  readonly connections = new Set<string>()
  workerData: unknown
  private readonly graph: Graph
  private ownFiles: FilesApi | undefined
  private exits = false

  constructor(
    private readonly parts: Parts,
    readonly id: number,
    readonly start: Start,
  ) {
    const { main } = parts
    this.main = main
    this.prefix = `of worker ${id}, `
    this.effects = new ThreadEffects(this.envOf(main.effects), main.effects)
    this.timers = new Timers(this.effects)
    this.loop = new Loop(this.timers)
    this.threads = new Threads(this.effects, this.timers, this.loop)
    this.threads.readSize = main.threads.readSize
    this.tcp = this.tcpOf(main.tcp)
    const ofProgram = main.globals.process as NodeJS.Process
    const outputTo = (stream: 'stdout' | 'stderr'): Output =>
      new Output(
        (text, logged) =>
          void (this.effects.over || start.takes(stream, text) || parts.line(stream, text, logged)),
      )
    const process = (this.process = processOf({
      ...start,
      pid: ofProgram.pid,
      exit: (code) => this.exit(code),
      killed: () => this.exit(1),
      later: (act) => void this.loop.add('poll', act),
      output: { stdout: outputTo('stdout'), stderr: outputTo('stderr') },
    }))
    const own = { process, console: consoleOf(process) }
    const builtin = modulesOfNode(own)
    Object.assign(process, start.sharesEnv && { env: start.env }, {
      getBuiltinModule: (name: string) => (isBuiltin(name) ? builtin(nodeName(name)) : undefined),
      kill: (pid: number, signal?: string) => ofProgram.kill(pid, signal),
    })
    Object.defineProperty(process, 'features', { value: ofProgram.features })
    this.graph = graphFor(this, builtin, parts.replacements)
    this.globals = Object.assign(fetchGlobals(this.graph), own)
    this.idleness = new Idleness(this, process)
    this.timers.after(0, () => this.run())
  }

  get node(): Incarnation['node'] {
    return this.main.node
  }

  get cwd(): string | undefined {
    return this.main.cwd
  }

  get addresses(): Incarnation['addresses'] {
    return this.main.addresses
  }

  get udp(): Incarnation['udp'] {
    return this.main.udp
  }

  get census(): Incarnation['census'] {
    return this.main.census
  }

  get record(): Incarnation['record'] {
    return this.main.record
  }

  get volume(): Incarnation['volume'] {
    return this.main.volume
  }

  get running(): Incarnation {
    return this
  }

  get files(): FilesApi {
    if (this.effects.over && !this.main.effects.over) throw EXITED as unknown as Error
    return (this.ownFiles ??= filesApi(this.parts.fileSystem(), this))
  }

  exit(code: number): never {
    this.end(this.emitExit(code))
    throw EXITED as unknown as Error
  }

  /** Runs code of this thread, and handles its errors. */
  attempt(act: () => unknown): void {
    try {
      act()
    } catch (error) {
      this.uncaught(error, 'uncaughtException')
    }
  }

  uncaught(thrown: unknown, origin: 'uncaughtException' | 'unhandledRejection', promise?: unknown): void {
    if (thrown === CRASH_SIGNAL || this.effects.over) return
    const process = this.process as EventEmitter
    let error = thrown
    try {
      if (origin === 'unhandledRejection') {
        if (process.emit(origin, thrown, promise)) return
        error = errorOfRejection(thrown)
      }
      process.emit('uncaughtExceptionMonitor', error, origin)
      if (process.emit('uncaughtException', error, origin)) return
      this.emitExit(1)
    } catch (next) {
      if (next !== EXITED) error = next
    }
    this.end(1, { error })
  }

  /** Stops the thread, and tells its parent. */
  end(code: number, failure?: { readonly error: unknown }): void {
    if (this.effects.over) return
    this.threads.stop()
    for (const name of [...this.due.keys()])
      this.effects.attempt(() => this.effects.env.cancelTimer(name), undefined)
    this.effects.over = true
    for (const handle of [...this.tcp.servers, ...this.tcp.sockets])
      (handle as unknown as { close(): void }).close()
    this.release()
    this.start.ended(code, failure)
  }

  /** Releases the resources that Node would otherwise keep for the whole process. */
  release(): void {
    this.effects.over = true
    for (const socket of this.tcp.sockets) socket.released()
    for (const one of this.leftovers) one.disable()
    this.leftovers.clear()
  }

  private run(): void {
    const { file, code, port } = this.start
    port.moveTo(this)
    this.workerData = port.take()!.message
    this.start.online()
    if (code !== undefined) return this.evaluate(code, file)
    const exports = this.graph.start(resolve(file, file, 'require'))
    if (exports instanceof Promise)
      this.idleness.startsUntil(exports).catch((error) => this.uncaught(error, 'uncaughtException'))
  }

  private evaluate(code: string, file: string): void {
    const { createRequire } = this.graph.load('node:module') as { createRequire: (file: string) => unknown }
    const module = { exports: {} }
    const scope = {
      require: createRequire(file),
      module,
      ...module,
      __filename: '[worker eval]',
      __dirname: '.',
    }
    const body = vm.compileFunction(code, Object.keys(scope), { filename: '[worker eval]' })
    Reflect.apply(body, undefined, Object.values(scope))
  }

  /** Emits `exit` once. Returns the exit code, which the worker may have changed. */
  private emitExit(code: number): number {
    if (this.exits || this.effects.over) return code
    this.exits = true
    this.process.exitCode = code
    this.process.emit('exit', code)
    return Number(this.process.exitCode)
  }

  private envOf(effects: Effects): HostEnv {
    const { env } = effects
    return overriding(env, {
      setTimer: (name, ms) => {
        this.due.set(name, effects.uptime() + this.ahead + ms)
        env.setTimer(this.prefix + name, ms)
      },
      cancelTimer: (name) => {
        this.due.delete(name)
        env.cancelTimer(this.prefix + name)
      },
    })
  }

  /** Returns the program's network, with this thread's own lists of sockets and servers. */
  private tcpOf(tcp: Tcp): Tcp {
    const [sockets, servers]: [Tcp['sockets'], Tcp['servers']] = [new Set(), new Set()]
    return overriding(tcp, {
      sockets,
      servers,
      get keepsRunning() {
        return [...sockets, ...servers].some((one) => one.keepsRunning)
      },
      connect: (...given) => {
        const made = tcp.connect(...given)
        this.connections.add(`client ${made.connection.id}`)
        return made
      },
      listen: (port, address, accept, loop) => {
        const own: typeof accept = (connection, ...rest) => {
          this.connections.add(`server ${connection.id}`)
          accept(connection, ...rest)
        }
        return tcp.listen(port, address, own, loop)
      },
    })
  }
}
