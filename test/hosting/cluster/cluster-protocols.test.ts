import { describe, expect, it } from 'vitest'
import { callers, ensure, nemesis, run, scenario, story, typed } from 'seedbed'
import { cluster, type ClusterMember, memberClient } from 'seedbed/node'
import { paxosInvariants } from 'seedbed/protocols/paxos'
import { electionSafety, leaderCompleteness } from 'seedbed/protocols/raft'
import { decisiveLines } from 'seedbed/report'
import { campaign, recordFailure, shrink } from 'seedbed/search'
import { ran } from './members.js'

/** Elects a leader for each term. It must keep its term, because it votes by entering one. */
class Elector {
  role = 'follower'
  term: number
  constructor(
    private readonly member: ClusterMember,
    private readonly flush: boolean,
  ) {
    this.term = member.store.get('term') ?? 0
    member.onCall(({ term }) => term > this.term && this.enter(term))
    setInterval(() => void this.stand(), 200 + Math.random() * 200)
  }
  enter(term: number) {
    this.role = 'follower'
    this.member.store.set('term', (this.term = term), { flush: this.flush })
    return true
  }
  async stand() {
    const term = this.term + 1
    this.enter(term)
    const ask = (peer: string) => this.member.call(peer, { type: 'vote', term }).catch(() => false)
    const votes = await Promise.all(this.member.peers.map(ask))
    if (this.term === term && votes.includes(true)) this.role = 'leader'
  }
}

describe('protocol testing of a cluster', () => {
  const election = (flush: boolean) =>
    scenario({
      name: 'election',
      servers: cluster((member) => new Elector(member, flush), {
        view: ({ role, term }) => ({ role, term }),
      }),
      faults: nemesis(),
      duration: 2000,
      checks: [electionSafety],
    })

  it('finds a vote that was not flushed, shrinks the failure and shows its messages', async () => {
    const { failures, strategies } = await campaign(election(false), { seeds: 200, bail: true })
    expect(Object.keys(strategies)).not.toContain('incidents')
    const { failure } = (await shrink(
      await recordFailure(election(false), { seed: failures[0].seed }),
      election(false),
    ))!
    const small = await run(election(false), { seed: failure.seed, plan: failure.plan, trace: true })
    expect(small.violations[0].message).toMatch(/were both elected leader/)
    const text = decisiveLines(small).join('\n')
    expect(text).toMatch(/vote \{term: \d+\}/)
    expect(text).toContain('role follower → leader')
    expect(text).not.toMatch(/seedbed\/|member\//)
  }, 120_000)

  it('passes an election that flushes its votes', async () => {
    expect(await campaign(election(true), { seeds: 60 })).toMatchObject({ passed: 60 })
  }, 120_000)

  it('lets a scripted test restart a member and inspect its state', async () => {
    const told = story(election(true), async (sim) => {
      const leader = await sim.until(() => sim.servers.find(({ process }) => process?.view.role === 'leader'))
      const { term } = leader.process!.view
      sim.restart(leader)
      await sim.until(() => leader.process?.view.role === 'follower')
      expect(leader.process!.view.term).toBe(term)
    })
    expect(await run(told, { seed: 0 })).toMatchObject({ verdict: 'pass' })
  })

  it('accepts Paxos members that propose values without client requests', async () => {
    const servers = cluster(() => {
      const state = { promised: null as unknown, accepted: null as unknown, chosen: null as unknown }
      setTimeout(() => (state.promised = 1), 10)
      setTimeout(() => (state.accepted = { ballot: 1, value: 'a' }), 20)
      setTimeout(() => {}, 30)
      setTimeout(() => (state.chosen = 'a'), 40)
      return state
    })
    expect((await ran(servers, { checks: paxosInvariants })).violations).toEqual([])
  })

  it('checks the member instance itself if no view function is given', async () => {
    const servers = cluster(({ id }) => {
      const acceptor = { promised: null, accepted: null, chosen: null as string | null }
      setTimeout(() => (acceptor.chosen = id), 10)
      return acceptor
    })
    expect((await ran(servers, { checks: paxosInvariants })).violations[0].check).toBe('agreement')
    const checks = [ensure('nothing-chosen', ({ n2 }) => n2.view.chosen === null)]
    expect(decisiveLines(await ran(servers, { checks })).join('\n')).toContain('chosen null → n2')
  })
})

it('cluster() infers the instance type for view functions, checks and scripted tests', async () => {
  class Counter {
    count = 0
    add({ by }: { by: number }) {
      return (this.count += by)
    }
    name() {
      return 'counter'
    }
  }
  const beside = cluster(() => ({ isOn: true }), { names: ['lamp'] })
  const servers = cluster(async () => new Counter(), {
    count: 1,
    view: ({ count }) => ({ twice: 2 * count }),
    beside,
  })
  const { ensure } = typed(servers)
  // @ts-expect-error -- the view has no such field
  ensure('wrong', ({ n1 }) => n1.view.count === 0)
  // @ts-expect-error -- nor has the instance
  cluster(() => new Counter(), { view: ({ total }) => ({ total }) })
  const counting = scenario({
    name: 'counting',
    servers,
    clients: callers(memberClient(), { request: () => ({ f: 'add', by: 1 }) }),
    duration: 100,
    checks: [ensure('twice', ({ n1, lamp }) => lamp.view.isOn && n1.view.twice === 2 * n1.exports.count)],
  })
  const told = story(counting, async (sim) => {
    const count: number = await sim.ask('c1', { f: 'add', by: 2 })
    const name: string = await sim.ask('c1', { f: 'name' })
    // @ts-expect-error -- `add` takes a number
    await sim.ask('c1', { f: 'add', by: null })
    expect([count, name, sim.node('n1').process?.view.twice]).toEqual([2, 'counter', 4])
  })
  expect(await run(told, { seed: 0 })).toMatchObject({ verdict: 'pass' })
})

describe('a leader that sets a higher term before it changes its role', () => {
  interface Variant {
    readonly staysLeader?: boolean
    readonly answers?: boolean
    readonly sendsMeanwhile?: boolean
    readonly faults?: object[]
  }
  /** n1 leads term 1. At 100 ms, n2 leads term 2, commits an entry, and tells n1. */
  const depose = async ({ staysLeader, answers = true, sendsMeanwhile, faults = [] }: Variant) => {
    const servers = cluster(async ({ id, send, onMessage, persist, store }) => {
      const db = await persist({ save: async (term: number) => store.set('term', term) }, [])
      const role = id === 'n1' ? 'leader' : 'follower'
      const state = { role, term: 1, log: [] as object[], commitIndex: 0, lastApplied: 0 }
      const lead = (term: number) => {
        Object.assign(state, { role: 'leader', term, log: [{ term: 2, command: 'x' }], commitIndex: 1 })
        send('n1', { term })
      }
      if (id === 'n2') setTimeout(lead, 100, 2)
      if (id === 'n3') setTimeout(lead, 300, 3)
      onMessage(async ({ term }, from) => {
        if (!(term > state.term)) return
        state.term = term
        if (sendsMeanwhile) send('n3', {})
        await db.save(term)
        if (!staysLeader) state.role = 'follower'
        if (answers) send(from, {})
      })
      return state
    })
    const checks = [electionSafety, leaderCompleteness]
    const tested = scenario({ name: 'deposed', servers, faults: faults as never, duration: 400, checks })
    return (await run(tested, { seed: 0 })).violations.map(({ message }) => message)
  }
  const kept = (term: number) =>
    new RegExp(`were both leader in term ${term}: n1 became leader in term 1, and kept that role`)

  it('passes if it sends nothing in between', async () => {
    expect(await depose({})).toEqual([])
  })

  it('passes if the run ends while it waits for its storage', async () => {
    expect(await depose({ faults: [{ fault: 'disk-slow', node: 'n1', at: 50, by: 5000 }] })).toEqual([])
  })

  it.each([{ sendsMeanwhile: true }, { staysLeader: true }])('fails with %j', async (variant) => {
    expect(await depose(variant)).toEqual([expect.stringMatching(kept(2))])
  })

  it('fails at the end if it never steps down and sends nothing', async () => {
    expect(await depose({ staysLeader: true, answers: false })).toEqual([expect.stringMatching(kept(3))])
  })
})
