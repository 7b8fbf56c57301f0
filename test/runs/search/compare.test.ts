// @module-tag long
import { beforeAll, describe, expect, it } from 'vitest'
import { at } from 'seedbed'
import { comparisonReport, measuresOf, givenUp } from 'seedbed/report'
import { compare, type Comparison } from 'seedbed/search'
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
    expect(raft).toBe('gives up answers: none come where clients reach only a minority of the servers')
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
