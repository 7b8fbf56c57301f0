import { describe, expect, it } from 'vitest'
import { at, run, scenario, services, type Fault, type ProcessFactory, type TraceEvent } from 'seedbed'
import { checkFencing } from 'seedbed/check'
import { constant } from 'seedbed/network'
import {
  fencedStorage,
  leaseLeader,
  leaseServer,
  lockCell,
  lockClient,
  oneHolder,
  SessionLock,
  type LockClientOptions,
} from 'seedbed/protocols/locks'
import { validity } from '../lease.js'
import { logClient } from 'seedbed/protocols/replicated-log'
import { lockPause } from 'seedbed/scenarios'

interface Asked {
  /** Default: the first client. */
  readonly client?: string
  readonly at: number
}

interface Setting {
  readonly servers?: number
  readonly process?: ProcessFactory
  readonly client?: ProcessFactory
  readonly faults?: readonly Fault[]
}

const DELAY = 2
const work = { f: 'put', key: 'k', value: 1 }

/** Runs clients that want one lock. Returns the outcomes, and the clients that acquired the lock with the times. */
async function ask(asked: readonly Asked[], setting: Setting = {}) {
  const {
    servers = 1,
    process = leaseServer({ longestTtl: 0 }),
    client = lockClient(),
    faults = [],
  } = setting
  const one = scenario({
    name: 'a-lock',
    servers: { count: servers, process },
    clients: {
      count: 3,
      process: client,
      workload: {
        draw: (site) =>
          asked
            .filter((one) => (one.client ?? 'c1') === site.client)
            .map(({ at: ms }) => ({ at: ms, input: work })),
        probe: () => work,
      },
    },
    network: { latency: constant(DELAY) },
    faults,
    duration: 4_000,
    checks: [oneHolder],
    defaultChecks: false,
  })
  const { history, trace, violations } = await run(one, { seed: 1, trace: true })
  expect(violations).toEqual([])
  const events = [...trace!]
  return {
    outcomes: history.map(({ outcome }) => outcome),
    acquired: notes(events, 'acquired').map(({ node, at: ms }) => ({ client: node, at: ms })),
    notes: (kind: string) => notes(events, kind),
  }
}

const notes = (trace: readonly TraceEvent[], kind: string) =>
  trace.filter((event) => event.kind === 'note' && (event.payload as { kind: string }).kind === kind)

const client = (options: LockClientOptions, classes = {}) => lockClient(options, classes)

describe('a lease', () => {
  it('ends earlier for its holder than for the server, by the possible clock error', () => {
    expect(validity(10_000, 0)).toBe(10_000)
    expect(validity(10_000, 0.1)).toBeCloseTo(8_181.8, 1)
  })

  it('of a holder that dies is free after its TTL', async () => {
    const { acquired } = await ask([{ at: 100 }, { client: 'c2', at: 200 }], {
      client: client({ ttl: 1_000, work: 500, retry: [10, 10] }),
      faults: [at(300).crash('c1').until(3_000)],
    })
    expect(acquired.map(({ client: who }) => who)).toEqual(['c1', 'c2'])
    expect(acquired[1].at - acquired[0].at).toBeGreaterThan(995)
    expect(acquired[1].at - acquired[0].at).toBeLessThan(1_030)
  })

  it('ends while its holder is paused, and the holder then stops its work', async () => {
    const { outcomes, notes: noted } = await ask([{ at: 100 }], {
      faults: [at(150).pause('c1').lasting(400)],
    })
    expect(outcomes).toEqual(['fail'])
    expect(noted('overrun')).toHaveLength(1)
  })

  it('is not granted by a restarted server while an earlier lease may be valid', async () => {
    const { acquired } = await ask([{ at: 1_000 }], {
      process: leaseServer({ longestTtl: 500 }),
      client: client({ retry: [10, 10] }),
      faults: [at(900).crash('n1', { restartAfter: 0 }).until(950)],
    })
    expect(acquired[0].at).toBeGreaterThan(1_400)
  })
})

describe('Redlock', () => {
  const down = (...nodes: string[]): Fault[] => nodes.map((node) => at(50).crash(node).until(3_900))

  it('grants a lock while more than half of the servers are up', async () => {
    expect((await ask([{ at: 100 }], { servers: 5, faults: down('n1', 'n2') })).outcomes).toEqual(['ok'])
    const faults = down('n1', 'n2', 'n3')
    expect((await ask([{ at: 100 }], { servers: 5, faults })).outcomes).toEqual(['fail'])
  })

  it('releases the lock on all servers after a failed attempt', async () => {
    const faults = [at(50).crash('n1').until(400), at(50).crash('n2').until(400)]
    const { acquired } = await ask([{ at: 100 }, { client: 'c2', at: 420 }], {
      servers: 3,
      client: client({ ttl: 3_000, patience: 100 }),
      faults,
    })
    expect(acquired.map(({ client: who, at: ms }) => [who, ms])).toEqual([['c2', 420 + 2 * DELAY]])
  })
})

describe('the lock service', () => {
  const onService = (options: LockClientOptions): Setting => ({
    servers: 3,
    process: lockCell(),
    client: client({ work: 100, retry: [10, 10], ...options }, { locks: SessionLock }),
  })
  const three = [{ at: 1_000 }, { client: 'c3', at: 1_030 }, { client: 'c2', at: 1_060 }]

  it('grants a lock in the order of the requests', async () => {
    const { acquired } = await ask(three, onService({}))
    expect(acquired.map(({ client: who }) => who)).toEqual(['c1', 'c3', 'c2'])
  })

  it('keeps the lock-delay after a failure, but not after a release', async () => {
    const setting = onService({ lockDelay: 500, work: 200 })
    const released = await ask(three.slice(0, 2), setting)
    expect(released.acquired[1].at - released.acquired[0].at).toBeLessThan(300)
    const failed = await ask(three.slice(0, 2), { ...setting, faults: [at(1_100).crash('c1').until(3_900)] })
    expect(failed.acquired[1].at - failed.acquired[0].at).toBeGreaterThan(750)
  })
})

describe('fencing', () => {
  /** Returns the verdict of `checkFencing` on the tokens that were written. */
  async function judged(fencing: boolean) {
    const { trace } = await run(lockPause, { seed: 3, trace: true, parameters: { fencing } })
    const operations = notes([...trace!], 'written').map(({ at: ms, payload }, id) => ({
      id,
      process: 'any',
      input: { f: 'write', token: (payload as { data: { token: number } }).data.token },
      output: true,
      outcome: 'ok' as const,
      invoked: ms,
      completed: ms,
    }))
    return checkFencing(operations).verdict
  }

  it('refuses a holder that was paused for longer than its lock lasted', async () => {
    expect(await judged(false)).toBe('violation')
    expect(await judged(true)).toBe('ok')
  })
})

describe('a leader by lease', () => {
  it('answers reads from memory, within one round trip', async () => {
    const candidate = leaseLeader({ servers: ['lock'], storage: 'storage' })
    const asked = ['put', 'get', 'get'].map((f, i) => ({ at: 500 + 100 * i, input: { ...work, f } }))
    const one = scenario({
      name: 'a-leader',
      servers: services({ a: candidate, lock: leaseServer({ longestTtl: 0 }), storage: fencedStorage() }),
      clients: {
        count: 1,
        process: logClient({ retry: [50, 50], timeout: 1_000 }),
        workload: { draw: () => asked, probe: () => work },
      },
      network: { latency: constant(DELAY) },
      duration: 1_000,
      checks: [],
      defaultChecks: false,
    })
    const { history } = await run(one, { seed: 1 })
    const last = history.at(-1)!
    expect(last.output).toBe(1)
    expect(last.completed! - last.invoked).toBe(2 * DELAY)
  })
})

describe('options of lockClient', () => {
  it.each([
    [{ clockError: 1 }, /clockError must be .*less than 1, but got 1/],
    [{ ttl: 80 }, /timeout is 50 ms and ttl 80 ms; ttl must be more than twice the timeout/],
  ])('%o are refused', (options, message) => {
    expect(() => lockClient(options)).toThrow(message)
  })
})
