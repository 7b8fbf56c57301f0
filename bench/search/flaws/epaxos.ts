import { callers, callQuorum, type Env, nemesis, type Process, scenario } from 'seedbed'
import { type Command, commands, DurableMap, orNull, StateMachine } from './calls.js'
import { duration, recovery, safety } from './common.js'
import { cut, drop, lose, numbered, type Proof } from './proof.js'

const SERVERS = ['n1', 'n2', 'n3']
const TIMEOUT = 100
/** The time for which a server tries to execute a command, ms. */
const DEADLINE = 1000

/** A command and the instances that it depends on. A recovery that finds no command commits `null`. */
interface Value {
  readonly command: Command | null
  readonly deps: readonly string[]
}

interface Instance extends Value {
  readonly status: 'unknown' | 'pre-accepted' | 'accepted' | 'committed'
  readonly promised: number
  /** The ballot in which the value was accepted. */
  readonly voted: number
  /** The key of a pre-accepted command. It stays after a vote for `null`, because the command may still be committed. */
  readonly key?: string
}

type Call = { readonly id: string; readonly ballot: number } & (
  | { type: 'prepare' }
  | { type: 'preAccept'; command: Command }
  | { type: 'accept'; value: Value }
)

type Reply = Instance & { readonly ok: boolean }

const UNKNOWN: Instance = { status: 'unknown', promised: 0, voted: 0, command: null, deps: [] }

/**
 * A replica of Egalitarian Paxos without the fast path. The server that gets a command collects its dependencies from a majority, commits them,
 * and executes the command after them. It recovers those that stay uncommitted.
 *
 * The flaw `deps`: an instance has one ballot for the promise and for the vote. Each promise makes an old vote look newer, so a recovery
 * can commit other dependencies than an earlier one.
 */
class Replica implements Process {
  instances!: DurableMap<Instance>
  /** The highest ballot in the answers of replicas. */
  highest = 0
  readonly executed = new Set<string>()
  readonly machine: StateMachine

  constructor(
    readonly env: Env,
    readonly fixed: boolean,
  ) {
    this.machine = new StateMachine(env)
  }

  start(): void {
    this.instances = new DurableMap(this.env, 'instances')
  }

  serve(request: Command | Call): Promise<string | null> | Reply {
    return 'f' in request ? this.coordinate(request) : this.step(request)
  }

  receive({ id, value }: { type: 'commit'; id: string; value: Value }): void {
    this.instances.set(id, { ...this.instance(id), ...value, status: 'committed' })
  }

  private instance(id: string): Instance {
    return this.instances.get(id) ?? UNKNOWN
  }

  /** Handles a call, and returns the instance as it was before. A pre-accept gets the conflicts that this replica knows now. */
  private step(call: Call): Reply {
    const { id, ballot } = call
    const before = this.instance(id)
    if (ballot < before.promised) return { ...before, ok: false }
    let next: Instance = { ...before, promised: ballot, voted: this.fixed ? before.voted : ballot }
    if (call.type === 'accept' && before.status !== 'committed')
      next = { ...next, ...call.value, status: 'accepted', voted: ballot }
    if (call.type === 'preAccept' && before.status === 'unknown')
      next = { ...next, command: call.command, status: 'pre-accepted' }
    if (call.type === 'preAccept') next = { ...next, key: call.command.key }
    this.instances.set(id, next)
    const deps = call.type === 'preAccept' ? this.conflicts(id, call.command) : before.deps
    return { ...before, deps, ok: true }
  }

  private conflicts(id: string, { key }: Command): string[] {
    return this.instances
      .entries()
      .flatMap(([other, known]) => (other !== id && known.key === key ? [other] : []))
  }

  private async coordinate(command: Command): Promise<string | null> {
    const { env } = this
    const id = `${command.id} at ${env.id}`
    const deadline = env.uptime() + DEADLINE
    if (this.instance(id) === UNKNOWN) await this.propose(id, 0, command)
    while (this.uncommitted(id).length > 0 && env.uptime() < deadline) {
      await env.sleep(env.random('recovery').int(50, 150))
      await Promise.all(this.uncommitted(id).map((open) => this.recover(open)))
    }
    if (this.uncommitted(id).length === 0) this.execute(id)
    return this.machine.resultOf(command)
  }

  private async propose(id: string, ballot: number, command: Command): Promise<void> {
    const replies = await this.ask({ type: 'preAccept', id, ballot, command })
    if (replies === null) return
    await this.accept(id, ballot, { command, deps: [...new Set(replies.flatMap(({ deps }) => deps))].sort() })
  }

  private async accept(id: string, ballot: number, value: Value): Promise<void> {
    if ((await this.ask({ type: 'accept', id, ballot, value })) !== null) this.commit(id, value)
  }

  private commit(id: string, { command, deps }: Value): void {
    const message = { type: 'commit', id, value: { command, deps } } as const
    this.env.note('applied', [id, `${command?.id ?? 'nothing'} after {${deps.join()}}`])
    this.receive(message)
    for (const peer of this.env.peers) this.env.send(peer, message)
  }

  private async recover(id: string): Promise<void> {
    const round = Math.floor(Math.max(this.highest, this.instance(id).promised) / SERVERS.length) + 1
    const ballot = round * SERVERS.length + SERVERS.indexOf(this.env.id)
    const replies = await this.ask({ type: 'prepare', id, ballot })
    if (replies === null) return
    const committed = replies.find(({ status }) => status === 'committed')
    if (committed) return this.commit(id, committed)
    const accepted = replies
      .filter(({ status }) => status === 'accepted')
      .sort((a, b) => b.voted - a.voted)
      .at(0)
    if (accepted) return this.accept(id, ballot, { command: accepted.command, deps: accepted.deps })
    const command = replies.find((reply) => reply.command !== null)?.command
    return command ? this.propose(id, ballot, command) : this.accept(id, ballot, { command: null, deps: [] })
  }

  /** Returns the answers of this replica and of one other; null if one refuses, or none answers. The local step keeps a ballot from being reused. */
  private async ask(call: Call): Promise<Reply[] | null> {
    const own = this.step(call)
    if (!own.ok) return null
    const others = await orNull(
      callQuorum<Reply>(this.env, this.env.peers, call, { timeout: TIMEOUT, need: 1 }),
    )
    if (others === null) return null
    this.highest = Math.max(this.highest, others[0].promised)
    return others[0].ok ? [own, ...others] : null
  }

  /** Returns an instance and all that it depends on, as far as they are known and not yet executed. */
  private closure(id: string): string[] {
    const found = new Set([id])
    for (const one of found) {
      const { status, deps } = this.instance(one)
      if (status === 'committed' && !this.executed.has(one)) for (const dep of deps) found.add(dep)
    }
    return [...found].filter((one) => !this.executed.has(one))
  }

  private uncommitted(id: string): string[] {
    return this.closure(id).filter((one) => this.instance(one).status !== 'committed')
  }

  /** Executes dependencies first: they have smaller closures. The instances of a cycle have the same closure, and run in the order of their ids. */
  private execute(id: string): void {
    const sized = this.closure(id)
      .sort()
      .map((one) => ({ one, size: this.closure(one).length }))
    for (const { one } of sized.sort((a, b) => a.size - b.size)) {
      const { command } = this.instance(one)
      if (command !== null) this.machine.execute(command)
      this.executed.add(one)
    }
  }
}

export default scenario({
  name: 'epaxos',
  parameters: { bug: 'deps', fixed: false },
  choices: { bug: ['deps'] },
  build: ({ fixed }) => ({
    servers: { count: 3, quorum: 2, process: (env: Env) => new Replica(env, fixed) },
    clients: callers(SERVERS, { workload: commands, timeout: 500 }),
    faults: nemesis(),
    duration,
    checks: [...safety, recovery],
  }),
})

/**
 * Only n1 accepts its command, and its failed recoveries raise the ballot. n2 recovers the instance with another dependency, and its commit
 * is lost. Then n3 recovers it with n1.
 */
export const deps: Proof = {
  operations: numbered(['c1', 500, 'a'], ['c2', 1800], ['c3', 3000]),
  faults: [
    lose('n1', 'n2 n3', 'accept', 0, 1700),
    lose('n1', 'n2 n3', 'prepare', 0, 1700),
    cut('n1', 'n2 n3', 1700, 2900),
    drop('n2', '', 'commit', 0),
    cut('n2', 'n1 n3', 2900),
  ],
  violates: 'agreement',
  seeds: [0, 1, 2],
}
