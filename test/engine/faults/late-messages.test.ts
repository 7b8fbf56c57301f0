import { describe, expect, it } from 'vitest'
import {
  callers,
  constant,
  ensure,
  type Env,
  everyFaultBut,
  type Fault,
  nemesis,
  run,
  scenario,
  story,
} from 'seedbed'
import { campaign, shrink } from 'seedbed/search'
import { describeFault } from 'seedbed/faults'

/** n1 sends a vote at 10, 20 and 30 ms, each with a heartbeat. Each message takes 5 ms. */
class Voter {
  readonly arrivals: string[] = []
  private n = 0
  constructor(private readonly env: Env) {}
  start() {
    if (this.env.id === 'n1') this.env.setTimer('send', 10)
  }
  timeout() {
    for (const type of ['vote', 'beat']) this.env.send('n2', { type, n: this.n + 1 })
    if (++this.n < 3) this.env.setTimer('send', 10)
  }
  receive({ type, n }: { type: string; n: number }) {
    this.arrivals.push(`${type} ${n} at ${this.env.now()}`)
  }
}

const voting = (more: object = {}) =>
  scenario({
    name: 'voting',
    servers: { count: 2, process: Voter },
    network: { latency: constant(5) },
    duration: 200,
    checks: [],
    ...more,
  })

async function listArrivals(faults: Fault[], type = 'vote', more: object = {}) {
  let arrivals: string[] = []
  const checks = [ensure('reads', ({ n2 }) => Boolean((arrivals = n2.arrivals)))]
  await run(voting({ checks, ...more }), { seed: 1, plan: { faults, operations: [] } })
  return arrivals.filter((text) => text.startsWith(type))
}

const repeat: Fault = { at: 100, fault: 'duplicate', rate: 1, type: 'vote', age: 75 }

describe('clog with a type', () => {
  const hold: Fault = { at: 21, until: 71, fault: 'clog', underWay: true, newest: 'vote' }

  it('delays one message, which later ones overtake', async () => {
    expect(await listArrivals([hold])).toEqual(['vote 1 at 15', 'vote 3 at 35', 'vote 2 at 75'])
    expect(await listArrivals([hold], 'beat')).toEqual(['beat 1 at 15', 'beat 2 at 25', 'beat 3 at 35'])
  })

  it('warns only if its type matches no message', async () => {
    const warningsOf = async (type: string) =>
      (await campaign(voting({ faults: [{ ...hold, newest: type }] }), { seeds: 2 })).typeFilters
    expect(await warningsOf('vote')).toEqual({ 'clog with type "vote"': true })
    expect(await warningsOf('votes')).toEqual({ 'clog with type "votes"': ['beat', 'vote'] })
  })
})

describe('duplicate with an age', () => {
  it('delivers the newest message that is old enough', async () => {
    expect((await listArrivals([repeat])).slice(2)).toEqual(['vote 3 at 35', 'vote 2 at 100'])
    expect(describeFault(repeat)).toBe('at 100 ms deliver the "vote" message that was sent 75 ms before')
  })

  it('also delivers a lost message, but not across a partition', async () => {
    const loss: Fault = { at: 0, until: 50, fault: 'loss', rate: 1 }
    const cut: Fault = { at: 90, fault: 'partition', shape: 'custom', groups: [['n1'], ['n2']] }
    expect(await listArrivals([loss, repeat])).toEqual(['vote 2 at 100'])
    expect(await listArrivals([loss, cut, repeat])).toEqual([])
  })

  it('does not deliver a message that is too large for the network', async () => {
    expect(await listArrivals([repeat], 'vote', { network: { maxMessageBytes: 5 } })).toEqual([])
  })

  it('never repeats a call', async () => {
    let served = 0
    const process = (env: Env) => ({
      start: async () => void (env.id === 'n1' && (await env.call('n2', 'once', { timeout: 50 }))),
      serve: () => ++served,
    })
    const faults: Fault[] = [{ at: 100, fault: 'duplicate', rate: 1, age: 0 }]
    await run(voting({ servers: { count: 2, process } }), { seed: 1, plan: { faults, operations: [] } })
    expect(served).toBe(1)
  })

  it('works in a story', async () => {
    const late = story(voting(), async (sim) => {
      await sim.advance(100)
      sim.inject('duplicate', { rate: 1, type: 'vote', age: 85 })
      await sim.advance(1)
      return { last: sim.node('n2').process!.arrivals.at(-1) }
    })
    expect((await run(late, { seed: 1 })).returned).toEqual({ last: 'vote 1 at 100' })
  })

  it('shrinks to an ordinary duplicate if the copy need not be late', async () => {
    const once = ensure('once', ({ n2 }) => n2.arrivals.length <= 6 || 'a message arrived twice')
    const tested = voting({ checks: [once] })
    const result = await run(tested, { seed: 1, plan: { faults: [repeat], operations: [] } })
    const { faults } = (await shrink({ ...result, violation: result.violations[0] }, tested))!.failure.plan
    expect(faults).toHaveLength(1)
    expect(faults[0]).not.toHaveProperty('age')
  })
})

it.each<[Fault, string, object?]>([
  [
    { at: 1, fault: 'duplicate', rate: 1, type: 'vote' },
    'faults[0].type: selects one old message, so it needs age',
  ],
  [{ ...repeat, rate: 0.5 }, 'faults[0].rate: must be 1 with age, but got 0.5'],
  [
    { at: 1, fault: 'clog', newest: 'vote' },
    'faults[0].newest: selects one message in transit, so it needs underWay',
  ],
  [
    repeat,
    'also acts as "reorder", which is outside the fault model',
    { faultModel: everyFaultBut('reorder') },
  ],
])('a plan with %j is rejected', async (fault, message, more = {}) => {
  await expect(listArrivals([fault], 'vote', more)).rejects.toThrow(message)
})

describe('the default strategy', () => {
  /** Every server greets the others, and counts the requests of clients. */
  const greeter = (env: Env) => ({
    start: () => env.setTimer('greet', 40),
    timeout() {
      for (const peer of env.peers) env.send(peer, { type: 'hello' })
      env.setTimer('greet', 40)
    },
    receive() {},
    serve: () => 'ok',
  })

  async function listLateFaults(more: object, strategy = 'portfolio') {
    const tested = scenario({
      name: 'greeting',
      servers: { count: 3, process: greeter },
      clients: callers('n1', { request: () => 'hi', requests: 3 }),
      faults: nemesis(),
      duration: 600,
      checks: [],
      ...more,
    })
    const faults = []
    for (let seed = 20; seed < 50; seed++) {
      const { plan, digest } = await run(tested, { seed, strategy })
      const late = plan.faults.filter(
        ({ fault, type, newest }: any) => /clog|duplicate/.test(fault) && (type ?? newest) !== undefined,
      )
      if (late.length > 0) expect((await run(tested, { seed, plan })).digest).toBe(digest)
      faults.push(...(late as (Fault & { from: string[]; to: string[] })[]))
    }
    return faults
  }
  const listKinds = async (more: object, strategy?: string) =>
    [...new Set((await listLateFaults(more, strategy)).map(({ fault }) => fault))].sort()

  it('holds and repeats single messages, in plans that replay', { tags: 'long' }, async () => {
    expect(await listKinds({})).toEqual(['clog', 'duplicate'])
    expect(await listKinds({}, 'portfolio-7')).toEqual([])
  })

  it('obeys the fault model and the options of the nemesis', { tags: 'long' }, async () => {
    expect(await listKinds({ faultModel: everyFaultBut('byzantine', 'reorder') })).toEqual([])
    expect(await listKinds({ faults: nemesis({ except: ['duplicate'] }) })).toEqual(['clog'])
    const spared = await listLateFaults({ faults: nemesis({ spare: ['n3'] }) })
    expect(spared.length).toBeGreaterThan(10)
    expect(spared.flatMap(({ from, to }) => [...from, ...to])).not.toContain('n3')
  })
})
