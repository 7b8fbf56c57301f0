/** The boundary between a machine and the code of a language. Node and Go each implement `Runtime`, and act only through `ProgramMachine`. */
import type { HostHooks, NodeId } from '../../engine/kernel/index.js'
import type { Addresses } from './addresses.js'
import type { CensusOfProgram } from './census.js'
import type { Effects } from './effects.js'
import type { FileSystem } from './files/file-system.js'
import type { WatchedVolume } from './files/watched-volume.js'
import type { Loop } from './loop.js'
import type { Output } from './output.js'
import type { RecordOfProgram } from './record.js'
import type { Segment } from './tcp/segment.js'
import type { Tcp } from './tcp/tcp.js'
import type { Threads } from './threads.js'
import type { Timers } from './timers.js'
import type { Udp } from './udp/udp.js'

export type Origin = 'uncaughtException' | 'unhandledRejection'

/** The machine of one incarnation of a program. An incarnation lasts from a start to an exit, a crash or the end of the run. */
export interface ProgramMachine {
  readonly node: NodeId
  readonly pid: number
  /** The working directory in which it begins. Undefined for that of the simulation. */
  readonly cwd: string | undefined
  readonly effects: Effects
  readonly timers: Timers
  readonly loop: Loop
  readonly threads: Threads
  readonly addresses: Addresses
  readonly tcp: Tcp
  readonly udp: Udp
  readonly fileSystem: FileSystem
  readonly volume: WatchedVolume
  readonly record: RecordOfProgram
  readonly census: CensusOfProgram
  /** Its standard output and standard error. */
  readonly output: Readonly<Record<'stdout' | 'stderr', Output>>
  /** Logs a line that the program has written. */
  line(stream: 'stdout' | 'stderr', text: string, logged?: string): void
  /** Ends the program with this code. */
  exit(code: number): never
  /** Ends the program without a call of `exiting`, as a signal does. */
  terminate(reason: string): never
  /** Ends the program with this error, unless its runtime catches it. */
  uncaught(error: unknown, origin: Origin): void
}

/** Runs the code of one incarnation. The machine calls it only during events of the program. */
export interface Runtime extends Pick<HostHooks, 'nodeDefaults' | 'loadedModules' | 'handledLate'> {
  readonly language: 'Node' | 'Go'
  /** The exports of the program, which checks can read. */
  readonly exports?: unknown
  /** Whether the program has ended because it had nothing left to do. */
  readonly hasFinished?: boolean
  start(): unknown
  /** Passes text to the standard input. */
  input(text: string): void
  signal(name: 'SIGTERM'): void
  /** Carries out an operation of a client. */
  invoke?(input: unknown): unknown
  /** Called before the code of an event. */
  enter?(): void
  /** Called when the promises of an event have settled. The machine's `flush` sends what the program has written to its sockets. */
  leave?(flush: () => void): void
  /** Calls `deliver` in the thread that owns the connection. */
  receive?(segment: Segment, deliver: () => void): void
  /** Fires a timer that is not one of the machine's loop. Returns whether it was such a timer. */
  fire?(name: string): boolean
  /** Offers an error to the program. Returns the error that ends it, or undefined if it goes on. */
  catches?(
    thrown: unknown,
    origin: Origin,
    promise?: Promise<unknown>,
  ): { readonly error: unknown } | undefined
  /** Runs the program's last code before it exits. Returns the exit code, which the program may have changed. */
  exiting?(code: number): number
  /** Releases the resources that the real process would otherwise keep. */
  release?(): void
}
