import { asTestMistake, InputError, unknownWord } from '../../../engine/input/input-error.js'
import { type Address, type EmbeddedPart, removeEnvelope } from '../../../engine/kernel/embedding.js'
import {
  type ClientFactory,
  type ClientProcess,
  createProcess,
  type NodeId,
  type Process,
  type ProcessFactory,
} from '../../../engine/kernel/index.js'
import { describeMissingReceive, describeMissingTimeout } from '../../../engine/kernel/missing-handler.js'
import { assertProcess } from '../../../engine/kernel/process.js'
import { DISPLAY_VALUE } from '../../../engine/kernel/shown-as.js'
import { getTraits } from '../factory-traits.js'
import {
  CLIENT_SEPARATOR,
  type EmbeddedResult,
  type EnvOwner,
  type OuterEnv,
  PartClientEnv,
  PartEnv,
} from './part-env.js'

/**
 * An embedded protocol, as your process sees it.
 *
 * @typeParam S - the server of the protocol, such as `Raft`
 * @public
 */
export interface Embedded<S extends object = object> {
  /** The nodes that run the protocol. */
  readonly members: readonly NodeId[]
  /** The protocol's server on this node. Read its fields, but do not change them. @throws InputError on a node that is not a member */
  readonly process: S
  /**
   * Performs an operation of the protocol's client. Calls may overlap. The promise never settles if the node crashes first.
   *
   * @typeParam O - the output of a successful operation
   */
  ask<O = unknown>(operation: unknown): Promise<EmbeddedResult<O>>
  /** Calls `listener` after the server has started, and after each of its events. It may be async. On other nodes, it is never called. */
  onChange(listener: () => unknown): void
}

/** One instance of a protocol: the whole of it, or one of its groups. */
export interface Instance {
  readonly name: string
  readonly server: ProcessFactory
  readonly client: ProcessFactory | ClientFactory | undefined
  /** Default: all servers. */
  readonly members: readonly NodeId[] | undefined
}

interface PartClient {
  readonly process: ClientProcess
  readonly env: PartClientEnv
}

/** The number of different process numbers on a real node, which does not count its starts. */
const RANDOM_LIVES = 2 ** 30

/** The server and the clients of an embedded protocol on one node. */
export class Part implements Embedded, EmbeddedPart, EnvOwner {
  readonly name: string
  readonly members: readonly NodeId[]
  readonly server: Process | undefined
  /** A client has one open operation, so each concurrent `ask` needs its own. */
  readonly clients = new Map<string, PartClient>()
  private readonly listeners: (() => unknown)[] = []
  /** The operations that were asked for before the process started. Undefined afterwards. */
  private early: (() => void)[] | undefined = []
  /** The promises that the current event has to wait for. */
  private pending: unknown[] = []
  private serial = 0
  private life: string | undefined

  constructor(
    readonly env: OuterEnv,
    private readonly instance: Instance,
  ) {
    const servers = env.nodes('server')
    const { name, server, members = [...servers] } = instance
    const unknown = members.find((id) => !servers.includes(id))
    if (unknown !== undefined)
      throw asTestMistake(unknownWord(`embed("${name}").members`, unknown, servers, 'a server'))
    this.name = name
    this.members = members
    if (!members.includes(env.id)) return
    this.server = createProcess(server, new PartEnv(this, env.id))
    assertProcess(this.server)
  }

  get process(): object {
    if (this.server !== undefined) return this.server
    const problem = `${this.env.id} has no server of this protocol, because its members are ${this.members.join(', ')}. Test members.includes(env.id) first.`
    throw asTestMistake(new InputError(`embed("${this.name}").process`, problem))
  }

  onChange(listener: () => unknown): void {
    this.listeners.push(listener)
  }

  ask<O>(operation: unknown): Promise<EmbeddedResult<O>> {
    const { client } = this.instance
    if (client === undefined)
      throw asTestMistake(
        new InputError(`embed("${this.name}").client`, 'is required for ask, such as raftClient()'),
      )
    let resolve: (result: EmbeddedResult) => void
    let reject: (error: unknown) => void
    const result = new Promise<EmbeddedResult>((...settle) => ([resolve, reject] = settle))
    const invoke = (): void => {
      const { env, process } = this.findIdleClient(client)
      env.begin(operation, (ended) => {
        resolve(ended)
        // The event must not end before the code that awaits the result has run.
        this.pending.push(result)
      })
      void process.invoke(operation, ++this.serial)?.catch(reject)
      env.noteOperation()
    }
    if (this.early === undefined) invoke()
    else this.early.push(invoke)
    return result as Promise<EmbeddedResult<O>>
  }

  start(): Promise<unknown> | undefined {
    const early = this.early!
    this.early = undefined
    if (this.server !== undefined) this.pending.push(this.server.start?.())
    for (const invoke of early) invoke()
    return this.endEvent(this.server)
  }

  receive(message: Address, node: NodeId): Promise<unknown> | undefined {
    const { $from: from = node, $to: to = this.env.id } = message
    return this.handle(to, (process) => {
      if (process.receive === undefined && process === this.server)
        throw new TypeError(describeMissingReceive(`${this.name} on ${to}`, from, process))
      return process.receive?.(removeEnvelope(message), from)
    })
  }

  serve(request: Address, node: NodeId, id: string | undefined): unknown {
    if (this.server?.serve === undefined) throw new Error(`${this.name} on ${this.env.id} serves no requests`)
    this.resumed()
    return this.server.serve(removeEnvelope(request), request.$from ?? node, id)
  }

  /** Returns whether a timer or a command belongs to this protocol: its name is `name/…`, or `name#client/…`. */
  owns(name: string): boolean {
    const next = name[this.name.length]
    return (next === '/' || next === CLIENT_SEPARATOR) && name.startsWith(this.name)
  }

  timeout(timer: string): Promise<unknown> | undefined {
    if (timer === this.changeTimer) return this.endEvent(this.server)
    const slash = timer.indexOf('/')
    return this.handle(this.env.id + timer.slice(this.name.length, slash), (process) => {
      if (process.timeout === undefined) throw new TypeError(describeMissingTimeout(this.env.id, timer))
      return process.timeout(timer.slice(slash + 1))
    })
  }

  /** Passes an event to the server, or to a client. The clients of an earlier process no longer exist. */
  handle(id: string, event: (process: Process) => unknown): Promise<unknown> | undefined {
    const process = id === this.env.id ? this.server : this.clients.get(id)?.process
    if (process === undefined) return undefined
    const result = event(process)
    if (result !== undefined) {
      this.pending.push(result)
      this.resumed()
    }
    return this.endEvent(process)
  }

  /** Async code changes the server after its handler has returned, so the listeners get an event of their own. */
  resumed(): void {
    if (this.listeners.length > 0 && this.server !== undefined) this.env.setTimer(this.changeTimer, 0)
  }

  [DISPLAY_VALUE](): object {
    return this.server ?? {}
  }

  private get changeTimer(): string {
    return `${this.name}${CLIENT_SEPARATOR}onChange`
  }

  private endEvent(process: Process | undefined): Promise<unknown> | undefined {
    if (process !== undefined && process === this.server)
      for (const listener of this.listeners) this.pending.push(listener())
    const { pending } = this
    if (pending.length === 0) return undefined
    this.pending = []
    return joinPromises(pending)
  }

  private findIdleClient(factory: ProcessFactory): PartClient {
    for (const client of this.clients.values()) if (!client.env.isBusy) return client
    const { env: outer, members, clients } = this
    // Servers remember the serial numbers of each client, so a restarted process needs new clients.
    this.life ??= String(
      outer.incarnation ?? outer.random(`${this.name}${CLIENT_SEPARATOR}life`).int(0, RANDOM_LIVES),
    )
    const id = `${outer.id}${CLIENT_SEPARATOR}${this.life}.${clients.size}`
    const isLocal = this.server !== undefined && getTraits(factory).acceptsAnyServer
    const env = new PartClientEnv(this, id, isLocal ? [outer.id] : members)
    const process = createProcess(factory, env) as ClientProcess
    if (typeof process?.invoke !== 'function')
      throw asTestMistake(
        new InputError(`embed("${this.name}").client`, 'must create clients, which have the method invoke'),
      )
    clients.set(id, { env, process })
    this.pending.push(process.start?.())
    return { env, process }
  }
}

/** Returns a promise for those of the results that are promises. Undefined if there is none, so that the handler stays synchronous. */
export function joinPromises(results: readonly unknown[]): Promise<unknown> | undefined {
  const promises = results.filter((result) => typeof (result as Promise<unknown> | null)?.then === 'function')
  return promises.length === 0 ? undefined : Promise.all(promises)
}
