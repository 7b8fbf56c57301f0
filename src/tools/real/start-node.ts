import { InputError, shown, unknownWord } from '../../engine/input/input-error.js'
import type { CallOptions } from '../../engine/kernel/env.js'
import {
  type ClientProcess,
  createProcess,
  type Process,
  type ProcessFactory,
  refuseUnlessProcess,
} from '../../engine/kernel/process.js'
import { reasonOf } from '../../engine/kernel/reason-of.js'
import { wrongIdIn } from '../../engine/kernel/request-id.js'
import { handedOver, seal } from '../../engine/kernel/seal.js'
import { Events } from './events.js'
import { FileDisk } from './file-disk.js'
import { MOST_CLIENTS, type RealNodeOptions, type RealTransport, type Roles, rolesOf } from './options.js'
import { type Outcome, RealEnv } from './real-env.js'
import { TcpTransport } from './tcp-transport.js'
import { decode } from '../../engine/kernel/encoding.js'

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

/**
 * Starts a server or a client with a real environment. This is experimental.
 *
 * @param process - the class or the function that a scenario has for it
 * @throws (rejects) InputError for an invalid option, or if another node uses the folder; CorruptRecordError if the disk is damaged
 *
 * @example
 * ```typescript
 * import { kv, raft } from 'seedbed/protocols/raft'
 * import { startNode } from 'seedbed/real'
 * const servers = { n1: 7001, n2: 7002, n3: 7003 }
 * const node = await startNode(raft({ stateMachine: kv }), { id: 'n1', servers, clients: ['c1'], folder: 'data/n1' })
 * ```
 * @public
 */
export async function startNode<P extends object>(
  process: (new (env: any) => P) | ((env: any) => P),
  options: RealNodeOptions,
): Promise<RealNode<P>> {
  if (typeof process !== 'function')
    throw new InputError(
      'startNode',
      `found ${shown(process)}; expected a class, or a function that creates a process`,
    )
  const node = new RunningNode(options)
  await node.start(process)
  return node as RealNode
}

/** The time for the method `sigterm`, ms. */
const GRACE = 5000
/** The most messages that wait for the process, and the most operations that wait for a client. */
const MOST_WAITING = 100_000
/** The file that stores the highest reserved operation number. */
const NUMBERS = 'seedbed/operations'
/** The count of operation numbers that each flush reserves. */
const RESERVED = 1000

interface Operation {
  readonly input: unknown
  readonly resolve: (result: { outcome: Outcome; output: unknown }) => void
}

class RunningNode implements RealNode {
  process!: Process
  readonly roles: Roles
  readonly mayCopy: boolean
  readonly events = new Events((error) => this.abort(error))
  readonly stopped: Promise<void>
  readonly log: (text: string, data?: unknown) => void
  private readonly transport: RealTransport
  private readonly disk: FileDisk
  private readonly env: RealEnv
  private readonly operations: Operation[] = []
  /** The functions that reject the open calls of the application. */
  private readonly callers = new Set<(error: Error) => void>()
  private current: Operation | undefined
  private number: number
  private isStopping = false
  /** The messages that have arrived before the process has started. */
  private early: (() => unknown)[] | undefined = []
  private settle!: (closed: Promise<void>) => void

  constructor(options: RealNodeOptions) {
    this.roles = rolesOf(options)
    const { id, log } = options
    this.log =
      log ?? ((text, data) => console.error('%s', `${id}: ${text}`, ...(data === undefined ? [] : [data])))
    this.transport = options.transport ?? new TcpTransport(options, this.roles, this.log)
    this.mayCopy = options.transport !== undefined
    this.disk = new FileDisk(options.folder, id)
    this.disk.onFlush = (error) => (error ? this.abort(error) : this.events.readClocks())
    this.number = this.disk.read<number>(NUMBERS).at(0) ?? 0
    this.env = new RealEnv(id, this.disk, this)
    this.stopped = new Promise((resolve) => (this.settle = resolve))
  }

  /** Resolves when the first event has ended without an error. */
  async start(factory: ProcessFactory): Promise<void> {
    const { events } = this
    try {
      await this.transport.start((from, bytes) => this.received(from, bytes))
    } catch (error) {
      this.abort(error)
    }
    events.add(() => {
      refuseUnlessProcess((this.process = createProcess(factory, this.env)))
      return this.process.start?.()
    })
    for (const deliver of this.early!) events.add(deliver)
    this.early = undefined
    await new Promise((resolve) => setImmediate(resolve))
    if (events.isOver) await this.stopped
  }

  async invoke(input: unknown): ReturnType<RealNode['invoke']> {
    const { id } = this.env
    if (!this.roles.client.includes(id) || !('invoke' in this.process))
      throw new InputError('invoke', `${id} is no client with a method invoke; use call()`)
    seal(input)
    if (this.isStopping) return { outcome: 'fail', output: `${id} has stopped` }
    if (this.operations.length >= MOST_WAITING)
      return { outcome: 'fail', output: `${MOST_WAITING} operations wait already` }
    this.events.add(() => this.invokeNext())
    return new Promise((resolve) => this.operations.push({ input: handedOver(input), resolve }))
  }

  async call<R>(to: string, request: unknown, options: CallOptions): Promise<R> {
    // A mistake of the application must not end the node.
    seal(request)
    if (!this.env.knows(to)) throw unknownWord('call', String(to), Object.values(this.roles).flat(), 'a node')
    if (!(options?.timeout >= 0 && options.timeout < Infinity) || wrongIdIn(options) !== undefined)
      throw new InputError('call', `found ${shown(options)}; expected options such as { timeout: 1000 }`)
    if (this.isStopping) throw new Error(`${this.env.id} has stopped`)
    const copy = handedOver(request)
    return new Promise((resolve, reject) => {
      this.callers.add(reject)
      this.events.add(() =>
        this.env
          .call<R>(to, copy, options)
          .then(resolve, reject)
          .then(() => this.callers.delete(reject)),
      )
    })
  }

  operate(command: string, given?: unknown): void {
    if (this.process.operate === undefined)
      throw new InputError('operate', `${this.env.id} has no method operate`)
    seal(given)
    const copy = handedOver(given)
    this.events.add(() => this.process.operate!(command, copy))
  }

  stop(): Promise<void> {
    const finish = (): void => {
      this.disk.flush()
      this.end()
    }
    if (!this.isStopping)
      this.events.add(async () => {
        this.events.after(GRACE, finish)
        await this.process.sigterm?.()
        this.events.add(finish)
      })
    this.isStopping = true
    return this.stopped
  }

  transmit(to: string, text: string): void {
    const lost = (error: unknown): void => this.log(`loses a message for ${to}: ${reasonOf(error)}`)
    try {
      const sent = this.transport.send(to, Buffer.from(text))
      if (sent instanceof Promise) sent.catch(lost)
    } catch (error) {
      lost(error)
    }
  }

  completed(outcome: Outcome, output: unknown): void {
    if (this.events.isOver) return
    if (this.current === undefined)
      throw new Error(`${this.env.id} ended an operation while it had none in progress`)
    seal(output)
    this.current.resolve({ outcome, output: handedOver(output) })
    this.current = undefined
    if (this.operations.length > 0) this.events.add(() => this.invokeNext())
  }

  abort(error: unknown): void {
    this.end({ error })
  }

  private received(from: string, bytes: Uint8Array): boolean {
    if (!this.env.knows(from)) return false
    if (this.events.waiting + (this.early?.length ?? 0) >= MOST_WAITING) return true
    try {
      const message = decode(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString())
      const deliver = (): unknown => this.env.deliver(message, from)
      if (this.early === undefined) this.events.add(deliver)
      else this.early.push(deliver)
      return true
    } catch {
      return false
    }
  }

  /** Servers recognise a repeated request by its number. So numbers grow across restarts, and differ between clients. */
  private invokeNext(): unknown {
    if (this.current !== undefined || this.operations.length === 0) return undefined
    if (this.number % RESERVED === 0) {
      this.disk.replace(NUMBERS, [this.number + RESERVED])
      this.disk.flush()
    }
    this.current = this.operations.shift()!
    return (this.process as ClientProcess).invoke(
      this.current.input,
      ++this.number * MOST_CLIENTS + this.roles.client.indexOf(this.env.id),
    )
  }

  private end(failure?: { readonly error: unknown }): void {
    if (this.events.isOver) return
    this.events.end()
    this.isStopping = true
    const output = `${this.env.id} has stopped`
    this.current?.resolve({ outcome: 'info', output })
    for (const { resolve } of this.operations.splice(0)) resolve({ outcome: 'fail', output })
    for (const reject of this.callers) reject(new Error(output))
    const close = async (): Promise<void> => {
      try {
        this.disk.close()
      } finally {
        await this.transport.stop()
      }
      if (failure !== undefined) throw failure.error
    }
    this.settle(close())
  }
}
