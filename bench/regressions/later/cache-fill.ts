import {
  callers,
  type Check,
  type Env,
  nemesis,
  type Process,
  scenario,
  seconds,
  services,
  workloadOf,
} from 'seedbed'

const TIMEOUT = 200

interface Call {
  readonly type: 'get' | 'update' | 'invalidate'
  readonly key: string
}

/**
 * A read-through cache. The database confirms an update after all caches have dropped the key. A version stands for the content of a row.
 *
 * The flaw: an invalidation can overtake the answer to a miss, and the cache then stores the old version. The repair: each miss takes a
 * ticket, which an invalidation revokes. An answer is stored only if its ticket is still the current one.
 */
class Cache implements Process {
  readonly entries = new Map<string, number>()
  readonly tickets = new Map<string, number>()
  misses = 0

  constructor(
    readonly env: Env<Call>,
    readonly fixed: boolean,
  ) {}

  serve(call: Call): Promise<number> | number | null {
    const { type, key } = call
    if (type === 'update') return this.env.call<number>('database', call, { timeout: TIMEOUT })
    if (type === 'invalidate') {
      this.entries.delete(key)
      this.tickets.delete(key)
      return null
    }
    const version = this.entries.get(key)
    if (version === undefined) return this.fill(key)
    this.env.note('hit', [key, version])
    return version
  }

  private async fill(key: string): Promise<number> {
    const ticket = ++this.misses
    this.tickets.set(key, ticket)
    const version = await this.env.call<number>('database', { type: 'get', key }, { timeout: TIMEOUT })
    if (!this.fixed || this.tickets.get(key) === ticket) this.entries.set(key, version)
    return version
  }
}

class Database implements Process {
  rows = new Map<string, number>()

  constructor(readonly env: Env<Call>) {}

  start(): void {
    this.rows = new Map(this.env.disk.recover<[string, number]>('rows'))
  }

  serve({ type, key }: Call): Promise<number> | number {
    const version = this.rows.get(key) ?? 0
    return type === 'get' ? version : this.update(key, version + 1)
  }

  private async update(key: string, version: number): Promise<number> {
    this.env.disk.append('rows', [key, version])
    this.env.disk.flush()
    this.rows.set(key, version)
    const call: Call = { type: 'invalidate', key }
    await Promise.all(this.env.peers.map((cache) => this.env.call(cache, call, { timeout: TIMEOUT })))
    this.env.note('confirmed', [key, version])
    return version
  }
}

const freshHits: Check = {
  name: 'fresh-hits',
  monitor() {
    const confirmed = new Map<string, number>()
    return {
      kinds: ['confirmed', 'hit'],
      noted({ id }, kind, [key, version]: [string, number]) {
        const latest = confirmed.get(key) ?? 0
        if (kind === 'hit')
          return version < latest
            ? `${id} served version ${version} of ${key} after ${latest} was confirmed`
            : undefined
        confirmed.set(key, Math.max(latest, version))
        return undefined
      },
    }
  },
}

const workload = workloadOf(({ random }): Call => ({
  type: random.chance(0.3) ? 'update' : 'get',
  key: random.pick(['a', 'b']),
}))

export default scenario({
  name: 'cache-fill',
  parameters: { fixed: false },
  build: ({ fixed }) => ({
    servers: services({
      database: Database,
      cache1: (env: Env<Call>) => new Cache(env, fixed),
      cache2: (env: Env<Call>) => new Cache(env, fixed),
    }),
    clients: callers(['cache1', 'cache2'], { count: 4, workload, timeout: 300 }),
    faults: nemesis(),
    duration: seconds(2),
    checks: [freshHits],
  }),
})
