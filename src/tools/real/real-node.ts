import type { CallOptions } from '../../engine/kernel/env.js'
import type { Process } from '../../engine/kernel/process.js'

/** A process that runs on this machine. @public */
export interface RealNode<P = any> {
  /** The process, whose fields the application may read. */
  readonly process: P
  /** Resolves after `stop`, and rejects with the error that has ended the node. Like any unhandled rejection, that ends the program. */
  readonly stopped: Promise<void>
  /** Lets a client carry out an operation, after its earlier ones. With `fail` it had no effect, and with `info` that is unknown. */
  invoke(input: unknown): Promise<{ readonly outcome: 'ok' | 'fail' | 'info'; readonly output: any }>
  /** Calls the method `serve` of a node, which may be this one, as `env.call` does. */
  call<R = any>(to: string, request: unknown, options: CallOptions): Promise<R>
  /** Calls the method `operate` of the process. */
  operate(command: string, given?: unknown): void
  /** Waits up to 5 s for the method `sigterm` of the process. Then it flushes the disk, and releases the folder and the port. */
  stop(): Promise<void>
}

/** The parts of a process that only a real node uses. */
export interface RealProcess extends Process {
  readonly firstMembers?: readonly string[]
  admitted?(): void
}
