import { describe, expect, it } from 'vitest'
import { at, callers, type Env, nemesis, recovers, Refusal, run, scenario, workloadOf } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { commitInvariants, Records, transactionClient } from 'seedbed/protocols/atomic-commit'
import { raft } from 'seedbed/protocols/raft'
import { twoPhaseCommit } from 'seedbed/protocols/two-phase-commit'
import { getStatedQuorum } from '../../../src/runs/scenario/factory-traits.js'

/** Servers that respond once `needed` of them, themselves included, have confirmed a request. */
const replicas = (needed: number, servers: { quorum?: number; count?: number } = {}, more = {}) =>
  scenario({
    name: 'replicas',
    servers: {
      count: 3,
      process: (env: Env) => ({
        async serve(request: string) {
          if (request === 'confirm') return true
          const calls = env.peers.map((peer) => env.call(peer, 'confirm', { timeout: 50 }))
          const confirmed = (await Promise.allSettled(calls)).filter(({ status }) => status === 'fulfilled')
          if (confirmed.length + 1 < needed) throw new Error('too few')
          return 'done'
        },
      }),
      ...servers,
    },
    clients: callers(['n1', 'n2', 'n3'].slice(0, servers.count), {
      count: 1,
      requests: 2,
      timeout: 100,
      request: () => 'write',
    }),
    duration: 100,
    checks: [recovers({ within: 600 })],
    ...more,
  })

async function judge(subject: Parameters<typeof judgeCampaign>[0]): Promise<string[]> {
  const { reasons } = await judgeCampaign(subject, { seeds: 8, shrink: 0 })
  return reasons.map(({ kind, gap }) => gap?.code ?? kind)
}

const askingN1 = { clients: callers('n1', { count: 1, requests: 2, timeout: 100, request: () => 'write' }) }

describe('identical processes', () => {
  it.each([
    ['need a majority', [], replicas(2)],
    ['need all, and do not say so', ['quorum-not-stated'], replicas(3)],
    ['need all, and say so', [], replicas(3, { quorum: 3 })],
    ['need all, but promise a majority', ['violation'], replicas(3, { quorum: 2 })],
    ['need a majority, and get requests only at n1', [], replicas(2, {}, askingN1)],
    ['promise a majority, and get requests only at n1', [], replicas(2, { quorum: 2 }, askingN1)],
    ['need all, and get requests only at n1', ['quorum-not-stated'], replicas(3, {}, askingN1)],
    ['break their promise, and get requests only at n1', ['violation'], replicas(3, { quorum: 2 }, askingN1)],
    ['never recover', ['violation'], replicas(4)],
    ['are two, and need both', [], replicas(2, { count: 2 })],
  ])('that %s give %j', async (_, reasons, subject) => expect(await judge(subject)).toEqual(reasons))

  it('that need a killed server are undecided in a single run, which prints both lines', async () => {
    const { verdict, undecided } = await run(replicas(3, {}, { faults: [at(50).kill('n2')] }), { seed: 0 })
    expect(verdict).toBe('undecided')
    expect(undecided[0]).toMatch(/fails if n2 stays away.*\n.*add to servers: quorum: 2\n.*quorum: 3$/)
  })

  it('that never recover fail, also if a server is killed', async () => {
    expect((await run(replicas(4, {}, { faults: [at(50).kill('n2')] }), { seed: 0 })).verdict).toBe('fail')
  })

  it('still fail in a stored plan from before this rule', async () => {
    const subject = replicas(3, {}, { faults: [at(50).kill('n2')] })
    const { plan } = await run(subject, { seed: 0 })
    const stored = await run(subject, { seed: 0, plan: { ...plan, legacy: ['majority-by-default'] } })
    expect(stored.violations[0].check).toBe('recovers')
  })
})

it('a ready protocol states its quorum, and a wrapped one is not blamed without it', async () => {
  expect(getStatedQuorum({ count: 5, process: raft() })).toBe(3)
  const transfer = () => ['n2', 'n3'].map((participant) => ({ participant, work: { add: { a: 0 } } }))
  const wrapped = scenario({
    name: 'wrapped',
    servers: {
      count: 3,
      process: (env: Env) =>
        (twoPhaseCommit({ resource: () => new Records({ a: 0 }) }) as (env: Env) => object)(env),
    },
    clients: { count: 1, process: transactionClient(), workload: workloadOf(transfer) },
    faults: nemesis(),
    duration: 300,
    checks: commitInvariants,
  })
  expect(await judge(wrapped)).toEqual(['quorum-not-stated'])
})

it('a failed recovery shows the last refusal, also if the last request is still pending', async () => {
  const refusing = scenario({
    name: 'refusing',
    servers: {
      count: 1,
      process: () => ({
        serve() {
          throw new Refusal('still recovering')
        },
      }),
    },
    clients: callers(['n1'], { count: 1, requests: 1, request: () => 'write' }),
    duration: 100,
    checks: [recovers({ within: 600 })],
  })
  expect((await run(refusing, { seed: 0 })).violations[0].message).toMatch(
    /the last time for "write" at \d+(\.\d{1,3})? ms, .*; an earlier request ended with ".*still recovering/,
  )
})
