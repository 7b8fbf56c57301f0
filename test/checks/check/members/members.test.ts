// MEMBER_SEEDS=200 runs more seeds of the correct systems.
import { describe, expect, it } from 'vitest'
import {
  at,
  callers,
  type Check,
  type Env,
  run,
  type Scenario,
  scenario,
  type ScenarioOptions,
  variant,
} from 'seedbed'
import { agreeOnMembers, oneLeader, reachesAll } from 'seedbed/check'
import { raft } from 'seedbed/protocols/raft'
import { logClient } from 'seedbed/protocols/replicated-log'
import { recordLog } from 'seedbed/protocols/state-machines'
import { broadcast, heartbeats, leaderLease, raftKv, swim } from 'seedbed/scenarios'
import { campaign, unreached } from 'seedbed/search'

const seeds = Number(process.env.MEMBER_SEEDS ?? 4)
const only = (given: Scenario<any>, check: Check) => variant(given, { checks: [check] })
const of = (process: (env: Env) => object, check: Check, parts: Partial<ScenarioOptions> = {}) =>
  scenario({
    name: 'members',
    servers: { count: 3, quorum: 3, process },
    duration: 3000,
    checks: [check],
    ...parts,
  })

/** Returns the verdict of a run, and its sentence. */
async function outcomeOf(given: Scenario<any>): Promise<string> {
  const { verdict, violations, undecided } = await run(given, { seed: 1 })
  return [verdict, violations[0]?.message ?? undecided[0]].filter(Boolean).join(': ')
}

const upAt = ({ detector }: any) => detector.nodes.filter((id: string) => detector.isUp(id))
const logOnRaft = (check: Check) =>
  scenario({
    ...raftKv.options(raftKv.parameters),
    name: 'records',
    servers: { count: 3, process: raft({ stateMachine: recordLog, noOpOnElection: true }) },
    clients: callers(logClient(), {
      requests: 10,
      request: ({ client, n }) => ({ f: 'append', value: `${client}/${n}` }),
    }),
    checks: [check],
    sometimes: [],
  })

it.each([
  [
    'oneLeader',
    'a leader with a lease',
    only(
      leaderLease,
      oneLeader(({ holds }) => holds),
    ),
  ],
  [
    'oneLeader',
    'the terms of Raft',
    only(
      raftKv,
      oneLeader(({ role, currentTerm }) => role === 'leader' && currentTerm),
    ),
  ],
  [
    'reachesAll',
    'gossip',
    only(
      broadcast,
      reachesAll(({ delivered }, { text }) => delivered.some((one: any) => one.text === text), {
        isDurable: true,
      }),
    ),
  ],
  [
    'reachesAll',
    'a log on Raft',
    logOnRaft(
      reachesAll(({ stateMachine }, { value }) => stateMachine.snapshot().includes(value), {
        isDurable: true,
      }),
    ),
  ],
  ['agreeOnMembers', 'heartbeats', only(heartbeats, agreeOnMembers(upAt))],
  ['agreeOnMembers', 'SWIM', only(swim, agreeOnMembers(upAt, { within: 120_000 }))],
])('%s passes a correct system that uses %s', { tags: 'long' }, async (_, __, given) => {
  for (let seed = 0; seed < seeds; seed++)
    expect([
      seed,
      await run(given, { seed }).then(
        ({ verdict, violations, undecided }) => violations[0]?.message ?? undecided[0] ?? verdict,
      ),
    ]).toEqual([seed, 'pass'])
})

it('oneLeader, reachesAll and agreeOnMembers do not replace the default recovers check', () => {
  const checks = [oneLeader(() => true), reachesAll(() => true), agreeOnMembers(() => [])]
  expect(
    variant(raftKv, { checks })
      .options(raftKv.parameters)
      .checks.map(({ name }) => name),
  ).toContain('recovers')
})

describe('the oneLeader() check', () => {
  /** The servers lead one after the other, each for `length` ms. With `until`, they also know the end of their lease. */
  const inTurn = (length: number) => (env: Env) => ({
    leads: false,
    until: 0,
    start: () => env.setTimer('begin', 1000 * env.nodes('server').indexOf(env.id)),
    timeout(name: string) {
      this.leads = name === 'begin'
      if (!this.leads) return
      this.until = env.now() + 900
      env.setTimer('end', length)
    },
  })
  const check = oneLeader(({ leads }) => leads, { within: 500 })

  it('reports two leaders at the same time', async () => {
    expect(await outcomeOf(of(inTurn(999), check))).toBe('pass')
    expect(
      await outcomeOf(
        of(
          inTurn(1001),
          oneLeader(({ leads }) => leads),
        ),
      ),
    ).toBe('fail: two members lead at the same time: n1 since 0 ms, and n2 since 1000 ms')
  })

  it('reports two holders only of the same resource name, and re-evaluates lease expiry', async () => {
    const endless = (holds: Parameters<typeof oneLeader<any>>[0]) =>
      outcomeOf(of(inTurn(1e6), oneLeader(holds)))
    expect(await endless(({ leads }, { id }) => leads && [id])).toBe('pass')
    expect(await endless(({ leads }, { id }) => leads && [id, 'door'])).toContain('two members hold "door"')
    expect(await endless(({ until }, member) => member.now!() < until)).toBe('pass')
  })

  it('ignores a killed leader, and gives a paused leader time to step down', async () => {
    const among = oneLeader(({ leads }) => leads, { among: ['n1', 'n2'], within: 500 })
    expect(await outcomeOf(of(inTurn(1e6), among, { faults: at(500).kill('n1') }))).toBe('pass')
    expect(await outcomeOf(of(inTurn(900), check, { faults: at(500).pause('n1').until(1500) }))).toBe('pass')
    expect(await outcomeOf(of(inTurn(1e6), among, { faults: at(500).pause('n1').until(2900) }))).toContain(
      'two members lead',
    )
  })

  it('tolerates overlapping leaders after a pause for no longer than the pause lasted', async () => {
    const faults = at(100).pause('n1').until(150)
    const patient = oneLeader(({ leads }) => leads, { among: ['n1', 'n2'] })
    const beating = (length: number) => (env: Env) => ({
      ...inTurn(length)(env),
      serve() {},
    })
    const clients = callers('n2', { count: 1, requests: 300, request: () => 0 })
    expect(await outcomeOf(of(beating(1040), patient, { faults, clients }))).toBe('pass')
    expect(await outcomeOf(of(beating(1500), patient, { faults, clients }))).toContain('two members lead')
  })

  it('is undecided if no member ever leads, and flags a campaign in which the leader never changes', async () => {
    expect(
      await outcomeOf(
        of(
          inTurn(1),
          oneLeader(({ leeds }) => leeds),
        ),
      ),
    ).toBe('undecided: one-leader judged nothing: no member has ever led')
    const result = await campaign(
      of(
        inTurn(1),
        oneLeader((_, { id }) => id === 'n1'),
      ),
      { seeds: 100 },
    )
    expect(unreached(result)).toEqual(['a second leader that one-leader can judge'])
  })

  it('rejects an unknown member and an invalid option', async () => {
    await expect(
      outcomeOf(
        of(
          inTurn(1),
          oneLeader(() => true, { among: ['n9'] }),
        ),
      ),
    ).rejects.toThrow('"n9" is not a node')
    expect(() => oneLeader(() => true, { within: 0 })).toThrow(
      'oneLeader.within must be a positive number of milliseconds, but got 0',
    )
  })
})

describe('the reachesAll() check that writes reach every member', () => {
  /** Keeps ids in memory. It sends each to its peers once, or all of them again and again. */
  const spreading = (repeats: boolean) => (env: Env) => ({
    seen: [] as number[],
    start: () => repeats && env.setTimer('again', 500),
    serve({ id }: { id: number }) {
      this.seen.push(id)
      for (const peer of env.peers) env.send(peer, [id])
    },
    receive(ids: number[]) {
      this.seen = [...new Set([...this.seen, ...ids])]
    },
    timeout() {
      for (const peer of env.peers) env.send(peer, [...this.seen])
      this.start()
    },
  })
  const clients = callers('n1', { count: 1, requests: 6, request: ({ n }) => ({ id: n }) })
  const check = (options = {}) =>
    reachesAll(({ seen }, { id }) => seen.includes(id), { within: 2000, ...options })

  it('reports a write that a member never gets', async () => {
    const faults = at(0).partition(['n1', 'n2', 'c1'], ['n3']).until(2999)
    expect(await outcomeOf(of(spreading(true), check(), { clients, faults }))).toBe('pass')
    expect(await outcomeOf(of(spreading(false), check(), { clients, faults }))).toMatch(
      /^fail: n1 acknowledged \{"id":1\} at \d+ ms, but n3 still lacked it \d s after the faults had ended/,
    )
  })

  it.each([
    ['a member that has restarted', [at(2900).crash('n3', { restartAfter: 10 })], false],
    [
      'the member that has acknowledged',
      [at(0).partition(['n1', 'c1'], ['n2', 'n3']).until(2999), at(2900).crash('n1', { restartAfter: 10 })],
      true,
    ],
  ])('lets the option isDurable decide the verdict if a write is lost by %s', async (_, faults, repeats) => {
    const outcomeWith = (isDurable?: boolean) =>
      outcomeOf(of(spreading(repeats), check({ isDurable }), { clients, faults }))
    expect(await outcomeWith()).toMatch(/^undecided: .*Must writes survive restarts\?/)
    expect(await outcomeWith(true)).toMatch(/^fail: /)
    expect(await outcomeWith(false)).toBe('pass')
  })

  it('suggests that the predicate reads the wrong fields if no member has any write', async () => {
    const misspelt = reachesAll(({ seen }, { key }) => seen.includes(key), { within: 100 })
    expect(await outcomeOf(of(spreading(true), misspelt, { clients }))).toContain('read the right fields?')
  })

  it('is undecided if no write was acknowledged, or if its function is always true', async () => {
    expect(
      await outcomeOf(
        of(() => ({ seen: [], serve: () => Promise.reject(new Error('no')) }), check(), {
          clients,
          defaultChecks: false,
        }),
      ),
    ).toContain('no request was acknowledged')
    for (const blind of [reachesAll(() => true), check({ only: () => false })])
      expect(await outcomeOf(of(spreading(true), blind, { clients }))).toContain(
        'undecided: reaches-all judged nothing: each acknowledged request',
      )
  })
})

describe('the agreeOnMembers() check on membership lists', () => {
  /** Sends heartbeats. It may refuse a member that it has once lost, or never lose one. */
  const watching = (mistake?: 'bans' | 'keeps') => (env: Env) => ({
    alive: new Set<string>(),
    lost: new Set<string>(),
    start: () => env.setTimer('beat', 100),
    receive(_: unknown, from: string) {
      if (mistake !== 'bans' || !this.lost.has(from)) this.alive.add(from)
      if (mistake !== 'keeps') env.setTimer(from, 500)
    },
    timeout(name: string) {
      if (name !== 'beat') return void (this.alive.delete(name), this.lost.add(name))
      for (const peer of env.peers) env.send(peer, 'beat')
      this.start()
    },
  })
  const check = agreeOnMembers(({ alive }) => alive, { within: 1000 })
  const killing = (mistake?: 'keeps') => ({
    servers: { count: 3, quorum: 2, process: watching(mistake) },
    faults: at(1000).kill('n3'),
  })

  it('reports a live member that is missing from a list, and a dead member that is still listed', async () => {
    const faults = at(1000).pause('n3').until(2000)
    for (const parts of [{ faults }, killing()])
      expect(await outcomeOf(of(watching(), check, parts))).toBe('pass')
    expect(await outcomeOf(of(watching('bans'), check, { faults }))).toContain(
      '1 s after the faults had ended\nn1 does not know that these are alive: n3',
    )
    expect(await outcomeOf(of(watching(), check, killing('keeps')))).toContain(
      'n2 does not know that these are down: n3',
    )
  })

  it('is undecided with one member, and flags a campaign in which no membership list ever changes', async () => {
    expect(
      await outcomeOf(
        of(
          watching(),
          agreeOnMembers(() => [], { among: ['n1'] }),
        ),
      ),
    ).toContain('undecided')
    const result = await campaign(
      of(
        watching(),
        agreeOnMembers(() => ['n1', 'n2', 'n3'], { within: 100 }),
      ),
      { seeds: 100 },
    )
    expect(unreached(result)).toEqual(['a list that lacks a member that agree-on-members can judge'])
  })

  it('rejects an address in place of a name', async () => {
    await expect(
      outcomeOf(
        of(
          watching(),
          agreeOnMembers(() => ['10.0.0.2:7000']),
        ),
      ),
    ).rejects.toThrow('returned "10.0.0.2:7000" for n1, which is no node')
  })
})

it.each<[string, (id: string, now: number) => unknown, string]>([
  ['for two members and 1 for the third', (id) => ({ n1: 0, n2: 0, n3: 1 })[id], 'Return [0] for the name'],
  ['for two members and false for the third', (id) => id !== 'n3' && 0, 'fail'],
  ['inside an array', () => [0], 'fail'],
  [
    'as the initial term of all members',
    (id, now) => (id === 'n1' && now > 0 ? 1 : 0),
    'Return [0] for the name',
  ],
])('oneLeader() handles a leadership predicate that returns 0 %s', async (_, holds, expected) => {
  const process = (env: Env) => ({ start: () => env.setTimer('tick', 10), timeout() {} })
  const check = oneLeader((__, member) => holds(member.id, member.now!()) as never, { within: 100 })
  const result = await run(
    scenario({ name: 'owners', servers: { count: 3, process }, duration: 100, checks: [check] }),
    { seed: 1 },
  ).catch((error: Error) => ({ verdict: error.message }))
  expect(result.verdict).toContain(expected)
})
