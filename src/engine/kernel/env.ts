import type { Disk } from './disk.js'
import type { RandomStream } from './random.js'
import { shareClassIdentity } from '../input/copies.js'

/** The name of a node, such as `n1`. @public */
export type NodeId = string

/**
 * The interface between a process and its environment. Faults can be injected at each send, write and flush. An environment with real
 * sockets, files and clocks can implement the same interface.
 *
 * @typeParam M - the messages the process sends.
 * @public
 */
export interface Env<M = any> {
  /** This node's name. */
  readonly id: NodeId
  /** The other nodes of the same role, in a fixed order. */
  readonly peers: readonly NodeId[]
  /** All nodes of a role, such as `server` or `client`, in a fixed order. */
  nodes(role: string): readonly NodeId[]
  /**
   * Sends a message. The message is deep-frozen immediately. It may be lost, delayed, duplicated or overtaken.
   *
   * @throws TypeError when the message is not plain data; RangeError when there is no such node.
   */
  send(to: NodeId, message: M): void
  /** Starts or restarts the timer of that name. `timeout(name)` is called after `ms` by this node's clock. */
  setTimer(name: string, ms: number): void
  /** Stops the timer of that name if it is running. */
  cancelTimer(name: string): void
  /** This node's wall clock, ms. It may be wrong, drift, and jump forwards and backwards. */
  now(): number
  /**
   * The time for which this process has run, ms by this node's monotonic clock. That clock may run fast or slow, and never jumps. Use it
   * for deadlines and time windows.
   */
  uptime(): number
  /** Returns this node's stream of random numbers of that name. */
  random(stream: string): RandomStream
  /** This node's disk. */
  readonly disk: Disk
  /** Adds a human-readable line to the run's log. */
  log(text: string, data?: unknown): void
  /** Records a fact for checks, such as `('decided', { value })`. A real environment ignores it. */
  note(kind: string, data?: unknown): void
  /** Resolves after `ms` by this node's clock. Never resolves if the node crashes first. */
  sleep(ms: number): Promise<void>
  /**
   * Sends a request and resolves to the reply of the other side's `serve`.
   *
   * @throws (rejects) CallTimeoutError when no reply came within `timeout` ms; RemoteError when `serve` threw. If nothing awaits or catches
   * the error, it ends the node.
   */
  call<R>(to: NodeId, request: M, options: CallOptions): Promise<R>
}

/** Options of `env.call`. @public */
export interface CallOptions {
  /** The longest time to wait for the reply, ms by this node's clock. */
  readonly timeout: number
  /** The request id that `serve` gets. Give the same one to each attempt, or to a request that you forward. Default: a new id. */
  readonly id?: string
}

/** The error of a call that got no reply in time. It is unknown whether the request was executed. @public */
export class CallTimeoutError extends Error {
  override readonly name = 'CallTimeoutError'

  constructor(
    readonly to: NodeId,
    readonly timeout: number,
  ) {
    super(`no reply from ${to} within ${timeout} ms`)
  }
}
shareClassIdentity('CallTimeoutError', CallTimeoutError)

/** The error of a call whose `serve` threw an error that is not a bug, such as `new Error('out of stock')`. @public */
export class RemoteError extends Error {
  override readonly name = 'RemoteError'
  /** Present if `serve` threw a `Refusal`. `isCertain` is false if the network may have duplicated the request, because the duplicate may be executed. */
  declare readonly refusal?: { readonly isCertain: boolean; readonly leader?: NodeId }

  constructor(
    readonly from: NodeId,
    message: string,
  ) {
    super(message)
  }
}
shareClassIdentity('RemoteError', RemoteError)

/** The environment of a client's process. It also reports how the current operation ended. @public */
export interface ClientEnv<M = any> extends Env<M> {
  /** Reports that the operation took place, with its result. */
  ok(output?: unknown): void
  /** Reports that the operation certainly did not take place. */
  fail(reason?: unknown): void
  /** Reports that it is unknown whether the operation took place, or will take place later. */
  info(reason?: unknown): void
}

/** Reports that a waiting request is now processed, or was rejected. @internal */
export type TurnTaken = (refused: boolean) => void

/** An environment that reports the queue of its process to observers of the run. */
export interface QueueingEnv extends Env {
  queued(): TurnTaken
}

/**
 * Reports to observers that the request of the current event has to wait. This has no effect on the run or its digest.
 *
 * @returns a function that reports the end of the wait
 * @internal
 */
export function queued(env: Env): TurnTaken {
  // An environment that a test has created has no observers.
  return (env as Partial<QueueingEnv>).queued?.() ?? (() => undefined)
}
