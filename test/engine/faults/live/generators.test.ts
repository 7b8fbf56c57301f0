// @module-tag long
import { describe, expect, it } from 'vitest'
import {
  at,
  type Env,
  everyFaultBut,
  invariant,
  nemesis,
  type NodeId,
  onlyFaults,
  operator,
  run,
  type RunResult,
  scenario,
  type ScenarioOptions,
} from 'seedbed'
import type { Fault } from 'seedbed/faults'
import { smallOptions } from '../../../runs/run/small.js'
import { linksAmong } from '../links-of.js'

type Message = { type: 'ask' | 'yes' | 'beat'; term: number }

/** Elects a leader, as Raft does. `scale` multiplies its timers. */
class Voter {
  role = 'follower'
  term = 0
  votes = 0
  recovering = true

  constructor(
    readonly env: Env<Message>,
    readonly scale = 1,
  ) {}

  start() {
    this.wait()
    this.env.setTimer('recovered', 200)
  }

  operate() {}

  timeout(name: string) {
    if (name === 'recovered') return void (this.recovering = false)
    if (name === 'beat') return this.beat()
    this.wait()
    if (this.role === 'leader') return
    Object.assign(this, { role: 'candidate', term: this.term + 1, votes: 1 })
    this.tell('ask')
  }

  receive({ type, term }: Message, from: NodeId) {
    const isLater = term > this.term
    if (isLater) Object.assign(this, { role: 'follower', term })
    if (term < this.term) return
    if (type === 'beat' || isLater) this.wait()
    if (type === 'ask' && isLater) this.env.send(from, { type: 'yes', term })
    if (type !== 'yes' || this.role !== 'candidate' || 2 * ++this.votes <= this.env.peers.length + 1) return
    this.role = 'leader'
    this.env.note('leads')
    this.beat()
  }

  beat() {
    if (this.role !== 'leader') return
    this.tell('beat')
    this.env.setTimer('beat', 50 * this.scale)
  }

  tell(type: Message['type']) {
    for (const peer of this.env.peers) this.env.send(peer, { type, term: this.term })
  }

  wait() {
    this.env.setTimer('election', this.scale * this.env.random('election').int(150, 300))
  }
}

const voters = (options: Partial<ScenarioOptions> = {}, count = 5, scale = 1) =>
  scenario({
    name: 'voters',
    servers: { count, process: (env: Env<Message>) => new Voter(env, scale) },
    faults: nemesis(),
    duration: 3_000,
    checks: [],
    ...options,
  })

const generators = ['links', 'storm', 'reactive', 'outages']

async function runs(of: ReturnType<typeof voters>, seeds: number, strategies = generators, trace = false) {
  const results: RunResult[] = []
  for (const strategy of strategies)
    for (let seed = 0; seed < seeds; seed++) results.push(await run(of, { seed, strategy, trace }))
  return results
}

const faultsOf = (results: readonly RunResult[]): Fault[] => results.flatMap(({ plan }) => plan.faults)
const median = (values: number[]) => values.sort((a, b) => a - b)[values.length >> 1]

describe('faults generated during a run', () => {
  it('are stored in the plan, which reproduces the run', async () => {
    const commands = operator({ every: [100, 300], gives: () => ({ node: 'server', command: 'look' }) })
    for (const of of [
      voters({ faults: [nemesis(), commands] }),
      scenario({ ...smallOptions, name: 'small' }),
    ])
      for (const { seed, plan, digest, events, faults } of await runs(of, 10)) {
        expect(Object.keys(plan).sort()).toEqual(['faults', 'operations'])
        const again = await run(of, { seed, plan: JSON.parse(JSON.stringify(plan)) as typeof plan })
        expect(again).toMatchObject({ digest, events, faults })
      }
  })

  it('end before the recovery phase', async () => {
    const ends = faultsOf(await runs(voters(), 8)).flatMap(({ until }) => until ?? [])
    expect(ends.length).toBeGreaterThan(500)
    expect(Math.max(...ends)).toBeLessThan(3_000)
  })

  it('have durations that scale with the timeouts of the protocol', async () => {
    const lengthAt = async (scale: number) => {
      const faults = faultsOf(await runs(voters({ duration: 20_000 }, 3, scale), 8, ['links']))
      return median(faults.flatMap(({ fault, at, until }) => (fault === 'partition' ? until! - at : [])))
    }
    const ratio = (await lengthAt(8)) / (await lengthAt(1))
    expect(ratio).toBeGreaterThan(4)
    expect(ratio).toBeLessThan(16)
  })

  it('can hit successive leaders at the moment of their election', async () => {
    const struck = (await runs(voters(), 20, ['reactive'], true)).map(({ trace, plan }) => {
      const elections = [...trace!].filter(({ kind }) => kind === 'note')
      const strikes = (time: number, node: string) => (fault: Fault) =>
        fault.at > time && fault.at < time + 0.01 && JSON.stringify(fault).includes(node)
      return elections.filter(({ at, node }) => plan.faults.some(strikes(at, node!))).length
    })
    expect(struck.filter((count) => count >= 2).length).toBeGreaterThan(5)
  })

  it('can isolate a client for more than half of the run', async () => {
    const faults = faultsOf(await runs(scenario({ ...smallOptions, name: 'small' }), 10, ['outages']))
    const ofClients = faults.filter((fault) => 'groups' in fault && /^c\d$/.test(fault.groups[0].join()))
    expect(Math.max(...ofClients.map(({ at, until }) => until! - at))).toBeGreaterThan(1_500)
  })

  it('respect `only`, `most` and the fault model', async () => {
    const kindsWith = async (options: Partial<ScenarioOptions>) =>
      new Set(faultsOf(await runs(voters(options), 5)).map(({ fault }) => fault))
    expect(await kindsWith({ faults: nemesis({ only: ['crash', 'loss'] }) })).toEqual(
      new Set(['crash', 'loss']),
    )
    expect(await kindsWith({ faultModel: onlyFaults('clog', 'pause') })).toEqual(new Set(['clog', 'pause']))
    const counts = (await runs(voters({ faults: nemesis({ most: 40 }) }), 5)).map(
      ({ plan }) => plan.faults.length,
    )
    expect(Math.max(...counts)).toBe(40)
  })

  it('fall back to planned faults if the nemesis allows only kinds that no generator supports', async () => {
    for (const { plan } of await runs(voters({ faults: nemesis({ only: ['clock-jump'] }) }), 3))
      expect(plan.faults.length).toBeGreaterThan(0)
  })

  it('respect `nodes` and `spare`', async () => {
    const all = ['n1', 'n2', 'n3', 'n4', 'n5']
    const faults = faultsOf(
      await runs(voters({ faults: nemesis({ nodes: ['n2', 'n3'], spare: ['n1'] }) }), 12),
    )
    expect(new Set(faults.flatMap((fault) => ('node' in fault ? fault.node : [])))).toEqual(
      new Set(['n2', 'n3']),
    )
    const links = [...new Set(faults.flatMap((fault) => linksAmong(all, fault)))]
    expect(links.filter((link) => link.includes('n1') || !/n[23]/.test(link))).toEqual([])
    expect(links).toHaveLength(10)
  })

  it('respect `restartAfter`, and `mostDown` together with scheduled faults', async () => {
    const faults = [nemesis({ mostDown: 2, restartAfter: 70 }), at(1_000).crash('n1').until(2_000)]
    const of = voters({ faults })
    const results = await runs(of, 8)
    // A run refuses a plan in which too many servers may be down.
    for (const { seed, plan } of results) await run(of, { seed, plan })
    const crashes = faultsOf(results).filter(({ fault, at }) => fault === 'crash' && at !== 1_000)
    expect(crashes.length).toBeGreaterThan(50)
    for (const crash of crashes) expect(crash).toMatchObject({ restartAfter: 70 })
  })

  it('are limited in number in a large cluster and a long run', async () => {
    for (const of of [voters({}, 25), voters({ duration: 60_000 }, 3)])
      for (const { plan } of await runs(of, 2, ['links'])) {
        expect(plan.faults.length).toBeGreaterThan(20)
        expect(plan.faults.length).toBeLessThan(550)
      }
  })
})

describe('faultModel.isRecovering', () => {
  const fewAreDown = invariant<Voter>('few-are-down', ({ nodes }) => () => {
    const down = nodes.filter(
      ({ process, incarnation }) => process === null || (process.recovering && incarnation > 1),
    )
    return down.length > 1 && nodes.every(({ incarnation }) => incarnation > 0) ? 'two are down' : undefined
  })
  const oneDown = { ...everyFaultBut('byzantine', 'lost-record', 'corrupt-record'), mostDown: 1 }
  const waits = { ...oneDown, isRecovering: (voter: Voter) => voter.recovering }

  it('makes a recovering server count towards mostDown, in every strategy', async () => {
    const verdicts = async (faultModel: typeof oneDown) =>
      (await runs(voters({ faultModel, checks: [fewAreDown] }, 3), 12, [...generators, 'swarm'])).map(
        ({ verdict }) => verdict,
      )
    expect(await verdicts(oneDown)).toContain('fail')
    expect(await verdicts(waits)).not.toContain('fail')
  })

  it('suppresses a planned crash while another server recovers, and counts it as not effective', async () => {
    const faults = [
      at(500).crash('n1').until(510),
      at(600).crash('n2').until(610),
      at(800).crash('n3').until(810),
    ]
    const result = await run(voters({ faultModel: waits, faults }, 3), { seed: 0, trace: true })
    expect([...result.trace!].filter(({ kind }) => kind === 'crash').map(({ node }) => node)).toEqual([
      'n1',
      'n3',
    ])
    expect(result.faults.crash).toEqual({ injected: 3, effective: 2 })
  })

  it('must be a function', () => {
    expect(() => voters({ faultModel: { ...oneDown, isRecovering: 'status' as never } })).toThrow(
      'isRecovering must be a function',
    )
  })
})

it('a clog with `underWay` delays only the messages in transit, by its length', async () => {
  const arrivals: number[] = []
  class Ticker {
    constructor(readonly env: Env) {}
    start() {
      if (this.env.id === 'n1') for (const ms of [10, 20]) this.env.setTimer(String(ms), ms)
    }
    timeout(name: string) {
      this.env.send('n2', Number(name))
    }
    receive(sent: number) {
      arrivals.push(sent, this.env.uptime())
    }
  }
  const faults = [
    at(11)
      .fault('clog', { from: ['n1'], underWay: true })
      .until(111),
  ]
  const network = { latency: { model: 'constant', ms: 5 } } as const
  await run(voters({ servers: { count: 2, process: Ticker }, network, faults }), { seed: 0 })
  expect(arrivals).toEqual([20, 25, 10, 115])
})
