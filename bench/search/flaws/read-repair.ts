import { callers, callQuorum, type Env, linearizable, nemesis, type Process, scenario } from 'seedbed'
import { kv } from 'seedbed/check'
import { type Command, commands, DurableMap } from './calls.js'
import { type Cell, EMPTY, newer } from './cell.js'
import { duration, recovery } from './common.js'
import { cut, lose, numbered, type Proof } from './proof.js'

type Call = { type: 'read'; key: string } | { type: 'write'; key: string; cell: Cell }

/**
 * A replica of a store with majorities for reads and writes. The server that gets a command coordinates it.
 *
 * The flaw `monotonic`: a read that finds different values repairs the replicas in the background, and answers at once. A later read can ask
 * another majority, and return the older value.
 */
class Replica implements Process {
  cells!: DurableMap<Cell>
  /** The version of each put that this server has coordinated. A duplicate of the request must not get a newer one. */
  versions!: DurableMap<number>

  constructor(
    readonly env: Env,
    readonly fixed: boolean,
  ) {}

  start(): void {
    this.cells = new DurableMap(this.env, 'cells')
    this.versions = new DurableMap(this.env, 'versions')
  }

  serve(request: Command | Call): Promise<string | null> | Cell {
    if ('f' in request) return this.coordinate(request)
    const own = this.cells.get(request.key) ?? EMPTY
    if (request.type === 'write' && newer(own, request.cell) !== own)
      this.cells.set(request.key, request.cell)
    return own
  }

  private async coordinate(command: Command): Promise<string | null> {
    const { key, id } = command
    const cells = await this.ask({ type: 'read', key })
    const latest = cells.reduce(newer)
    if (command.f === 'get') {
      const differ = cells.some((cell) => cell.id !== latest.id)
      if (differ) await this.ask({ type: 'write', key, cell: latest }, this.fixed ? undefined : 0)
      return latest.value
    }
    const version = this.versions.get(id) ?? latest.version + 1
    this.versions.set(id, version)
    await this.ask({ type: 'write', key, cell: { version, id, value: command.value } })
    return null
  }

  private ask(call: Call, need?: number): Promise<Cell[]> {
    return callQuorum<Cell>(this.env, this.env.nodes('server'), call, { timeout: 100, need })
  }
}

export default scenario({
  name: 'read-repair',
  parameters: { bug: 'monotonic', fixed: false },
  choices: { bug: ['monotonic'] },
  build: ({ fixed }) => ({
    servers: { count: 3, quorum: 2, process: (env: Env) => new Replica(env, fixed) },
    clients: callers(['n1', 'n2', 'n3'], { workload: commands, timeout: 250 }),
    faults: nemesis(),
    duration,
    checks: [linearizable(kv()), recovery],
  }),
})

/** A write reaches only n1. c3 turns to n1, whose read returns it. The repairs are lost. Then a read at n2 asks n3. */
export const monotonic: Proof = {
  operations: numbered(['c1', 500, 'a'], ['c3', 700], ['c3', 1000], ['c2', 2000]),
  faults: [lose('n1', 'n2 n3', 'write'), cut('c3', 'n3', 0), cut('n1', 'n2 n3', 1500)],
  violates: 'linearizable',
  seeds: [0, 1, 2],
}
