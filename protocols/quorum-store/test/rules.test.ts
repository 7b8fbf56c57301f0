import { describe, expect, it } from 'vitest'
import {
  at,
  everyFaultBut,
  type Fault,
  kvWorkload,
  linearizable,
  type ProcessFactory,
  run,
  scenario,
  type Scenario,
  variant,
} from 'seedbed'
import { constant } from 'seedbed/network'
import { LogClient, logClient } from 'seedbed/protocols/replicated-log'
import type { Json } from 'seedbed/protocols/state-machines'
import { kv } from 'seedbed/check'
import {
  quorumStore,
  type QuorumStoreOptions,
  SiblingsStore,
  siblingsStore,
} from 'seedbed/protocols/quorum-store'
import type { SiblingsRead } from '../siblings.js'
import { quorumStore as underFaults } from 'seedbed/scenarios'

/** One-way, ms. */
const DELAY = 2

/** Something that a client asks for: c1 asks n1 alone, c2 asks n2, and so on. */
interface Asked {
  readonly at: number
  readonly client?: string
  readonly input: unknown
}

class PinnedClient extends LogClient {
  override invoke(input: Json, id: number): void {
    this.target = this.env.id.replace('c', 'n')
    super.invoke(input, id)
  }

  protected override retry(): void {}
}

/** Carries out a few requests on a store of three servers, each of which is a replica of every key. */
async function ask(process: ProcessFactory, asked: readonly Asked[], faults: readonly Fault[] = []) {
  const store = scenario({
    name: 'one-store',
    servers: { count: 3, process },
    clients: {
      count: 3,
      process: logClient({ timeout: 400 }, PinnedClient),
      workload: {
        draw: ({ client }) => asked.filter((one) => (one.client ?? 'c1') === client),
        probe: () => null,
      },
    },
    network: { latency: constant(DELAY) },
    faults,
    duration: 3_000,
    checks: [],
    defaultChecks: false,
  })
  const { history, violations, trace } = await run(store, { seed: 1, trace: true })
  expect(violations).toEqual([])
  const results = history.map(({ outcome, output }) => (outcome === 'ok' ? output : outcome))
  return { history, results, trace: [...trace!] }
}

const put = (value: unknown, more = {}) => ({ f: 'put', key: 'k', value, ...more })
const get = { f: 'get', key: 'k' }
const erase = { f: 'delete', key: 'k' }

/** Nothing repairs a replica but what is under test. */
const alone = (options: QuorumStoreOptions = {}) =>
  quorumStore({ readRepair: 'none', handoff: 0, antiEntropy: 0, ...options })

/** Until then n3 is cut off from the other servers. */
const withoutN3 = (until: number) => at(0).partition(['n1', 'n2'], ['n3']).until(until)

describe('a request', () => {
  it('takes four one-way delays, from any server', async () => {
    const { history, results } = await ask(quorumStore(), [
      { at: 100, input: put(1) },
      { at: 200, client: 'c2', input: get },
      { at: 300, client: 'c3', input: erase },
      { at: 400, input: get },
    ])
    expect(results).toEqual([null, 1, null, null])
    for (const { invoked, completed } of history) expect(completed! - invoked).toBe(4 * DELAY)
  })

  it('waits for as many replicas as it demands', async () => {
    const { results } = await ask(
      alone(),
      [
        { at: 100, input: put(1, { w: 2 }) },
        { at: 200, input: put(2, { w: 3 }) },
        { at: 700, input: { ...get, r: 1 } },
        { at: 800, input: { ...get, r: 3 } },
      ],
      [withoutN3(2_000)],
    )
    // The second write has failed, but is visible.
    expect(results).toEqual([null, 'info', 2, 'info'])
  })

  it.each([
    [{ f: 'cas', key: 'k', from: null, to: 1 }, /^cas is not supported: it depends on the current value/],
    [{ f: 'append', key: 'k', value: 'a' }, /^append is not supported/],
    [{ f: 'increment', key: 'k' }, /^increment is no command of a quorum store; use get, put or delete$/],
    [{ f: 'get' }, /^key is undefined; a record is named by a text$/],
    [{ ...get, r: 4 }, /^r is 4; it must be a whole number from 1 to n, which is 3/],
  ])('%o fails, and says why', async (input, reason) => {
    const { history } = await ask(quorumStore(), [{ at: 100, input }])
    expect(history).toMatchObject([{ outcome: 'fail', output: expect.stringMatching(reason) }])
  })
})

describe('a write that has failed', () => {
  const asked = [
    { at: 100, client: 'c3', input: put('failed') },
    { at: 700, client: 'c1', input: { ...get, r: 1 } },
    { at: 800, client: 'c3', input: { ...get, r: 1 } },
    { at: 900, client: 'c3', input: get },
    { at: 1_000, client: 'c1', input: { ...get, r: 1 } },
  ]
  const faults = [withoutN3(600)]

  it('is visible to some readers, and not to others', async () => {
    const { results } = await ask(alone(), asked, faults)
    expect(results).toEqual(['info', null, 'failed', 'failed', null])
  })

  it('is visible to all readers after a quorum read with blocking repair', async () => {
    const { results } = await ask(alone({ readRepair: 'blocking' }), asked, faults)
    expect(results).toEqual(['info', null, 'failed', 'failed', 'failed'])
  })

  it('reaches the other replicas by hints', async () => {
    const { results } = await ask(alone({ handoff: 50 }), asked.slice(0, 2), faults)
    expect(results).toEqual(['info', 'failed'])
  })

  it('reaches the other replicas by anti-entropy', async () => {
    const { results } = await ask(alone({ antiEntropy: 20 }), asked.slice(0, 2), faults)
    expect(results).toEqual(['info', 'failed'])
  })
})

describe('the last write', () => {
  it('is the one whose server has the later clock time', async () => {
    const faults = [at(0).fault('clock-offset', { node: 'n1', by: 1_000 }).until(3_000)]
    const asked = [
      { at: 100, client: 'c1', input: put('first') },
      { at: 600, client: 'c2', input: put('second') },
      { at: 700, client: 'c3', input: get },
    ]
    expect((await ask(quorumStore(), asked, faults)).results).toEqual([null, null, 'first'])
    expect((await ask(quorumStore(), asked)).results).toEqual([null, null, 'second'])
  })

  it('at equal times is the one with the greater value, at every replica', async () => {
    const { results } = await ask(alone(), [
      { at: 100, client: 'c1', input: put('a') },
      { at: 100, client: 'c2', input: put('b') },
      ...['c1', 'c2', 'c3'].map((client) => ({ at: 200, client, input: { ...get, r: 1 } })),
    ])
    expect(results).toEqual([null, null, 'b', 'b', 'b'])
  })
})

it('records move to a server that joins, and away from one that leaves', async () => {
  const keys = Array.from({ length: 20 }, (_, n) => `k${n}`)
  const readAll = (from: number) => keys.map((key, n) => ({ at: from + 10 * n, input: { f: 'get', key } }))
  const operate = (ms: number, command: string, server: string): Fault => ({
    at: ms,
    fault: 'operate',
    node: 'n1',
    command,
    given: { server },
  })
  const { results, trace } = await ask(
    quorumStore({ n: 1, r: 1, w: 1, members: 2, antiEntropy: 50, handoff: 50 }),
    [
      ...keys.map((key, n) => ({ at: 100 + 10 * n, input: { f: 'put', key, value: n } })),
      ...readAll(1_000),
      ...readAll(2_000),
    ],
    [operate(400, 'join', 'n3'), operate(1_400, 'leave', 'n2')],
  )
  expect(results.slice(20)).toEqual([...keys.keys(), ...keys.keys()])
  const movedBy = (server: string) =>
    trace.filter(
      ({ kind, node, payload }) =>
        kind === 'note' && node === server && (payload as { kind: string }).kind === 'moved',
    )
  expect(movedBy('n1').length).toBeGreaterThan(0)
  expect(movedBy('n2').length).toBeGreaterThan(movedBy('n1').length)
})

describe('partial quorums', () => {
  /** Of reads of what was written just before, the share that does not show it. */
  async function staleReads(r: number, w: number): Promise<number> {
    const asked = Array.from({ length: 400 }, (_, n) => [
      { at: 20 + n, input: { f: 'put', key: `k${n}`, value: n } },
      { at: 20 + n, input: { f: 'get', key: `k${n}` } },
    ]).flat()
    const { history } = await ask(alone({ r, w, contact: 'quorum' }), asked)
    const reads = history.filter(({ input }) => input.f === 'get')
    return reads.filter(({ output }) => output === null).length / reads.length
  }

  it.each([
    [1, 1, 2 / 3],
    [2, 1, 1 / 3],
    [1, 2, 1 / 3],
    [2, 2, 0],
  ])(
    'R=%i, W=%i of 3, chosen by chance: as many reads are stale as there are disjoint choices',
    async (r, w, share) => {
      expect(Math.abs((await staleReads(r, w)) - share)).toBeLessThan(share === 0 ? Number.MIN_VALUE : 0.08)
    },
  )
})

it('a store is linearizable if its clocks are right and no request is repeated', async () => {
  const others = ['byzantine', 'kill', 'lying-flush', 'lost-record', 'corrupt-record'] as const
  const rightClocks: Scenario = {
    ...underFaults,
    options: (parameters) => ({
      ...underFaults.options(parameters),
      faultModel: everyFaultBut('clocks', 'duplicate', ...others),
      checks: [linearizable(kv())],
    }),
  }
  const workload = kvWorkload({ keys: 2, operations: 60, mix: { get: 10, put: 2, delete: 0.5, cas: 0 } })
  const usualQuorums = variant(rightClocks, { workload })
  for (let seed = 0; seed < 10; seed++) expect((await run(usualQuorums, { seed })).violations).toEqual([])
})

describe('options of quorumStore', () => {
  it.each([
    [{ r: 4 }, 'r is 4; it must be a whole number from 1 to n, which is 3'],
    [{ n: 5, w: 0 }, 'w must be an integer of at least 1'],
    [{ readRepair: 'always' as never }, 'readRepair must be one of "blocking", "background", "none"'],
    [{ contact: 'some' as never }, 'contact must be one of "all", "quorum"'],
    [{ grace: 0 }, 'grace must be a positive number of milliseconds'],
    [{ handoff: -1 }, 'handoff must be a non-negative, finite number of milliseconds'],
  ])('%o are refused', (options, message) => {
    expect(() => quorumStore(options)).toThrow(message)
  })
})

const putSibling = (value: unknown, context = {}) => ({ f: 'put', key: 'k', value, context })
const valuesOf = (results: readonly unknown[]) =>
  results.filter((result) => result !== null).map((result) => (result as SiblingsRead).values)

describe('concurrent writes', () => {
  it('are kept until a client that has read them writes', async () => {
    const { results } = await ask(siblingsStore(), [
      { at: 100, client: 'c1', input: putSibling('a') },
      { at: 100, client: 'c2', input: putSibling('b') },
      { at: 200, client: 'c3', input: get },
    ])
    const { values, context } = results.at(-1) as SiblingsRead
    expect(values).toEqual(['a', 'b'])
    const merged = await ask(siblingsStore(), [
      { at: 100, client: 'c1', input: putSibling('a') },
      { at: 100, client: 'c2', input: putSibling('b') },
      { at: 200, client: 'c3', input: putSibling('a and b', context) },
      { at: 300, client: 'c1', input: get },
    ])
    expect(valuesOf(merged.results)).toEqual([['a and b']])
  })

  it('stay if a deletion did not know them', async () => {
    const { results } = await ask(siblingsStore(), [
      { at: 100, client: 'c1', input: putSibling('seen') },
      { at: 200, client: 'c1', input: putSibling('not seen') },
      { at: 300, client: 'c2', input: { f: 'delete', key: 'k', context: { 'n1.1': 1 } } },
      { at: 400, client: 'c3', input: get },
    ])
    expect(valuesOf(results)).toEqual([['not seen']])
  })
})

describe('a server that has lost its count of writes', () => {
  /** A record is deleted, purged and made anew. The clock of n3 is behind: it still has the tombstone, which knows of the old count. */
  const story = [
    { at: 100, client: 'c1', input: putSibling('old') },
    { at: 200, client: 'c1', input: { f: 'delete', key: 'k', context: { 'n1.1': 1, n1: 1 } } },
    { at: 1_500, client: 'c1', input: putSibling('new') },
    { at: 1_600, client: 'c1', input: { ...get, r: 3 } },
  ]
  const faults = [at(0).fault('clock-offset', { node: 'n3', by: -10_000 }).until(3_000)]
  const options = { grace: 1_000, handoff: 0, antiEntropy: 0 }

  it('counts under a new name', async () => {
    expect(valuesOf((await ask(siblingsStore(options), story, faults)).results)).toEqual([['new']])
  })

  it('would lose the next write under the old one (basho/riak_kv#679)', async () => {
    class OneNameForGood extends SiblingsStore {
      protected override get actor(): string {
        return this.env.id
      }
    }
    const { results } = await ask(siblingsStore(options, OneNameForGood), story, faults)
    expect(valuesOf(results)).toEqual([[]])
  })
})
