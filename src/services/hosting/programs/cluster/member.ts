import { shown, thrownAt, withPlace } from '../../../../engine/input/index.js'
import { isNativePromise } from '../../../../engine/input/any-realm.js'
import { DiskError, type HostEnv, type NodeId } from '../../../../engine/kernel/index.js'
import { reasonOf } from '../../../../engine/kernel/reason-of.js'
import { isLeader } from '../../../../engine/kernel/member-state.js'
import { Program, type Running } from '../../machine/program.js'
import { isSegment } from '../../machine/tcp/segment.js'
import { isUdp } from '../../machine/udp/datagram.js'
import { repacked } from './carried.js'
import type { ClusterMember } from './cluster-member.js'
import { ClusterRun } from './cluster-run.js'
import type { MemberSite } from './member-site.js'
import { MemberStorage } from './storage/member-storage.js'
import { MemberTransport } from './member-transport.js'
import { current } from '../../node/incarnation.js'
import { readModuleRequest } from '../../node/member-modules/module-request.js'
import { StorageTiming } from '../../machine/storage-timing.js'

type State = Readonly<Record<string, unknown>>

/** A client's call of a function that a member exports. */
export interface MemberCall {
  readonly type: 'member/call'
  readonly id: number
  readonly method: string
  readonly input: unknown
  readonly needsLeader: boolean
}

/** The result of the function, its error, or the reason why it was not called. */
export type Outcome =
  | { readonly result: unknown }
  | { readonly error: { readonly name: string; readonly message: string; readonly code?: string | number } }
  | { readonly refused: string }

export type MemberReply = { readonly type: 'member/reply'; readonly id: number } & Outcome

/** The things that the members of one call of `cluster` have in common. */
export interface Role {
  readonly names: readonly NodeId[]
  readonly view: ((instance: any) => unknown) | undefined
  /** Returns the instance of a member. Without it, the exports of the file are the instance. */
  readonly start: ((member: ClusterMember, exports: any) => unknown) | undefined
}

/** A program that is a member of a cluster. It has a view, and clients call the functions of its instance. */
export class Member extends Program implements MemberSite {
  readonly #role: Role
  readonly #run: ClusterRun
  readonly #transport: MemberTransport | undefined
  #state: State | undefined
  #hasServed = false
  #isLaunched = false
  #hasStarted = false
  #isActing = false
  #isViewed = false
  /** The messages that have arrived before its program has started. */
  readonly #early: [message: unknown, from: NodeId][] = []

  constructor(env: HostEnv, options: Running, role: Role) {
    const main = (exports: unknown): unknown => this.#start(exports)
    super(env, role.start === undefined ? options : Object.assign({ main, keepsRunning: true }, options))
    this.#role = role
    if (this.nodeDefaults?.storageModel === 2)
      this.threads.storage = new StorageTiming(this.effects, () => current()?.handles)
    this.#run = ClusterRun.of(env)
    if (!this.#run.members.has(env.id)) this.#run.members.set(env.id, { names: role.names })
    this.#transport = role.start && new MemberTransport(this, (name, from) => this.#needs(name, from))
  }

  get isStarting(): boolean {
    return this.language === 'Node' && this.view === undefined
  }

  get shownState(): State | undefined {
    const { view, start } = this.#role
    return view === undefined && start !== undefined ? (this.exports as State | undefined) : this.#state
  }

  /** The state for checks: the result of the cluster's `view`, or else the instance. */
  get view(): unknown {
    return this.#role.view === undefined ? this.exports : this.#state
  }

  get sendsValues(): boolean {
    return this.#transport?.isUsed === true
  }

  get isViewed(): boolean {
    return this.#isViewed
  }

  labelOfTimer(name: string): string | undefined {
    return this.threads.storage?.labelOf(name)
  }

  isLateToItself(message: unknown): boolean {
    return this.#transport !== undefined && !isOfSocket(message)
  }

  /** Members start 1 ms apart. Real machines rarely start in the same ms, and some libraries elect the oldest member. */
  override start(): Promise<void> {
    this.effects.env.setTimer(this.#launch, this.addresses.indexOf(this.node))
    return Promise.resolve()
  }

  override timeout(name: string): Promise<void> {
    if (this.labelOfTimer(name) !== undefined)
      return this.act(() => this.loop.input(this.threads.storage!.take(name)))
    if (name !== this.#launch) return super.timeout(name)
    const next = this.#isLaunched ? this.#early.shift() : undefined
    if (this.#early.length > 0) this.effects.env.setTimer(name, 0)
    if (next !== undefined) return this.receive(...next)
    this.#isLaunched = true
    this.resetUptime()
    return super.start()
  }

  override sigterm(): Promise<void> {
    return this.#isLaunched ? super.sigterm() : this.terminate('killed by SIGTERM')
  }

  override receive(message: unknown, from: NodeId): Promise<void> {
    const call = message as MemberCall | null
    const isCall = call?.type === 'member/call'
    if (this.#transport !== undefined && !isCall && !isOfSocket(message))
      return Promise.resolve(this.#transport.receive(message, from))
    if (!this.#isLaunched) return Promise.resolve(void this.#early.push([message, from]))
    if (!isCall) return super.receive(message, from)
    return this.act(() => {
      const { calls } = this.#run
      const { id } = call
      if (calls.has(`${from} ${id}`)) return
      calls.add(`${from} ${id}`)
      const answer = (outcome: Outcome): void =>
        this.effects.send(from, { type: 'member/reply', id, ...outcome })
      this.loop.input(() => void this.#carryOut(call).then(answer))
    })
  }

  serve(request: unknown, from: NodeId): Promise<unknown> {
    if (this.#transport === undefined) throw new Error(`${this.node} serves no requests`)
    return this.#transport.serve(request, from)
  }

  override act(work: () => unknown): Promise<void> {
    this.#isActing = true
    return super.act(work)
  }

  /** Reads the view in each event of the program, so that it sees the simulated clock, and a trace changes nothing. */
  override atRest(): void {
    // Its code has not run in this event, as for a late answer to a call.
    if (!this.#isActing) return
    const { view, names, start } = this.#role
    if (view !== undefined && this.exports !== undefined) this.#look(view)
    if (!this.#hasStarted && !this.isStarting) {
      this.#hasStarted = true
      this.#run.members.set(this.node, { names, instance: this.exports })
      this.#run.has(`view of ${names[0]}`)
    } else if (
      !this.#hasStarted &&
      this.exports === undefined &&
      (start !== undefined || this.effects.uptime() > 0)
    )
      this.#run.lacks(
        `view of ${names[0]}`,
        start === undefined
          ? `${this.node} has no exports, because its top-level await has not ended`
          : `the function that starts ${this.node} has not returned`,
      )
    this.#isActing = false
    super.atRest()
  }

  packed(value: unknown, previous?: unknown): unknown {
    return repacked(value, previous, this.sharesModules)
  }

  attempt<T>(call: string, act: () => T): T | undefined {
    try {
      return this.effects.attempt(act, undefined)
    } catch (error) {
      if (!(error instanceof DiskError))
        this.#run.mistake ??= withPlace(`${call}() of ${this.node}: ${reasonOf(error)}`, thrownAt(error))
      throw error
    }
  }

  protected override dieOf(error: unknown): void {
    // As for a process, an error of the disk that nothing catches is no bug.
    if (error instanceof DiskError)
      return this.effects.attempt(() => this.terminate(error.message), undefined)
    this.#run.hasFailed = true
    super.dieOf(error)
  }

  /** The name of the timer that starts its code. The stored runs of whole programs depend on theirs. */
  get #launch(): string {
    return this.#role.start === undefined ? 'launch' : 'to start'
  }

  #start(exports: unknown): unknown {
    const { names, start } = this.#role
    const { env } = this.effects
    const member: ClusterMember = {
      id: this.node,
      peers: names.filter((name) => name !== this.node),
      members: [...names],
      loadModule,
      ...this.#transport!.functions(),
      ...new MemberStorage(this).functions(),
      note: (kind, data) => this.attempt('note', () => env.note(kind, this.packed(data))),
    }
    const instance = start!(member, exports)
    return isNativePromise(instance) ? instance.then(asObject) : asObject(instance)
  }

  #needs(name: 'onMessage' | 'onCall', from: NodeId | undefined): void {
    const what = `${name} of ${this.#role.names[0]}`
    if (from === undefined) return this.#run.has(what)
    const sent = name === 'onCall' ? 'a call' : 'a message'
    this.#run.lacks(what, `${this.node} got ${sent} from ${from}, but has never called ${name}(…)`)
  }

  #look(read: (exports: unknown) => unknown): void {
    let problem: string
    this.#isViewed = true
    try {
      const state = read(this.exports)
      if (typeof state === 'object' && state !== null && !('then' in state) && !Array.isArray(state)) {
        this.#state = state as State
        return
      }
      problem = `returned ${isNativePromise(state) ? 'a promise' : shown(state)}; expected an object such as { role, term }`
    } catch (error) {
      problem = `threw ${withPlace(String(error), thrownAt(error))}`
    } finally {
      this.#isViewed = false
    }
    const sentence = `the view of ${this.node} ${problem}`
    if (this.#state === undefined) this.#run.lacks(`view of ${this.#role.names[0]}`, sentence)
    else if (!this.effects.over) this.#run.mistake ??= sentence
  }

  async #carryOut({ method, input, needsLeader }: MemberCall): Promise<Outcome> {
    const exports = Object(this.exports) as State
    const state = this.#state
    if (this.view === undefined) return { refused: 'is not ready' }
    if (typeof exports[method] !== 'function') return this.#lacksFunction(method)
    this.#run.has(`function ${method}`)
    this.#hasServed = true
    if (needsLeader && state !== undefined && 'role' in state && !isLeader(state))
      return { refused: `has the role ${String(state.role)}, not leader` }
    let result: unknown
    try {
      result = await (exports[method] as (input: unknown) => unknown)(structuredClone(input))
    } catch (thrown) {
      return failureOf(thrown)
    }
    try {
      // Sending freezes a value, and the program may still use it. Checkers take null for no value.
      return { result: structuredClone(result) ?? null }
    } catch {
      this.#run.mistake ??= `${method}() of ${this.node} returned an object with functions; expected plain data`
      return { result: null }
    }
  }

  /** A member may get its functions when it has started. A function that all members lack after that would never be tested. */
  #lacksFunction(method: string): Outcome {
    const [has, add] = this.#role.start === undefined ? ['exports', 'export'] : ['has', 'add']
    const refused = `${has} no function ${shown(method)}`
    if (this.#hasServed)
      this.#run.lacks(
        `function ${method}`,
        `${this.node} ${refused}; ${add} it, or remove it from the workload`,
      )
    return { refused }
  }
}

async function loadModule(module: unknown): Promise<any> {
  const incarnation = current()
  if (incarnation?.sharesModules !== true)
    throw new Error(
      'loadModule() works only in a running member of cluster(function). With cluster(file), import the module in that file',
    )
  return incarnation.loadModule!(readModuleRequest(module, loadModule))
}

/** A function that only sets listeners and timers may return anything. */
const asObject = (instance: unknown): unknown => (Object(instance) === instance ? instance : {})

const isOfSocket = (message: unknown): boolean => isSegment(message) || isUdp(message)

function failureOf(thrown: unknown): Outcome {
  const { name = 'Error', message = thrown, code } = Object(thrown) as State
  const hasCode = typeof code === 'string' || typeof code === 'number'
  return {
    error: {
      name: String(name),
      message: typeof message === 'string' ? message : shown(message),
      ...(hasCode && { code }),
    },
  }
}
