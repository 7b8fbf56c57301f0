import {
  callers,
  callQuorum,
  type Check,
  type Env,
  kvWorkload,
  nemesis,
  type Process,
  scenario,
} from 'seedbed'
import { DurableMap, orNull } from './calls.js'
import { duration, type Input, recovery } from './common.js'
import { advance, type Dotted, merge, NOTHING, valuesOf } from './dots.js'
import { drop, inputs, lose, type Proof } from './proof.js'

const SERVERS = ['n1', 'n2', 'n3']
/** The time after which a replica discards a tombstone that all replicas have, ms. */
const REAP_AFTER = 200

type Operation = Input | { f: 'delete'; key: string }
type Call = { type: 'read'; key: string } | { type: 'write'; key: string; object: Dotted }

interface Row {
  /** The concurrent values of a key. A tombstone has none. */
  readonly object: Dotted
  /** The name under which this replica counts its writes of the key. */
  readonly actor: string | null
}

const ABSENT: Row = { object: NOTHING, actor: null }

/**
 * A replica of a store with version vectors, as in Riak. A write replaces the values that its coordinator has read from a majority.
 *
 * The flaw `doomstone`: after a replica has discarded a tombstone, it counts its writes of that key from 1 again. A copy of the tombstone that
 * is left elsewhere then looks newer than the new value, and deletes it. The repair counts under a new name.
 */
class Replica implements Process {
  rows!: DurableMap<Row>

  constructor(
    readonly env: Env,
    readonly fixed: boolean,
  ) {}

  start(): void {
    this.rows = new DurableMap(this.env, 'rows')
  }

  serve(request: Operation | Call): Promise<string[]> | Dotted {
    if ('f' in request) return this.coordinate(request)
    const row = this.rows.get(request.key) ?? ABSENT
    if (request.type === 'write')
      this.rows.set(request.key, { ...row, object: merge(row.object, request.object) })
    return row.object
  }

  receive({ key }: { type: 'reap'; key: string }): void {
    this.env.setTimer(key, REAP_AFTER)
  }

  timeout(key: string): void {
    if (this.rows.get(key)?.object.dots.length === 0) this.rows.set(key, ABSENT)
  }

  /** Returns the values that the key had. */
  private async coordinate(operation: Operation): Promise<string[]> {
    const { key } = operation
    const objects = await this.ask({ type: 'read', key })
    const row = this.rows.get(key) ?? ABSENT
    const read = objects.reduce((a, b) => merge(a, b), row.object)
    if (operation.f === 'get') await this.ask({ type: 'write', key, object: read }, 0)
    else {
      const actor = row.actor ?? (this.fixed ? this.newActor() : this.env.id)
      const values = operation.f === 'put' ? [operation.value] : []
      const object = advance({ ...read, dots: [] }, actor, ...values)
      this.env.note('replaced', valuesOf(read))
      this.rows.set(key, { object, actor })
      await this.ask({ type: 'write', key, object })
      if (operation.f === 'delete') await this.reap(key)
    }
    return valuesOf(read)
  }

  private async reap(key: string): Promise<void> {
    const objects = await orNull(this.ask({ type: 'read', key }, SERVERS.length))
    if (!objects?.every(({ dots }) => dots.length === 0)) return
    for (const server of SERVERS) this.env.send(server, { type: 'reap', key })
  }

  private newActor(): string {
    const { disk, id } = this.env
    const epoch = (disk.recover<number>('epoch').at(-1) ?? 0) + 1
    disk.replace('epoch', [epoch])
    disk.flush()
    return `${id}.${epoch}`
  }

  private ask(call: Call, need?: number): Promise<Dotted[]> {
    return callQuorum<Dotted>(this.env, SERVERS, call, { timeout: 100, need })
  }
}

/** Some replica has each acknowledged value, unless a write has read and replaced it. */
const writesStay: Check = {
  name: 'writes-stay',
  monitor({ nodes }) {
    const replaced: string[] = []
    return {
      kinds: ['replaced'],
      noted(_node, _kind, values: string[]) {
        replaced.push(...values)
      },
      end({ history }) {
        const rows = nodes.flatMap((node) => [...new Map(node.readDisk<[string, Row]>('rows')).values()])
        const known = new Set([...replaced, ...rows.flatMap(({ object }) => valuesOf(object))])
        const lost = history
          .flatMap(({ outcome, input }) => (outcome === 'ok' ? [input as Operation] : []))
          .find((input) => input.f === 'put' && !known.has(input.value))
        return lost ? { verdict: 'fail', message: `${JSON.stringify(lost)} was lost` } : { verdict: 'pass' }
      },
    }
  },
}

export default scenario({
  name: 'riak',
  parameters: { bug: 'doomstone', fixed: false },
  choices: { bug: ['doomstone'] },
  build: ({ fixed }) => ({
    servers: { count: 3, quorum: 2, process: (env: Env) => new Replica(env, fixed) },
    clients: callers(SERVERS, { workload: kvWorkload({ operations: 20, mix: { cas: 0 } }), timeout: 400 }),
    faults: nemesis(),
    duration,
    checks: [writesStay, recovery],
  }),
})

/** Only n3 keeps a tombstone. n1 writes the key again without reading from n3. Then a read at n3 repairs the others with the tombstone. */
export const doomstone: Proof = {
  operations: inputs(
    ['c1', 500, { f: 'put', key: 'k', value: 'a' }],
    ['c1', 1000, { f: 'delete', key: 'k' }],
    ['c1', 2000, { f: 'put', key: 'k', value: 'b' }],
    ['c3', 3000, { f: 'get', key: 'k' }],
  ),
  faults: [drop('n1', 'n3', 'reap', 0), lose('n1', 'n3', 'read', 1500)],
  violates: 'writes-stay',
  seeds: [0, 1, 2],
}
