import { describe, expect, it } from 'vitest'
import { at, run, scenario, type Fault, type ProcessFactory, type TraceEvent } from 'seedbed'
import { constant } from 'seedbed/network'
import {
  chainClient,
  chainReplication,
  type Chain,
  type ChainReplicationOptions,
} from 'seedbed/protocols/chain-replication'
import { logClient } from 'seedbed/protocols/replicated-log'
import { kv } from 'seedbed/protocols/state-machines'

interface Asked {
  /** Default: the first one. */
  readonly client?: string
  readonly at: number
  readonly input: unknown
}

interface Setting {
  readonly chain?: number
  readonly reads?: ChainReplicationOptions['reads']
  readonly lease?: number
  readonly client?: ProcessFactory
  readonly faults?: readonly Fault[]
}

const DELAY = 2
const put = { f: 'put', key: 'k', value: 1 }
const get = { f: 'get', key: 'k' }
const first = { at: 100, input: put }
const patience = { retry: [100, 100], timeout: 400 } as const

/** Clients of a chain, and the chains that the master has named. */
async function ask(asked: readonly Asked[], setting: Setting = {}) {
  const {
    chain = 3,
    reads = 'tail',
    client = chainClient({ reads, ...patience }),
    lease,
    faults = [],
  } = setting
  const options = { stateMachine: kv, reads, ...(lease && { lease }) }
  const chains: string[] = []
  const one = scenario({
    name: 'a-chain',
    servers: { count: 1 + chain, process: chainReplication(options) },
    clients: {
      count: 2,
      process: client,
      workload: {
        draw: (site) => asked.filter((one) => (one.client ?? 'c1') === site.client),
        probe: () => get,
      },
    },
    network: { latency: constant(DELAY) },
    faults,
    duration: 2_000,
    checks: [
      {
        name: 'chains',
        monitor: () => ({
          kinds: ['view'],
          noted: (_node, _kind, { view: { servers, tail } }: { readonly view: Chain }) =>
            void chains.push(servers.map((id) => (id === tail ? `${id}.` : id)).join(' ')),
        }),
      },
    ],
    defaultChecks: false,
  })
  const { history, trace, violations } = await run(one, { seed: 1, trace: true })
  expect(violations).toEqual([])
  const results = history.map(({ outcome, output }) => (outcome === 'ok' ? output : outcome))
  return { history, results, trace: [...trace!], chains }
}

const sent = (trace: readonly TraceEvent[], from: number, types: readonly string[]): TraceEvent[] =>
  trace.filter(
    ({ kind, at: ms, payload }) =>
      kind === 'send' && ms >= from && types.includes((payload as { type: string }).type),
  )

describe('a chain of n servers', () => {
  it.each([2, 3, 5])(
    'n = %i: a write takes n + 1 messages, one after the other, and n − 1 to confirm it',
    async (n) => {
      const { history, trace } = await ask([first, { at: 301, input: put }], { chain: n })
      expect(history[1].completed! - history[1].invoked).toBe((n + 1) * DELAY)
      expect(sent(trace, 301, ['clientRequest', 'update', 'clientReply'])).toHaveLength(n + 1)
      const news = sent(trace, 301, ['acknowledgement']).filter(({ at: ms }) => ms < 301 + 2 * n * DELAY)
      // Those that are sent with pings say nothing new.
      const indexes = news.map(({ node, payload }) => `${node} ${(payload as { index: number }).index}`)
      expect(new Set(indexes.filter((one) => one.endsWith(' 3'))).size).toBe(n - 1)
    },
  )

  it('is read at its tail, in two messages', async () => {
    const { history, results, trace } = await ask([first, { at: 200, input: get }, { at: 301, input: get }])
    expect(results).toEqual([null, 1, 1])
    expect(history[2].completed! - history[2].invoked).toBe(2 * DELAY)
    expect(sent(trace, 301, ['clientReply']).map(({ node }) => node)).toEqual(['n4'])
  })

  it('serves the client of any replicated log', async () => {
    const asked = [
      first,
      { at: 200, input: get },
      { at: 300, input: { ...put, value: 2 } },
      { at: 400, input: get },
    ]
    const { results } = await ask(asked, { client: logClient(patience) })
    expect(results).toEqual([null, 1, null, 2])
  })
})

describe('with reads anywhere', () => {
  const reads = 'anywhere'
  const gets = Array.from({ length: 20 }, (_, i) => ({ at: 300 + 20 * i, input: get }))

  it('every server answers them', async () => {
    const { history, results, trace } = await ask([first, ...gets], { reads })
    expect(results.slice(1)).toEqual(gets.map(() => 1))
    expect(history.slice(1).every(({ invoked, completed }) => completed! - invoked === 2 * DELAY)).toBe(true)
    const servers = sent(trace, 300, ['clientReply']).map(({ node }) => node)
    expect([...new Set(servers)].sort()).toEqual(['n2', 'n3', 'n4'])
  })

  it('a server that has a dirty version asks the tail, and shows the one before it', async () => {
    // The others hear of the write late.
    const slow = { from: ['n2'], to: ['n3'] }
    const faults = [at(300).latency(constant(100), slow).until(450)]
    const writing = { client: 'c2', at: 310, input: { ...put, value: 2 } }
    const reading = gets.slice(2, 6)
    const { history, trace } = await ask([first, writing, ...reading], { reads, faults })
    const shown = history.filter(({ input }) => input.f === get.f)
    expect(shown.map(({ output }) => output)).toEqual([1, 1, 1, 1])
    const delays = shown.map(({ invoked, completed }) => (completed! - invoked) / DELAY)
    expect(new Set(delays)).toEqual(new Set([2, 4]))
    expect(sent(trace, 300, ['versionQuery'])).toHaveLength(delays.filter((delay) => delay === 4).length)
  })
})

describe('the chain goes on', () => {
  const later = [first, { at: 700, input: get }, { at: 800, input: put }]

  it.each([
    ['head', 'n2', 'n3 n4.'],
    ['middle', 'n3', 'n2 n4.'],
    ['tail', 'n4', 'n2 n3.'],
  ])('without its %s', async (_place, node, chain) => {
    const { results, chains } = await ask(later, { faults: [at(300).crash(node).lasting(1_600)] })
    expect(results).toEqual([null, 1, null])
    expect(chains[0]).toBe(chain)
  })

  it('with a server that returns: behind the tail at first, then as the tail', async () => {
    const { results, chains } = await ask(later, { faults: [at(300).crash('n2').lasting(300)] })
    expect(results).toEqual([null, 1, null])
    expect(chains).toEqual(['n3 n4.', 'n3 n4. n2', 'n3 n4 n2.'])
  })

  it('with one server that is left, and has all', async () => {
    const faults = [at(300).crash('n3').lasting(1_600), at(300).crash('n4').lasting(1_600)]
    expect((await ask(later, { faults })).results).toEqual([null, 1, null])
  })
})

describe('a tail that is replaced behind a partition, and has a slow clock', () => {
  const faults: Fault[] = [
    { at: 150, until: 1_500, fault: 'clock-drift', node: 'n4', rate: 0.5 },
    at(300).partition(['n4'], ['n1', 'n2', 'n3']).until(1_500),
  ]
  const asked = [
    first,
    { at: 200, input: get },
    { client: 'c2', at: 560, input: { ...put, value: 2 } },
    { at: 600, input: get },
  ]

  it('reads nothing any more', async () => {
    expect((await ask(asked, { faults })).results).toEqual([null, 1, null, 2])
  })

  it('shows old values where the lease is too long for such clocks', async () => {
    expect((await ask(asked, { faults, lease: 190 })).results).toEqual([null, 1, null, 1])
  })
})

describe('what is not claimed', () => {
  it('that a write without an answer has not happened', async () => {
    // The tail dies before it hears of the write; so does the client's hope. The new tail has it.
    const faults = [
      at(299).crash('n4').lasting(1_600),
      at(303).partition(['c1'], ['n1', 'n2', 'n3']).until(900),
    ]
    const { results } = await ask(
      [
        { at: 100, input: get },
        { at: 200, input: { f: 'delete', key: 'other' } },
        { at: 300, input: put },
        { at: 1_000, input: get },
      ],
      { faults },
    )
    expect(results.slice(2)).toEqual(['info', 1])
  })

  it('that writes go on while one server is cut off from its predecessor alone', async () => {
    const faults = [at(300).partition(['n2'], ['n3']).until(1_000)]
    const asked = [first, { at: 400, input: put }, { at: 900, input: get }, { at: 1_100, input: put }]
    expect((await ask(asked, { faults })).results).toEqual([null, 'info', 1, null])
  })

  it('that anybody may read while the master is down; writes go on', async () => {
    const asked = [first, { at: 600, input: put }, { at: 700, input: get }]
    expect((await ask(asked, { faults: [at(300).crash('n1').lasting(1_600)] })).results).toEqual([
      null,
      null,
      'info',
    ])
  })
})

describe('options of chainReplication', () => {
  it.each([
    [{ lease: 300 }, /ping is 25 ms, lease 300 ms and silence 200 ms; each must be above the one before/],
    [{ reads: 'head' as never }, /reads must be one of "tail", "anywhere"/],
    [{ logLength: 0 }, /logLength/],
  ])('%o are refused', (options, message) => {
    expect(() => chainReplication({ stateMachine: kv, ...options })).toThrow(message)
  })
})
