import { describe, expect, it } from 'vitest'
import { at, run, scenario, services, type Env, type Fault } from 'seedbed'
import { constant } from 'seedbed/network'
import {
  cacheClient,
  cacheServer,
  Coalescing,
  originStore,
  type CacheServerOptions,
} from 'seedbed/protocols/cache'
import { cacheEntries } from '../entries.js'
import { Context, success, type Result } from 'seedbed/protocols/service'

const get = { f: 'get', key: 'k' }
const put = (value: string) => ({ f: 'put', key: 'k', value })

interface Setting {
  readonly reads: readonly number[]
  readonly writes?: readonly number[]
  readonly told?: boolean
  readonly faults?: readonly Fault[]
  readonly options?: CacheServerOptions
}

/** One reader and one writer, messages of 5 ms, writes of 1 ms. Returns what was read, and how often the store was asked. */
async function read({ reads, writes = [], told = true, faults = [], options }: Setting) {
  const { history, trace } = await run(
    scenario({
      name: 'a-cache',
      servers: services({
        store: originStore({ caches: told ? ['cache'] : [], commitTime: constant(1) }),
        cache: cacheServer({ jitter: 0, ...options }),
      }),
      clients: {
        count: 2,
        process: cacheClient(),
        workload: {
          draw: ({ client }) =>
            client === 'c1'
              ? reads.map((ms) => ({ at: ms, input: get }))
              : writes.map((ms) => ({ at: ms, input: put(`of ${ms}`) })),
          probe: () => get,
        },
      },
      network: { latency: constant(5) },
      faults,
      duration: 3_000,
      checks: [],
      defaultChecks: false,
    }),
    { seed: 1, trace: true },
  )
  const loads = [...trace!].filter(
    ({ kind, payload }) =>
      kind === 'note' &&
      (payload as { kind: string; data: { event?: string } }).kind === 'cache-load' &&
      (payload as { data: { event?: string } }).data.event === 'begin',
  )
  const got = history
    .filter(({ process }) => String(process).startsWith('c1'))
    .map(({ outcome, output }) => (outcome === 'ok' ? output : outcome))
  return { got, loads: loads.length }
}

describe('a cached value', () => {
  it('is loaded once within its lifetime, which starts with the load', async () => {
    const options = { ttl: 100 }
    // Read at 100, loaded from 105 on: it stays until 205.
    expect(await read({ reads: [100, 150, 199], options })).toEqual({ got: [null, null, null], loads: 1 })
    expect(await read({ reads: [100, 150, 201], options })).toEqual({ got: [null, null, null], loads: 2 })
  })

  it('is replaced after an invalidation, or when it expires', async () => {
    const setting = { reads: [100, 200, 1_300], writes: [150] }
    expect((await read(setting)).got).toEqual([null, 'of 150', 'of 150'])
    expect((await read({ ...setting, told: false })).got).toEqual([null, null, 'of 150'])
  })

  // The store reads at 110 and writes at 112. The result of the read arrives at 150, after the invalidation.
  const late = {
    reads: [100, 200],
    writes: [106],
    faults: [at(108).rule({ from: 'store', to: 'cache', action: 'delay', ms: 35 }).lasting(3)],
  }
  it.each([
    ['none', null],
    ['leases', 'of 106'],
    ['versions', 'of 106'],
  ] as const)('that arrives after its invalidation, with %s', async (lateFills, second) => {
    expect((await read({ ...late, options: { lateFills } })).got).toEqual([null, second])
  })

  it('is used after its expiry while the store is down, as long as allowed', async () => {
    const faults = [at(200).crash('store').lasting(2_000)]
    const options = { ttl: 100, staleFor: 500 }
    expect((await read({ reads: [100, 400, 900], faults, options })).got).toEqual([null, null, 'info'])
  })
})

describe('a full cache', () => {
  const left = (eviction: 'lru' | 'fifo'): string[] => {
    const entries = cacheEntries<number>(eviction, 2)
    entries.set('a', 1)
    entries.set('b', 2)
    entries.get('a')
    entries.set('c', 3)
    return ['a', 'b', 'c'].filter((key) => entries.peek(key) !== undefined)
  }

  it('removes the least recently used or the oldest entry', () => {
    expect(left('lru')).toEqual(['a', 'c'])
    expect(left('fifo')).toEqual(['b', 'c'])
  })
})

describe('a shared call', () => {
  it('continues when its first caller leaves, and each caller has its own deadline', async () => {
    const ends: string[] = []
    let calls = 0
    class Askers {
      constructor(private readonly env: Env) {}

      async start(): Promise<void> {
        const shared = new Coalescing(this.env, { timeout: 100 })
        const ask = async (name: string, context: Context): Promise<void> => {
          const result: Result<string> = await shared.join('k', context, async (within) => {
            calls++
            await within.sleep(50)
            return success('the answer')
          })
          ends.push(`${name} at ${this.env.uptime()}: ${result.ok ? result.value : result.code}`)
        }
        const leaving = Context.background(this.env).within(1_000)
        const all = [
          ask('first', leaving),
          ask('patient', Context.background(this.env)),
          ask('hasty', Context.background(this.env).within(30)),
        ]
        await this.env.sleep(10)
        leaving.cancel()
        await Promise.all(all)
      }
    }
    await run(
      scenario({ name: 'askers', servers: { count: 1, process: Askers }, duration: 200, checks: [] }),
      {
        seed: 1,
      },
    )
    expect(calls).toBe(1)
    expect(ends).toEqual([
      'first at 10: cancelled',
      'hasty at 30: deadline-exceeded',
      'patient at 50: the answer',
    ])
  })
})

describe('options', () => {
  it.each([
    [{ ttl: 0 }, /ttl must be a positive.*got 0/],
    [{ jitter: 1 }, /jitter must be .*, but got 1/],
    [{ capacity: 0 }, /capacity/],
    [{ eviction: 'random' as never }, /eviction must be .*, but got "random"/],
    [{ lateFills: 'kept' as never }, /lateFills must be .*, but got "kept"/],
    [{ staleFor: -1 }, /staleFor must be .*, but got -1/],
  ])('%j is refused', (options, message) => {
    expect(() => cacheServer(options)).toThrow(message)
  })
})
