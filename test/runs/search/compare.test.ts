import { beforeAll, describe, expect, it } from 'vitest'
import { at, callers, constant, type Env, type Fault, run, scenario, workloadOf } from 'seedbed'
import { kv, raft, raftClient } from 'seedbed/protocols/raft'
import { comparisonReport, measuresOf, givenUp } from 'seedbed/report'
import { compare, type Comparison } from 'seedbed/search'
import type { TraceEvent } from 'seedbed/trace'
import { formatComparison } from '../../../src/tools/cli/compare/compare-sides.js'
import { ServerReachability } from '../../../src/runs/search/compare/measure-run.js'
import { checkConsistencyLevels } from '../../../src/runs/search/compare/levels.js'
import { consumerGroupsSlowMessage } from '../../../protocols/partitioned-log/scenarios/consumer-groups.js'
import { workQueueStalled } from '../../../protocols/work-queue/scenarios.js'
import { replicatedKv } from '../../../protocols/replicated-log/scenarios.js'

describe('compare() of Raft and asynchronous replication', () => {
  let found: Comparison
  beforeAll(async () => {
    found = await compare(replicatedKv, { by: 'store', values: ['raft', 'asynchronous'], seeds: 6 })
  })

  it('shows that Raft is linearizable, and unavailable to clients that reach only a minority', () => {
    const [{ answered, levels, stale, cost }] = found.sides
    expect(answered.minority!.wanted).toBeGreaterThan(100)
    expect(answered.minority!.answered).toBe(0)
    expect(answered.majority!.answered).toBeGreaterThan(0.98 * answered.majority!.wanted)
    expect(levels.linearizable).toEqual({ kept: 6, judged: 6 })
    expect(stale).toEqual([])
    // Two ways to a majority and back, 5 ms each.
    expect(cost!.wait).toBe(20)
  })

  it('shows that asynchronous replication serves clients of a minority, but with stale reads', () => {
    const [, { answered, levels, stale, cost }] = found.sides
    expect(answered.minority!.answered).toBeGreaterThan(0)
    expect(levels.linearizable!.kept).toBeLessThan(6)
    expect(stale.length).toBeGreaterThan(0)
    expect(cost!.wait).toBe(10)
  })

  it('describes the trade-off of each in words', () => {
    const [raft, asynchronous] = givenUp(found)
    expect(raft).toBe(
      'gives up answers: none succeed within 500 ms where clients reach only a minority of the servers',
    )
    expect(asynchronous).toMatch(/consistency: \d+ % of all reads are stale, by up to/)
    expect(measuresOf(found).find(({ name }) => name === 'consistency')!.cells[0]).toBe('linearizable')
  })

  it('can be rendered as an HTML report with two charts', () => {
    const page = comparisonReport(found)
    expect(page.match(/<svg/g)).toHaveLength(2)
    expect(page).toContain('read what was out of date')
  })

  it('returns the same result when repeated', async () => {
    const again = await compare(replicatedKv, { by: 'store', values: ['raft', 'asynchronous'], seeds: 6 })
    expect(again).toEqual(found)
  })
})

describe('compare() when one configuration violates a check', () => {
  let found: Comparison
  beforeAll(async () => {
    found = await compare(workQueueStalled, { by: 'idempotent', seeds: 3, parameters: { tolerated: false } })
  })

  it('names the check and the number of failing runs', () => {
    expect(found.sides.map(({ violated }) => violated)).toEqual([{ 'effects-recorded-once': 3 }, {}])
    const [twice, once] = givenUp(found)
    expect(twice).toContain('effects-recorded-once: violated in 3 of 3 runs')
    expect(once).not.toContain('violated')
  })

  it('does not count requests planned after the violation as unanswered', () => {
    const [{ answered, shown }] = found.sides
    expect(answered.all!.wanted).toBeGreaterThan(0)
    expect(answered.all!.wanted).toBeLessThan(found.sides[1].answered.all!.wanted / 2)
    expect(Math.max(...shown.wanted.map(({ at: ms }) => ms))).toBeLessThan(shown.duration / 2)
  })
})

it('compare() reports no cost for a configuration that violates a check even without faults', async () => {
  const { sides } = await compare(consumerGroupsSlowMessage, {
    by: 'heartbeats',
    seeds: 1,
    parameters: { tolerated: false },
  })
  expect(sides[0].cost).toBeUndefined()
  expect(sides[1].cost!.messages).toBeGreaterThan(0)
})

describe('compare() beside a count of the trace', () => {
  const DURATION = 4000
  const WITHIN = 100
  /** n1 answers writes, and copies them to its peers. n2 answers the reads of c2. */
  const replica = (env: Env) => ({
    value: null as unknown,
    start: () => env.setTimer('beat', 70),
    timeout() {
      for (const to of [env.id, ...env.peers]) env.send(to, { beat: true })
      this.start()
    },
    receive({ beat, value }: { beat?: true; value?: unknown }) {
      if (!beat) this.value = value
    },
    serve({ f, key, value }: { f: string; key: string; value?: unknown }) {
      if (f === 'get') return key === 'k' ? this.value : null
      this.value = value
      for (const peer of env.peers) env.send(peer, { value })
      return null
    },
  })
  const client = (env: Env & Record<'ok' | 'info', (output?: unknown) => void>) => ({
    invoke: (input: object) =>
      env.call(env.id === 'c1' ? 'n1' : 'n2', input, { timeout: 150 }).then(
        (output) => env.ok(output),
        () => env.info(),
      ),
  })
  const operations = Array.from({ length: 160 }, (_, i) => ({
    id: i + 1,
    client: i % 2 === 0 ? 'c1' : 'c2',
    at: 3 + 25 * i,
    input: i % 2 === 0 ? { f: 'put', key: 'k', value: i } : { f: 'get', key: 'k' },
  }))
  const faultsOf: Record<string, Fault[]> = {
    partition: [at(1000).partition(['n1', 'n3', 'c1'], ['n2', 'c2']).until(2000)],
    crash: [at(3000).crash('n2').until(DURATION)],
  }
  const store = scenario({
    name: 'store',
    parameters: { fault: 'partition' },
    build: ({ fault }) => ({
      servers: { count: 3, quorum: 3, process: replica },
      clients: {
        count: 2,
        process: client as never,
        workload: {
          draw: ({ client: id }) => operations.filter((one) => one.client === id),
          probe: () => ({ f: 'get', key: 'unused' }),
          keepsTimes: true,
        },
      },
      network: { latency: constant(5) },
      faults: faultsOf[fault],
      duration: DURATION,
      checks: [],
    }),
  })

  /** Returns the operations that begin before the recovery phase. */
  function readOperations(events: readonly TraceEvent[]) {
    return events
      .filter(({ kind, at: ms }) => kind === 'invoke' && ms < DURATION)
      .map(({ id, node, at: begun, payload }) => {
        const end = events.find((one) => one.id > id && one.kind === 'complete' && one.node === node)!
        const { outcome, output } = end.payload as { outcome: string; output: number | null }
        return {
          node,
          begun,
          ended: end.at,
          isOk: outcome === 'ok',
          output,
          ...(payload as { f: string; value: number }),
        }
      })
  }

  it.each(['partition', 'crash'])('has the same figures with a %s', async (fault) => {
    const found = await compare(store, { by: 'fault', values: [fault, fault], seeds: 1, within: WITHIN })
    const eventsOf = async (plan: object) => [
      ...(await run(store, { seed: 0, parameters: { fault }, trace: true, ...plan })).trace!,
    ]
    const done = readOperations(await eventsOf({ strategy: 'swarm' }))
    const answered: Record<string, { wanted: number; answered: number }> = {}
    for (const id of ['c1', 'c2'])
      for (const [i, { at: ms }] of operations.filter((one) => one.client === id).entries()) {
        const own = done.filter(({ node }) => node === id).at(i)
        const isCut = (time: number) => fault === 'partition' && time > 1000 && time < 2000
        if (isCut(ms) !== isCut(ms + WITHIN)) continue
        const counts = (answered[isCut(ms) ? (id === 'c1' ? 'majority' : 'minority') : 'all'] ??= {
          wanted: 0,
          answered: 0,
        })
        counts.wanted++
        if (own?.isOk && own.ended <= ms + WITHIN) counts.answered++
      }
    const reads = done.filter(({ f, isOk }) => f === 'get' && isOk)
    const stale = reads.flatMap(({ begun, output }) => {
      const next = done.find(({ f, value }) => f === 'put' && value > (output ?? -1))
      return next !== undefined && next.ended < begun ? begun - next.ended : []
    })
    const sent = async (planned: readonly object[]) =>
      (await eventsOf({ plan: { faults: [], operations: planned } })).filter(
        (one) => one.kind === 'send' && one.node !== one.peer && one.at < DURATION,
      ).length
    const messages = ((await sent(operations)) - (await sent([]))) / operations.length

    const isCut = fault === 'partition'
    expect([messages, Math.max(0, ...stale) > 900]).toEqual([3, isCut])
    expect(found.sides[0]).toMatchObject({
      runs: 1,
      passed: 1,
      reads: reads.length,
      cost: { messages, wait: 10 },
    })
    expect(found.sides[0].answered).toEqual(answered)
    expect(found.sides[0].stale).toEqual(stale.sort((a, b) => a - b))
    const share = (part: number, whole: number) => `${Math.round((100 * part) / whole)} %`
    const cells = Object.fromEntries(measuresOf(found).map(({ name, cells: [cell] }) => [name, cell]))
    expect(cells).toEqual({
      'answered, no partition': share(answered.all.answered, answered.all.wanted),
      ...(isCut && { 'answered, majority reached': '100 %', 'answered, minority reached': '100 %' }),
      consistency: isCut ? 'causal' : 'linearizable',
      'stale reads': isCut ? share(stale.length, reads.length) : 'none',
      'messages per operation': '3.0',
      'time to answer': '10 ms',
    })
    for (const text of [formatComparison(found).join('\n'), comparisonReport(found)]) {
      expect(text).toContain("With the scenario's faults, before recovery: successes within 100 ms")
      expect(text).toContain('Without faults, before recovery, seed 0')
    }
  })

  it('counts four messages for a write to three Raft servers, whatever the recovery phase does', async () => {
    const workload = workloadOf(({ n }) => ({ f: 'put', key: 'k', value: n }), { keepsTimes: true })
    const writes = scenario({
      name: 'writes',
      parameters: { quorum: 2 },
      build: ({ quorum }) => ({
        servers: { count: 3, quorum, process: raft({ stateMachine: kv }) },
        clients: { count: 1, process: raftClient(), workload },
        duration: 10_000,
        checks: [],
      }),
    })
    const { sides } = await compare(writes, { by: 'quorum', values: [2, 3], seeds: 1 })
    expect(sides.map(({ cost }) => cost!.messages)).toEqual([4, 4])
  })

  it('reports no share of stale reads if it cannot recognise them', async () => {
    const request = ({ n }: { n: number }) => ({ f: n % 2 === 0 ? 'get' : 'append', key: 'k', value: 'a' })
    const appends = scenario({
      name: 'appends',
      parameters: { count: 1 },
      build: ({ count }) => ({
        servers: { count, process: () => ({ serve: () => null }) },
        clients: callers('n1', { request }),
        duration: 500,
        checks: [],
      }),
    })
    const rows = measuresOf(await compare(appends, { by: 'count', values: [1, 2], seeds: 1 }))
    expect(rows.map(({ name }) => name)).not.toContain('stale reads')
    expect(rows).toContainEqual({ name: 'consistency', cells: ['not linearizable', 'not linearizable'] })
  })
})

it.each([
  [
    'the healed half of a flapping partition',
    {
      groups: [
        ['n1', 'c1'],
        ['n2', 'n3'],
      ],
      flap: 100,
    },
    'all',
  ],
  ['a partition that leaves it one server', { groups: [['c1'], ['n2', 'n3']] }, 'minority'],
  [
    'a partition with a bridge',
    {
      groups: [
        ['n1', 'n2'],
        ['n2', 'n3'],
      ],
    },
    'majority',
  ],
])('ServerReachability classifies a client in %s', (_, fields, reach) => {
  const faults = [{ ...at(0).fault('partition', fields), until: 1000 } as Fault]
  expect(new ServerReachability(faults, ['n1', 'n2', 'n3'], 1000).during('c1', 120, 180)).toBe(reach)
})

describe('ServerReachability around a partition', () => {
  const servers = ['n1', 'n2', 'n3']
  const cut = at(100).partition(['n1', 'c1'], ['n2', 'n3', 'c2']).until(200)
  const reaches = new ServerReachability([cut], servers, 1_000)

  it.each([
    ['c1', 0, 50, 'all'],
    ['c1', 120, 180, 'minority'],
    ['c2', 120, 180, 'majority'],
    // In no group: it reaches everybody, and the servers not each other.
    ['c3', 120, 180, 'majority'],
    ['c1', 50, 120, undefined],
    ['c1', 200, 300, 'all'],
  ])('classifies the servers that %s reaches from %i to %i ms as %s', (client, from, to, reach) => {
    expect(reaches.during(client, from, to)).toBe(reach)
  })
})

it('checkConsistencyLevels returns no verdicts for operations that are not key-value operations', () => {
  const history = [
    { id: 0, process: 'c1', input: { f: 'lock' }, invoked: 0, outcome: 'ok' as const, completed: 1 },
  ]
  expect(checkConsistencyLevels(history)).toEqual({})
})
