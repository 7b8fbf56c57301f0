import {
  callQuorum,
  type ClientEnv,
  type ClientProcess,
  type Env,
  linearizable,
  nemesis,
  type NodeId,
  type Process,
  scenario,
} from 'seedbed'
import { kv } from 'seedbed/check'
import { type Command, commands, orNull } from './calls.js'
import { type Cell, EMPTY, newer } from './cell.js'
import { duration } from './common.js'
import { crash, cut, hold, lose, numbered, type Proof } from './proof.js'
import { oneDown } from './vsr.js'

const TIMEOUT = 100
const ATTEMPTS = 3

type Call =
  | { type: 'read' }
  | { type: 'write'; key: string; cell: Cell }
  | { type: 'recover'; restarts: number }

interface State {
  readonly id: NodeId
  readonly cells: Readonly<Record<string, Cell | undefined>>
  /** The crash vector: the number of restarts of each replica, as far as this one knows. */
  readonly restarts: Readonly<Record<NodeId, number | undefined>>
}

/** A replica of atomic registers that gets its values from both others after a crash. Its disk only counts its starts. */
class Replica implements Process {
  recovering = false
  readonly cells: Record<string, Cell | undefined> = {}
  readonly restarts: Record<NodeId, number | undefined> = {}

  constructor(readonly env: Env) {}

  async start(): Promise<void> {
    const { env } = this
    const restarts = env.disk.recover('starts').length
    this.recovering = restarts > 0
    env.disk.append('starts', restarts)
    env.disk.flush()
    while (this.recovering) {
      const states = await orNull(
        callQuorum<State>(env, env.peers, { type: 'recover', restarts }, { timeout: TIMEOUT }),
      )
      if (states === null) await env.sleep(TIMEOUT)
      else this.adopt(states)
    }
  }

  serve(call: Call, from: NodeId): State {
    if (this.recovering) throw new Error('still recovering')
    if (call.type === 'write') this.write(call.key, call.cell)
    if (call.type === 'recover') this.count(from, call.restarts)
    return { id: this.env.id, cells: { ...this.cells }, restarts: { ...this.restarts } }
  }

  private adopt(states: readonly State[]): void {
    for (const { cells, restarts } of states) {
      for (const [key, cell = EMPTY] of Object.entries(cells)) this.write(key, cell)
      for (const [node, count = 0] of Object.entries(restarts)) this.count(node, count)
    }
    this.recovering = false
  }

  private write(key: string, cell: Cell): void {
    this.cells[key] = newer(this.cells[key] ?? EMPTY, cell)
  }

  private count(node: NodeId, restarts: number): void {
    this.restarts[node] = Math.max(this.restarts[node] ?? 0, restarts)
  }
}

/** Returns whether no answer shows that the sender of another one has restarted since. */
const isCrashConsistent = (states: readonly State[]): boolean =>
  states.every(({ id, restarts }) =>
    states.every((other) => (other.restarts[id] ?? 0) <= (restarts[id] ?? 0)),
  )

/**
 * A client of the algorithm of Attiya, Bar-Noy and Dolev. Each operation reads from a majority, and then writes to a majority.
 *
 * The flaw `amnesia`: any majority of acknowledgements completes a write. But one replica may have acknowledged, crashed, and recovered from
 * the other before the write arrived there. The repair compares their crash vectors, and writes again.
 */
class Client implements ClientProcess {
  constructor(
    readonly env: ClientEnv,
    readonly fixed: boolean,
  ) {}

  async invoke(command: Command): Promise<void> {
    const { key, id } = command
    const states = await this.ask({ type: 'read' })
    if (states === null) return this.env.fail()
    const latest = states.map(({ cells }) => cells[key] ?? EMPTY).reduce(newer)
    const cell = command.f === 'get' ? latest : { version: latest.version + 1, id, value: command.value }
    if ((await this.ask({ type: 'write', key, cell })) === null) this.env.info()
    else this.env.ok(command.f === 'get' ? cell.value : null)
  }

  private async ask(call: Call): Promise<State[] | null> {
    const { env } = this
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const states = await orNull(callQuorum<State>(env, env.nodes('server'), call, { timeout: TIMEOUT }))
      if (states !== null && (!this.fixed || isCrashConsistent(states))) return states
    }
    return null
  }
}

export default scenario({
  name: 'diskless',
  parameters: { bug: 'amnesia', fixed: false },
  choices: { bug: ['amnesia'] },
  build: ({ fixed }) => ({
    servers: { count: 3, quorum: 2, process: Replica },
    clients: { count: 3, process: (env: ClientEnv) => new Client(env, fixed), workload: commands },
    faults: nemesis(),
    faultModel: oneDown,
    duration,
    // A recovering replica needs answers from both others, so two servers alone need not make progress.
    checks: [linearizable(kv())],
    defaultChecks: false,
  }),
})

/** n2 acknowledges a write, restarts, and recovers from n1 and n3. Only then n3 gets the write and acknowledges it. A read asks n1 and n2. */
export const amnesia: Proof = {
  operations: numbered(['c1', 500, 'a'], ['c2', 1500]),
  faults: [lose('c1', 'n1', 'write'), hold('c1', 'n3', '', 0, 580), crash('n2', 540), cut('c2', 'n3', 0)],
  violates: 'linearizable',
  seeds: [0, 1, 2],
}
