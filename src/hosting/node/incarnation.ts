import { actingHost } from '../../engine/kernel/active-turn.js'
import type { Effects } from '../machine/effects.js'
import type { ProgramMachine } from '../machine/runtime.js'
import type { Connection } from '../machine/tcp/connection.js'
import type { FilesApi } from './files/api.js'
import type { LoadedClasses } from './member-modules/loaded-classes.js'
import type { ModuleRequest } from './member-modules/module-request.js'

/** A connection that a program has opened. */
export interface Opened {
  readonly connection: Connection
  /** Holds the stack of the call that opened it. */
  readonly opener: Error
}

/** One thread of a Node program, from its start to its exit, its crash or the end of the run. The replacements of Node's functions use it. */
export interface Incarnation extends Pick<
  ProgramMachine,
  | 'node'
  | 'cwd'
  | 'effects'
  | 'timers'
  | 'loop'
  | 'threads'
  | 'addresses'
  | 'tcp'
  | 'udp'
  | 'volume'
  | 'record'
  | 'census'
  | 'exit'
> {
  /** The main thread of the program. */
  readonly main: Incarnation
  /** The thread whose code is running. */
  readonly running: Incarnation
  /** Whether it runs functions of the test. It then has the test's modules, `console` and global variables. */
  readonly sharesModules?: boolean
  /** Present once such a function has called `loadModule`. */
  readonly loadedClasses?: LoadedClasses | undefined
  loadModule?(request: ModuleRequest): Promise<unknown>
  readonly files: FilesApi
  /** The loaded modules of a main thread, by file. */
  readonly modules?: Readonly<Record<string, { readonly exports: unknown } | undefined>>
  /** The connection of this program whose callbacks have last run in the current event. */
  activeConnection?: Opened | undefined
  /** Watchers, UDP sockets, ports and workers that keep the program running. */
  readonly handles: Set<object>
  /** The program's own `process`, `console`, `fetch` and other globals of Node. */
  readonly globals: Record<string, unknown>
  /** Resources that Node keeps until they are disabled. They are disabled when this incarnation ends. */
  readonly leftovers: Set<{ disable(): void }>
}

const incarnations = new WeakMap<object, Incarnation>()

/** Registers the incarnation on a machine, so that `current` returns it during its events. */
export function begin(machine: ProgramMachine, incarnation: Incarnation): void {
  incarnations.set(machine, incarnation)
}

/** Returns the program, or its worker thread, whose code is running. Returns null outside simulations and in processes that use `Env`. */
export function current(): Incarnation | null {
  const host = actingHost()
  return host === null ? null : (incarnations.get(host)?.running ?? null)
}

const servers = new WeakMap<object, Effects>()

/** Registers the process of a simulated server, so that `currentEffects` returns its effects during its events. */
export function beginServer(process: object, effects: Effects): void {
  servers.set(process, effects)
}

/** Returns the effects of the program or the simulated server whose code is running. Both get their clock and random numbers from them. */
export function currentEffects(): Effects | undefined {
  const host = actingHost()
  if (host === null) return undefined
  return incarnations.get(host)?.effects ?? servers.get(host)
}

/** Node's exit code for an unsettled top-level `await`. */
const UNSETTLED = 13

/** Ends a program, as Node does, when no timer, connection, server or work in threads keeps it running. */
export class Idleness {
  /** Whether it has ended the program. */
  isOver = false
  private state: 'busy' | 'asks' | 'has asked' = 'busy'
  private starts = false

  constructor(
    private readonly incarnation: Incarnation,
    private readonly process: NodeJS.Process,
  ) {}

  /** Waits for the exports of the program's first module, which is running until then. */
  async startsUntil<T>(exports: Promise<T>): Promise<T> {
    this.starts = true
    try {
      return await exports
    } finally {
      this.starts = false
    }
  }

  /** Checks after each event whether the program is idle. It emits `beforeExit` first, which may start new work. */
  check(): void {
    const { incarnation, process } = this
    if (this.isBusy) {
      this.state = 'busy'
    } else if (this.state === 'busy') {
      this.state = 'asks'
      incarnation.timers.after(0, () => this.ask()).unref()
    } else if (this.state === 'has asked') {
      this.isOver = true
      if (this.starts) process.on('exit', () => (process.exitCode = UNSETTLED))
      process.exit()
    }
  }

  /** Whether `check` has anything to do. */
  get hasNews(): boolean {
    return this.state !== 'busy' || !this.isBusy
  }

  private get isBusy(): boolean {
    const { timers, tcp, handles } = this.incarnation
    return tcp.keepsRunning || timers.keepRunning || handles.size > 0
  }

  private ask(): void {
    const { process } = this
    if (this.state !== 'asks' || this.isBusy) return
    this.state = 'has asked'
    process.emit('beforeExit', Number(process.exitCode ?? 0))
  }
}
