import type { Env, NodeId } from './env.js'

/**
 * A process that runs on a node. It handles one message or timer at a time, and acts only through its environment. A handler may be async:
 * the next event then waits until all promises of this event have settled. Return or await the promises that you start. They end when the
 * node crashes, and their errors are errors of the process.
 *
 * @typeParam M - the messages it receives, a plain discriminated union.
 * @typeParam R - the requests it serves.
 *
 * @example
 * ```ts
 * import type { Env, NodeId, Process } from 'seedbed'
 * type Message = { type: 'ping'; n: number } | { type: 'pong'; n: number }
 * class Ponger implements Process<Message> {
 *   constructor(private readonly env: Env<Message>) {}
 *   receive(message: Message, from: NodeId) {
 *     if (message.type === 'ping') this.env.send(from, { type: 'pong', n: message.n })
 *   }
 * }
 * ```
 * @public
 */
export interface Process<M = any, R = M> {
  /** Called when the node starts. After each restart it is called on a new object. */
  start?(): void | Promise<void>
  /** Called when a message arrives. The message is frozen. */
  receive?(message: M, from: NodeId): void | Promise<void>
  /** Called when a timer that was set with `env.setTimer(name, ms)` expires. */
  timeout?(name: string): void | Promise<void>
  /** Called when an operator gives a command, as the plan says: see `operate` in `seedbed/faults`. */
  operate?(command: string, given: any): void | Promise<void>
  /** Called when the process is asked to end, as by SIGTERM. It is killed after a grace period. Without this method, it is killed at once. */
  sigterm?(): void | Promise<void>
  /**
   * Called when a request sent with `env.call` arrives. The return value is the reply. An error that it throws rejects the call with a
   * `RemoteError`. A TypeError, a ReferenceError, an AssertionError and a RangeError of the engine are bugs: they violate
   * `no-uncaught-errors`.
   *
   * @param id - the request id. It is the same for each copy that the network makes, and for each retry of `callers`
   */
  serve?(request: R, from: NodeId, id?: string): unknown
  /** Returns state that is not in fields, such as the variables of a closure. Reports show its changes. It must have no effects. */
  toJSON?(...given: never[]): unknown
  /** Returns what the studio and reports show of this process. It must have no effects. Default: its fields. */
  toView?(): View
  /** Returns a few words about a message that this process sends or receives, such as `term 2`. Default: its first fields. */
  toLabel?(message: any): string | undefined
}

/**
 * A process's state for display in reports and the studio: a role, and a few named values. The shape of a value decides how it is drawn.
 *
 * @example
 * ```ts
 * import type { View } from 'seedbed'
 * const view: View = {
 *   role: 'leader',
 *   log: [{ text: 'x=1', index: 1, term: 2, isFinal: true }], // logs, aligned by index and coloured by term
 *   votes: { has: ['n1', 'n2'], of: ['n1', 'n2', 'n3'], needs: 2 }, // a quorum
 *   lease: { until: 5000 }, // a time on its own clock, `env.now()`
 *   breaker: { state: 'open', of: ['closed', 'open', 'half-open'] }, // one of a few states
 *   onDisk: ['log'],
 * }
 * ```
 * @public
 */
export interface View {
  /** The process's role, such as `leader`. Diagrams show it as a bar on the node's timeline. */
  readonly role?: string | undefined
  /** The names of the values that the process persists. A crash erases the others. Default: the node's files are shown. */
  readonly onDisk?: readonly string[] | undefined
  /** An array of objects is drawn as boxes. A box with `isFinal` is marked, as for a committed entry. A value that is undefined is left out. */
  readonly [name: string]:
    | string
    | number
    | boolean
    | null
    | undefined
    | readonly string[]
    | readonly {
        readonly text: string
        readonly isFinal?: boolean
        readonly index?: number
        readonly term?: number
      }[]
    | { readonly has: readonly string[]; readonly of: readonly string[]; readonly needs: number }
    | { readonly until: number }
    | { readonly state: string; readonly of: readonly string[] }
}

/** A process that executes a client's operations, one at a time, and reports how each ended (see `ClientEnv`). @public */
export interface ClientProcess<M = any, I = any> extends Process<M> {
  /** Starts an operation. `id` is unique in the run and grows with each operation of this client. */
  invoke(input: I, id: number): void | Promise<void>
}

/** Creates the process of a node: a class whose constructor takes the environment, or a function. @public */
export type ProcessFactory<M = any> = (new (env: any) => Process<M>) | ((env: any) => Process<M>)

/** Creates the process of a client. @public */
export type ClientFactory<M = any> = (new (env: any) => ClientProcess<M>) | ((env: any) => ClientProcess<M>)

/** Creates a process from either kind of factory. @internal */
export function createProcess(factory: ProcessFactory, env: Env): Process {
  return isClass(factory) ? new factory(env) : factory(env)
}

/** @throws TypeError if a function has not returned a process */
export function assertProcess(made: unknown): void {
  const isPromise = Object.prototype.toString.call(made) === '[object Promise]'
  if (made !== undefined && made !== null && !isPromise) return
  throw new TypeError(
    `the function that creates a process must return an object with its handlers; found ${isPromise ? 'a promise. Do the waiting in its method start' : String(made)}`,
  )
}

/** Returns whether a factory is a class. If Babel or TypeScript has compiled it to a function, its prototype has methods or a parent, or is read-only. */
function isClass(factory: ProcessFactory): factory is new (env: Env) => Process {
  const field = typeof factory === 'function' && Object.getOwnPropertyDescriptor(factory, 'prototype')
  if (!field) return false
  const prototype = Object(field.value) as object
  const parent: unknown = Object.getPrototypeOf(prototype)
  const hasMethods = Object.getOwnPropertyNames(prototype).some((name) => name !== 'constructor')
  return !field.writable || hasMethods || (parent !== null && Object.getPrototypeOf(parent) !== null)
}

/** Marks factories that host programs. It is a property instead of a WeakSet, because a process may load this module twice. */
const HOSTING_MARK = Symbol.for('seedbed.hosting')

/**
 * Marks a factory whose processes host ordinary programs.
 *
 * @param plugIn - adapts runs, campaigns and reports to these programs. The kernel only carries it
 * @internal
 */
export function hosting(factory: ProcessFactory, plugIn?: object): ProcessFactory {
  return Object.assign(factory, { [HOSTING_MARK]: plugIn })
}

/** @internal */
export const isHosting = (factory: ProcessFactory | undefined): boolean =>
  factory !== undefined && HOSTING_MARK in factory

type PlugIn = { readonly isIsolated?: boolean }

/** Returns the hosting plug-in of these factories. The plug-in for program files takes precedence, because it also supports functions from a test. */
export function findHostingPlugIn(factories: readonly (ProcessFactory | undefined)[]): object | undefined {
  const all = factories.map((factory) => (factory as { [HOSTING_MARK]?: PlugIn } | undefined)?.[HOSTING_MARK])
  return all.find((one) => one?.isIsolated) ?? all.find(Boolean)
}

/** The key of a method with which a client changes the input of an operation, before the history records it. */
export const PREPARE_INPUT = Symbol.for('seedbed.prepares')

export function prepareInput(process: unknown, input: unknown): unknown {
  const client = process as { [PREPARE_INPUT]?(input: unknown): unknown } | null
  return client?.[PREPARE_INPUT] === undefined ? input : client[PREPARE_INPUT](input)
}
