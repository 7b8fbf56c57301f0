import {
  type Check,
  type ClientEnv,
  type ClientProcess,
  type Env,
  nemesis,
  type NodeId,
  type Process,
  scenario,
  services,
  workloadOf,
} from 'seedbed'
import { orNull } from './calls.js'
import { duration, recovery } from './common.js'
import { inputs, lose, type Proof } from './proof.js'

const SHARDS = ['s1', 's2', 's3', 's4']
/** The age from which other transactions may remove a lock, ms. */
const LOCK_TTL = 100
const TIMEOUT = 150
const ATTEMPTS = 3

interface Lock {
  readonly id: string
  /** The shard that decides the transaction. */
  readonly primary: NodeId
}

type Outcome = 'committed' | 'rolled back'
type Call = (Lock & { type: 'lock' }) | { type: 'commit' | 'rollback'; id: string }
/** A lock as an answer is the expired lock of another transaction. */
type Reply = Outcome | 'locked' | 'busy' | Lock

interface Row {
  readonly lock: Lock | null
  readonly commits: readonly string[]
  readonly rollbacks: readonly string[]
}

/**
 * A shard of Percolator with one row.
 *
 * The flaw `rollback`: to save space, a new rollback record replaces the earlier ones. A transaction that was rolled back can then repeat a lost
 * request for its primary lock, and commit. As for TiKV's pessimistic locks, records of other transactions do not refuse that request.
 */
class Shard implements Process {
  row: Row = { lock: null, commits: [], rollbacks: [] }
  /** The uptime at which the lock was taken, ms. */
  lockedAt = 0

  constructor(
    readonly env: Env,
    readonly fixed: boolean,
  ) {}

  start(): void {
    this.row = this.env.disk.recover<Row>('row').at(-1) ?? this.row
  }

  serve(call: Call): Reply {
    const { id } = call
    const { lock, commits, rollbacks } = this.row
    if (commits.includes(id)) return 'committed'
    if (rollbacks.includes(id)) return 'rolled back'
    if (call.type === 'lock') return this.lock(call)
    const holds = lock?.id === id
    if (call.type === 'commit' && holds) {
      this.save({ lock: null, commits: [...commits, id] })
      return 'committed'
    }
    this.save({ lock: holds ? null : lock, rollbacks: this.fixed ? [...rollbacks, id] : [id] })
    return 'rolled back'
  }

  private lock({ id, primary }: Lock): Reply {
    const { lock } = this.row
    if (lock !== null && lock.id !== id) return this.env.uptime() < this.lockedAt + LOCK_TTL ? 'busy' : lock
    this.lockedAt = this.env.uptime()
    this.save({ lock: { id, primary } })
    return 'locked'
  }

  private save(change: Partial<Row>): void {
    this.row = { ...this.row, ...change }
    this.env.disk.replace('row', [this.row])
    this.env.disk.flush()
  }
}

/** Locks two rows in parallel, and commits the primary one first. After a conflict it rolls back. */
class Client implements ClientProcess {
  constructor(readonly env: ClientEnv) {}

  async invoke({ id, shards }: { id: string; shards: NodeId[] }): Promise<void> {
    const [primary, secondary] = shards
    const locked = await Promise.all(shards.map((shard) => this.lock(shard, { id, primary })))
    if (locked.includes(false)) {
      await Promise.all(shards.map((shard) => this.finish(shard, 'rollback', id)))
      return this.env.fail()
    }
    const outcome = await this.finish(primary, 'commit', id)
    if (outcome === null) return this.env.info()
    await this.finish(secondary, outcome === 'committed' ? 'commit' : 'rollback', id)
    if (outcome === 'committed') this.env.ok()
    else this.env.fail()
  }

  /** Returns whether the transaction has got the lock. */
  private async lock(shard: NodeId, lock: Lock): Promise<boolean> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const reply = await this.call<Reply>(shard, { type: 'lock', ...lock })
      if (typeof reply === 'string') return reply === 'locked'
      if (reply !== null) await this.resolve(shard, reply)
    }
    return false
  }

  /** Removes an expired lock. Its transaction is rolled back unless the primary has committed it. */
  private async resolve(shard: NodeId, { id, primary }: Lock): Promise<void> {
    const outcome = await this.finish(primary, 'rollback', id)
    if (outcome !== null) await this.finish(shard, outcome === 'committed' ? 'commit' : 'rollback', id)
  }

  private async finish(shard: NodeId, type: 'commit' | 'rollback', id: string): Promise<Outcome | null> {
    const outcome = await this.call<Outcome>(shard, { type, id })
    if (outcome !== null) this.env.note('finished', [id, outcome])
    return outcome
  }

  private call<R>(shard: NodeId, call: Call): Promise<R | null> {
    return orNull(this.env.call<R>(shard, call, { timeout: TIMEOUT }))
  }
}

/** All shards report the same outcome of a transaction. */
const atomic: Check = {
  name: 'atomic',
  monitor() {
    const outcomes = new Map<string, Outcome>()
    return {
      kinds: ['finished'],
      noted(_node, _kind, [id, outcome]: [string, Outcome]) {
        const first = outcomes.get(id) ?? outcome
        outcomes.set(id, first)
        return first !== outcome ? `transaction ${id} was ${first} and then ${outcome}` : undefined
      },
    }
  },
}

const workload = workloadOf(({ client, n, random }) => ({
  id: `${client}.${n}`,
  shards: random.shuffle(SHARDS).slice(0, 2),
}))

export default scenario({
  name: 'percolator',
  parameters: { bug: 'rollback', fixed: false },
  choices: { bug: ['rollback'] },
  build: ({ fixed }) => ({
    servers: services(Object.fromEntries(SHARDS.map((name) => [name, (env: Env) => new Shard(env, fixed)]))),
    clients: { count: 3, process: Client, workload },
    faults: nemesis(),
    duration,
    checks: [atomic, recovery],
  }),
})

/** c1 locks s2, and its requests for the primary lock are lost. c2 rolls it back. A conflict makes c3 roll back at s1. Then c1 gets the lock. */
export const rollback: Proof = {
  operations: inputs(
    ['c1', 500, { id: 'a', shards: ['s1', 's2'] }],
    ['c2', 620, { id: 'b', shards: ['s3', 's2'] }],
    ['c3', 700, { id: 'c', shards: ['s1', 's3'] }],
  ),
  faults: [lose('c1', 's1', 'lock', 0, 790), lose('c2', 's3', 'commit')],
  violates: 'atomic',
  seeds: [0, 1, 2],
}
