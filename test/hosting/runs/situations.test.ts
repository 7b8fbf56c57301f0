// Situations that etcd's raft, TigerBeetle and turmoil test too. Each story passes several seeds, and fails with a mistake.
import { describe, expect, it } from 'vitest'
import { callers, type RunOptions, scenario, type Scenario, type Sim, story, variant } from 'seedbed'
import { client, programs } from 'seedbed/node'
import { mutants, raftKv, raftReads, raftSnapshots, resilientCalls, twoPhaseCommit } from 'seedbed/scenarios'
import { campaign } from 'seedbed/search'
import shop from '../../../examples/shop/shop.scenario.js'

const SEEDS = 10

/** @param mistake - the name of a mutant, or the parameters that bring the bug back */
function situation<P, N, C>(
  name: string,
  of: Scenario<P, N, C>,
  mistake: string | RunOptions['parameters'],
  script: (sim: Sim<typeof of>) => Promise<void>,
) {
  it(name, async () => {
    const { passed, failures } = await campaign(story(of, script), { seeds: SEEDS, bail: true })
    expect([failures[0]?.violations, passed]).toEqual([undefined, SEEDS])
    // Without the checks, only the story can notice the mistake.
    const alone = story(variant(of, { checks: [] }), script)
    const wrong =
      typeof mistake === 'string'
        ? { mutant: mutants.find((one) => one.name === mistake)! }
        : { parameters: mistake }
    const found = await campaign(alone, { seeds: 1, ...wrong })
    expect(found.failures[0]?.violations[0].check).toBe('story')
  })
}

type Cluster = Sim<typeof raftKv>
const put = (value: number) => ({ f: 'put', key: 'x', value }) as const
const get = { f: 'get', key: 'x' } as const
const leaderOf = (sim: Cluster) =>
  sim.until(() => sim.servers.find((node) => node.process?.role === 'leader'))
const others = (sim: Cluster, node: object) => sim.servers.filter((other) => other !== node)

/** Lets only this server ask for votes, until it leads. */
async function elect(sim: Cluster, id: string) {
  const rivals = sim.loseAll(({ type, from }) => type === 'preVote' && from !== id)
  await sim.until(() => sim.node(id).process?.role === 'leader')
  rivals.end()
}

describe("as in etcd's raft", () => {
  situation(
    'Figure 8: an entry of an old term on a majority is not committed',
    raftKv,
    'commits-old-terms',
    async (sim) => {
      const [n1, n2, n3, , n5] = sim.servers
      let open = ['n2']
      sim.loseAll(({ body, to }) => body.entries?.length > 0 && !open.includes(to))
      await elect(sim, 'n1')
      sim.request('c1', put(1))
      const first = await sim.until(() => n2.process?.log.entries[0])
      for (const node of [n1, 'c1']) sim.crash(node)
      open = []
      await elect(sim, 'n5')
      sim.request('c2', put(2))
      const second = await sim.until(() => n5.process?.log.entries[0])
      for (const node of [n5, 'c2']) sim.crash(node)
      sim.restart(n1)
      await elect(sim, 'n1')
      open = ['n2', 'n3']
      await sim.until(() => n3.process?.log.entries[0]?.term === first.term)
      await sim.advance(100)
      expect(n1.process?.commitIndex).toBe(0)
      sim.crash(n1)
      sim.restart(n5)
      await elect(sim, 'n5')
      await sim.until(() => n3.process?.log.entries[0]?.term === second.term)
    },
  )

  situation('a deposed leader serves no stale read', raftReads, 'reads-without-round', async (sim) => {
    await sim.ask('c1', put(1))
    const old = await leaderOf(sim)
    sim.isolate(old, 'c1')
    await sim.ask('c2', put(2))
    const read = sim.request('c1', get)
    await sim.deliver({ from: 'c1', to: old })
    await sim.advance(100)
    sim.heal()
    await sim.until(() => read.outcome)
    expect(read.output).toBe(2)
  })

  situation('a server that returns does not depose the leader', raftKv, 'no-pre-vote', async (sim) => {
    await sim.ask('c1', put(1))
    const leader = await leaderOf(sim)
    const { currentTerm } = leader.process!
    const outsider = sim.random.pick(others(sim, leader))
    sim.isolate(outsider)
    for (let n = 0; n < 3; n++) await sim.nextTimer(outsider, { name: 'election' })
    sim.heal()
    await sim.advance(500)
    expect([leader.process?.role, leader.process?.currentTerm]).toEqual(['leader', currentTerm])
  })

  situation(
    'a server votes once in a term, also after a restart',
    raftSnapshots,
    'vote-not-persisted',
    async (sim) => {
      sim.hold()
      await sim.deliver({ from: 'n1', to: 'n3', type: 'requestVote' })
      sim.restart('n3')
      await sim.deliver({ from: 'n2', to: 'n3', type: 'requestVote' })
      const answers = sim.messages({ from: 'n3', type: 'requestVoteReply' })
      expect(answers).toHaveLength(2)
      expect(answers[1].body.voteGranted).toBe(false)
    },
  )

  situation('an append that arrives late deletes nothing', raftKv, 'truncates-always', async (sim) => {
    await sim.ask('c1', put(1))
    const [follower] = others(sim, await leaderOf(sim))
    await sim.advance(100)
    sim.request('c1', put(2))
    const late = await sim.until(() =>
      sim.messages({ to: follower }).find(({ body }) => body.entries?.length),
    )
    sim.hold(late)
    await sim.ask('c1', put(3))
    await sim.until(() => follower.process?.log.entries.length === 3)
    await sim.deliver(late)
    expect(follower.process?.log.entries).toHaveLength(3)
  })
})

describe('as in TigerBeetle', () => {
  situation(
    'a leader that can send but not receive is replaced',
    raftKv,
    'stays-without-quorum',
    async (sim) => {
      await sim.ask('c1', put(1))
      const deaf = await leaderOf(sim)
      sim.loseAll({ to: deaf })
      await sim.until(() => deaf.process?.role !== 'leader', { within: 1000 })
      expect(await sim.ask('c2', get)).toBe(1)
    },
  )

  situation(
    'a request whose reply is lost takes effect once',
    raftKv,
    'applies-retries-again',
    async (sim) => {
      const appended = sim.ask('c1', { f: 'append', key: 'x', value: 'a' })
      await sim.lose({ to: 'c1', type: 'clientReply' })
      await appended
      expect(await sim.ask('c1', get)).toBe('a')
    },
  )

  situation('a server that lags behind does not take over', raftKv, 'votes-for-any-log', async (sim) => {
    sim.isolate('n1')
    await sim.ask('c1', put(1))
    await sim.advance(100)
    sim.crash(await leaderOf(sim))
    sim.heal()
    sim.loseAll(({ type, from }) => ['preVote', 'appendEntries'].includes(type) && from !== 'n1')
    await sim.advance(1000)
    expect(sim.node('n1').process?.role).not.toBe('leader')
    sim.heal()
    expect(await sim.ask('c2', get)).toBe(1)
  })
})

describe('as in turmoil', () => {
  situation(
    'a crashed coordinator blocks its participants until it returns',
    twoPhaseCommit,
    'prepared-times-out-and-aborts',
    async (sim) => {
      const learned = () => sim.notes.filter(({ kind }) => kind === 'learned').map(({ data }) => data.outcome)
      sim.request(
        'c1',
        ['n2', 'n3'].map((participant) => ({ participant, work: { add: { a: 1 } } })),
      )
      await sim.lose({ to: 'n2', type: 'decision' })
      await sim.lose({ to: 'n3', type: 'decision' })
      sim.crash('n1')
      await sim.advance(5000)
      expect(learned()).toEqual([])
      sim.restart('n1')
      await sim.until(() => learned().length === 2)
      expect(learned()).toEqual(['commit', 'commit'])
    },
  )

  situation(
    'a half-open breaker sends only its probes to a held backend',
    resilientCalls,
    'half-open-admits-all',
    async (sim) => {
      const visit = { works: [1, 2, 3, 4, 5, 6].map((n) => ({ n, missing: false })), patience: 400 }
      const state = () => sim.node('n1').process.ownPolicies.breaker.state.name
      sim.hold({ to: 'n2' })
      await expect(sim.ask('c1', visit)).rejects.toThrow('the request')
      await sim.advance(500)
      expect(state()).not.toBe('closed')
      const before = sim.messages({ to: 'n2', kind: 'request' }).length
      sim.request('c2', visit)
      await sim.advance(5)
      expect(state()).toBe('half-open')
      expect(sim.messages({ to: 'n2', kind: 'request' })).toHaveLength(before + 2)
      sim.heal()
      while (state() !== 'closed') await sim.ask('c3', visit).catch(() => sim.advance(50))
    },
  )

  situation(
    'two programs: a held answer causes a retry, but no second charge',
    variant(shop, { parameters: { idempotent: true } }),
    { idempotent: false },
    async (sim) => {
      const charges = () => sim.node('payments').process.exports?.charges
      await sim.until(() => charges() !== undefined)
      const order = sim.ask('c1', { url: 'http://shop:3000/orders/o-1', method: 'PUT' })
      await sim.until(() => charges().length === 1)
      sim.hold({ from: 'payments' })
      await sim.advance(600)
      sim.heal()
      expect(await order).toMatchObject({ status: 200 })
      expect(charges()).toEqual(['o-1'])
    },
  )

  const tickets = scenario({
    name: 'tickets',
    parameters: { syncs: true },
    build: ({ syncs }) => ({
      servers: programs({ desk: '../node/programs/ticket-desk.js' }, { env: { SYNCS: syncs ? '1' : '' } }),
      clients: callers(
        client(async () => Number(await (await fetch('http://desk')).text())),
        { count: 2, request: () => null },
      ),
      duration: 1000,
      checks: [],
    }),
  })

  situation('a program keeps what it has synced over a crash', tickets, { syncs: false }, async (sim) => {
    await sim.advance(100)
    const first = await sim.ask('c1', null)
    sim.restart('desk')
    await sim.advance(100)
    expect(await sim.ask('c2', null)).toBe(first + 1)
  })
})
