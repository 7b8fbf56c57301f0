import { shown, thrownAt, withPlace } from '../../../../engine/input/index.js'
import type { HostEnv, NodeId } from '../../../../engine/kernel/index.js'
import { isLeader } from '../../../../engine/kernel/member-state.js'
import { Program, type Running } from '../../machine/program.js'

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

const LAUNCH = 'launch'

/** The facts that all members of a cluster share during a run. */
class Shared {
  /** The calls that have arrived. The network may duplicate one, also across a restart. */
  readonly calls = new Set<string>()
  hasView = false
  hasFailed = false
  /** The error of a view before the member has had a state. */
  early: string | undefined
  /** A mistake in the view or in the exports of a member that has started. */
  late: string | undefined

  release(): void {}

  /** Checks skip a member without a view, so a broken view must not pass. */
  doubt(): string | undefined {
    return this.late ?? (this.hasView || this.hasFailed ? undefined : this.early)
  }
}

/** A program that is a member of a cluster. It has a view, and clients call its exports. */
export class Member extends Program {
  readonly #read: ((exports: any) => unknown) | undefined
  readonly #shared: Shared
  #state: State | undefined
  #hasServed = false
  #isLaunched = false
  /** The messages that have arrived before its program has started. */
  readonly #early: [message: unknown, from: NodeId][] = []

  constructor(env: HostEnv, options: Running, read: ((exports: any) => unknown) | undefined) {
    super(env, options)
    this.#read = read
    const belongings = env.belongingsOf(env.nodes('server')[0])
    if (!belongings.has('cluster')) belongings.set('cluster', new Shared())
    this.#shared = belongings.get('cluster') as Shared
  }

  get isStarting(): boolean {
    return this.language === 'Node' && this.view === undefined
  }

  get shownState(): State | undefined {
    return this.#state
  }

  /** The state for checks: the result of the cluster's `view`, or else the exports. */
  get view(): unknown {
    return this.#read === undefined ? this.exports : this.#state
  }

  /** Members start 1 ms apart. Real machines rarely start in the same ms, and some libraries elect the oldest member. */
  override start(): Promise<void> {
    this.effects.env.setTimer(LAUNCH, this.addresses.indexOf(this.node))
    return Promise.resolve()
  }

  override timeout(name: string): Promise<void> {
    if (name !== LAUNCH) return super.timeout(name)
    const next = this.#isLaunched ? this.#early.shift() : undefined
    if (this.#early.length > 0) this.effects.env.setTimer(LAUNCH, 0)
    if (next !== undefined) return this.receive(...next)
    this.#isLaunched = true
    this.resetUptime()
    return super.start()
  }

  override sigterm(): Promise<void> {
    return this.#isLaunched ? super.sigterm() : this.terminate('killed by SIGTERM')
  }

  override receive(message: unknown, from: NodeId): Promise<void> {
    if (!this.#isLaunched) return Promise.resolve(void this.#early.push([message, from]))
    const call = message as MemberCall | null
    if (call?.type !== 'member/call') return super.receive(message, from)
    return this.act(() => {
      const [{ calls }, { id }] = [this.#shared, call]
      if (calls.has(`${from} ${id}`)) return
      calls.add(`${from} ${id}`)
      const answer = (outcome: Outcome): void =>
        this.effects.send(from, { type: 'member/reply', id, ...outcome })
      this.loop.input(() => void this.#carryOut(call).then(answer))
    })
  }

  /** Reads the view in each event of the program, so that it sees the simulated clock, and a trace changes nothing. */
  override atRest(): void {
    if (!this.#isLaunched) return
    if (this.#read !== undefined && this.exports !== undefined) this.#look(this.#read)
    if (!this.isStarting) this.#shared.hasView = true
    else if (this.effects.uptime() > 0)
      this.#shared.early ??= `${this.node} has no exports, because its top-level await has not ended`
    super.atRest()
  }

  protected override dieOf(error: unknown): void {
    this.#shared.hasFailed = true
    super.dieOf(error)
  }

  #look(read: (exports: unknown) => unknown): void {
    const shared = this.#shared
    let problem: string
    try {
      const state = read(this.exports)
      if (typeof state === 'object' && state !== null && !('then' in state) && !Array.isArray(state)) {
        this.#state = state as State
        return
      }
      problem = `returned ${state instanceof Promise ? 'a promise' : shown(state)}; expected an object such as { role, term }`
    } catch (error) {
      problem = `threw ${withPlace(String(error), thrownAt(error))}`
    }
    if (this.#state === undefined) shared.early = `the view of ${this.node} ${problem}`
    else if (!this.effects.over) shared.late ??= `the view of ${this.node} ${problem}`
  }

  async #carryOut({ method, input, needsLeader }: MemberCall): Promise<Outcome> {
    const [exports, state] = [Object(this.exports) as State, this.#state]
    if (this.view === undefined) return { refused: 'is not ready' }
    if (typeof exports[method] !== 'function') {
      // A member may export its functions when it has started. A function that it lacks after that would never be tested.
      if (this.#hasServed)
        this.#shared.late ??= `${this.node} exports no function ${shown(method)}; export it, or remove it from the workload`
      return { refused: `exports no function ${shown(method)}` }
    }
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
      this.#shared.late ??= `${method}() of ${this.node} returned an object with functions; expected plain data`
      return { result: null }
    }
  }
}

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
