import { beforeEach, describe, expect, it } from 'vitest'
import { at, callers, type Check, ensure, type Env, scenario, story } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { reachesAll } from 'seedbed/check'
import { ADDED_REQUESTS_HINT } from '../../../src/runs/run/recovery-load.js'
import { createViolationMatcher } from '../../../src/runs/search/shrink/same-violation.js'
import { limitFurtherSeeds } from '../../further-seeds.js'

beforeEach(limitFurtherSeeds)

/** Sends each request to its peers, which then share its object. It rejects `lock`. */
class Replica {
  readonly seen = new Set<string>()
  first: { id: string } | undefined
  constructor(private readonly env: Env) {}
  async serve(request: { f: string; id: string }) {
    if (request.f === 'lock') throw new Error('locked')
    this.receive({ request, first: this.first ?? request })
    for (const peer of this.env.peers) this.env.send(peer, { request, first: this.first })
    await this.env.sleep(30)
    return 'ok'
  }
  receive({ request, first }: any) {
    this.seen.add(request.id)
    this.first = first
  }
}

const replicas = (checks: Check[], kindOf = (_: number): string => 'add', requests = 1) =>
  scenario({
    name: 'replicas',
    servers: { count: 5, quorum: 5, process: Replica },
    clients: callers('n1', { count: 1, requests, request: ({ n }) => ({ f: kindOf(n), id: `w${n}` }) }),
    duration: 500,
    checks,
  })

async function judge(tested: Parameters<typeof judgeCampaign>[0], seeds = 2) {
  const { verdict, reasons, warnings } = await judgeCampaign(tested, { seeds, shrink: 0 })
  return [verdict, ...reasons.flatMap(({ gap }) => gap?.code ?? []), ...warnings]
}

it('an agreement check is not called infallible merely because all nodes share one object', async () => {
  const listIds = (all: object) => Object.values(all).flatMap(({ first }) => first?.id ?? [])
  expect(await judge(replicas([ensure('c', (all) => new Set(listIds(all)).size <= 1)]))).toEqual(['pass'])
  const withItself = ensure('c', ({ n2 }) => n2.first?.id === listIds([n2])[0])
  const { result } = await judgeCampaign(replicas([withItself]), { seeds: 3 })
  expect(result.notExamined).toEqual([expect.stringContaining('the check c, because it has passed with')])
})

it('reachesAll passes without a warning, but not with a function that is always true', async () => {
  expect(await judge(replicas([reachesAll(({ seen }, { id }) => seen.has(id))]))).toEqual(['pass'])
  expect((await judge(replicas([reachesAll(() => true)])))[0]).toBe('undecided')
})

it('rejected requests are a gap in a workload, but not in a scripted test', async () => {
  const rejecting = story(replicas([]), async (sim) => {
    await sim.ask('c1', { f: 'add', id: 'a' })
    for (let i = 0; i < 9; i++) {
      const lock = sim.request('c1', { f: 'lock', id: 'a' })
      await sim.until(() => lock.outcome)
      expect(lock.outcome).not.toBe('ok')
    }
  })
  expect(await judge(rejecting, 20)).toEqual(['pass'])
  const drawn = replicas([], (n) => (n === 1 || n > 30 ? 'add' : 'lock'), 30)
  expect(await judge(drawn, 20)).toEqual(['undecided', 'operation-never-succeeds'])
})

it('violation matching ignores the hint about extra recovery requests', () => {
  const errorOf = (message: string) => ({ check: 'no-uncaught-errors', message })
  const matches = createViolationMatcher(
    errorOf(
      'pool empty\nThis occurs only with the requests that seedbed adds after the faults. To switch them off, add recovers({ within, load: false }) to the checks',
    ),
  )
  expect(matches(errorOf(`pool empty again${ADDED_REQUESTS_HINT}`))).toBe(true)
  expect(matches(errorOf(`disk full${ADDED_REQUESTS_HINT}`))).toBe(false)
})

describe('a fault with a type', () => {
  const gapsOf = async (message: object, fault: object, isCall = false) => {
    const process = (env: Env) => ({
      start: () => env.setTimer('send', 10),
      timeout: () =>
        isCall ? void env.call('n2', message, { timeout: 30 }).catch(() => {}) : env.send('n2', message),
      receive() {},
      serve: () => 'ok',
    })
    const faults = [{ at: 0, ...fault } as never, at(50).crash('n1').until(60)]
    const votes = scenario({
      name: 'votes',
      servers: { count: 2, process },
      duration: 100,
      faults,
      checks: [],
    })
    return (await judgeCampaign(votes, { seeds: 2 })).reasons.map(({ message }) => message)
  }
  const loss = { fault: 'loss', rate: 1, type: 'vote' }
  const rule = { fault: 'rule', rule: { type: 'vote', action: 'drop' } }

  it.each([
    [{ action: 'vote' }, loss, false, 'types such as "action"'],
    [{ payload: { type: 'vote' } }, { ...loss, fault: 'reorder', by: 5 }, false, 'types such as "payload"'],
    [{ type: 'vote' }, loss, true, '"call vote"'],
    [{ kind: 'vote' }, rule, false, 'these top-level fields: type\n'],
    [{ type: 'vote' }, { ...loss, from: ['n2'] }, false, 'No message with a type was sent on its links'],
  ])('is a gap if it never matches: %j, %j', async (message, fault, isCall, text) => {
    const gaps = await gapsOf(message, fault, isCall)
    expect(gaps).toEqual([
      expect.stringMatching(/with type "vote" matched no .*'fault-matches-nothing:vote'/s),
    ])
    expect(gaps[0]).toContain(text)
  })

  it.each([
    [{ kind: 'vote' }, loss],
    [{ type: 'vote' }, { ...loss, rate: 0.000_001 }],
    [{ type: 'vote' }, rule],
  ])('is none if a message has that type: %j, %j', async (message, fault) => {
    expect(await gapsOf(message, fault)).toEqual([])
  })
})
