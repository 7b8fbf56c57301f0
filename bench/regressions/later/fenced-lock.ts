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

const LEASE = 100
const WORK = 20
const TIMEOUT = 250

type LockCall = { type: 'acquire' } | { type: 'release'; token: number }
type StoreCall =
  | { type: 'read'; token: number; fences?: boolean }
  | { type: 'write'; token: number; total: number }

interface Row {
  readonly fence: number
  readonly total: number
}

/**
 * A store with one total. Workers read and write it under a lock that expires, and the store refuses fencing tokens that are too old.
 *
 * The flaw: only writes raise the fence. A former holder can still write between the read and the write of the next holder, and its update
 * is lost. The repair: reads raise the fence too.
 */
class Store implements Process {
  row: Row = { fence: 0, total: 0 }

  constructor(readonly env: Env) {}

  start(): void {
    this.row = this.env.disk.recover<Row>('row').at(-1) ?? this.row
  }

  serve(call: StoreCall): number {
    const { token } = call
    if (token < this.row.fence) throw new Error('the token is too old')
    if (call.type === 'write') this.save({ fence: token, total: call.total })
    else if (call.fences) this.save({ ...this.row, fence: token })
    return this.row.total
  }

  private save(row: Row): void {
    this.env.disk.append('row', row)
    this.env.disk.flush()
    this.row = row
  }
}

class Lock implements Process {
  token = 0
  freeAt = 0

  constructor(readonly env: Env) {}

  start(): void {
    this.token = this.env.disk.recover<number>('tokens').at(-1) ?? 0
    if (this.token > 0) this.freeAt = this.env.uptime() + LEASE
  }

  serve(call: LockCall): number | null {
    if (call.type === 'release' && call.token === this.token) this.freeAt = 0
    if (call.type === 'release' || this.env.uptime() < this.freeAt) return null
    this.env.disk.append('tokens', ++this.token)
    this.env.disk.flush()
    this.freeAt = this.env.uptime() + LEASE
    return this.token
  }
}

class Worker implements Process {
  constructor(
    readonly env: Env<LockCall | StoreCall>,
    readonly fixed: boolean,
  ) {}

  async serve({ amount }: { amount: number }): Promise<number | 'busy'> {
    const began = this.env.uptime()
    const options = { timeout: TIMEOUT }
    const token = await this.env.call<number | null>('lock', { type: 'acquire' }, options)
    if (token === null) return 'busy'
    const before = await this.env.call<number>('store', { type: 'read', token, fences: this.fixed }, options)
    await this.env.sleep(WORK)
    const total = before + amount
    await this.env.call('store', { type: 'write', token, total }, options)
    this.env.note('added', [token, before])
    await this.env.call('lock', { type: 'release', token }, options)
    this.env.log('released the lock', { token, after: this.env.uptime() - began })
    return total
  }
}

const noLostUpdate: Check = {
  name: 'no-lost-update',
  monitor() {
    const tokens = new Map<number, number>()
    return {
      kinds: ['added'],
      noted(_node, _kind, [token, before]: [number, number]) {
        const other = tokens.get(before)
        tokens.set(before, token)
        return other !== undefined
          ? `the holders of tokens ${other} and ${token} both added to ${before}`
          : undefined
      },
    }
  },
}

const workload = workloadOf(({ random }) => ({ amount: random.int(1, 9) }))

export default scenario({
  name: 'fenced-lock',
  parameters: { fixed: false },
  build: ({ fixed }) => ({
    servers: services({
      lock: Lock,
      store: Store,
      worker1: (env: Env<LockCall | StoreCall>) => new Worker(env, fixed),
      worker2: (env: Env<LockCall | StoreCall>) => new Worker(env, fixed),
    }),
    clients: callers(['worker1', 'worker2'], { workload, timeout: 400 }),
    faults: nemesis(),
    duration: seconds(2),
    checks: [noLostUpdate],
  }),
})
