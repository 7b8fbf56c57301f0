import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  callers,
  createSim,
  defineFault,
  ensure,
  type Env,
  linearizable,
  nemesis,
  run,
  scenario,
  story,
  variant,
} from 'seedbed'
import { register } from 'seedbed/check'
import { raftKv } from 'seedbed/scenarios'
import { parseFailure, recordFailure } from 'seedbed/search'
import { act, actions, expectSameRunAfterRewind } from './live-actions.js'

const put = (value: string) => ({ f: 'put', key: 'x', value }) as const
const sleep = () => new Promise((resolve) => setTimeout(resolve, 1))

/** A server takes the lead unless it hears of another leader in time. */
const election = scenario({
  name: 'election',
  servers: {
    count: 2,
    process: (env: Env) => ({
      leads: false,
      start: () => env.setTimer('lead', env.id === 'n1' ? 100 : 500),
      timeout() {
        this.leads = true
        for (const peer of env.peers) env.send(peer, { type: 'lead' })
      },
      receive: () => env.cancelTimer('lead'),
    }),
  },
  faults: nemesis(),
  duration: 1000,
  checks: [ensure('one-leader', ({ n1, n2 }) => !(n1.leads && n2.leads) || 'both lead')],
})

const store = scenario({
  name: 'store',
  servers: { count: 1, process: () => ({ serve: (request: unknown) => request }) },
  clients: callers('n1', { requests: 3, timeout: 100, request: (): unknown => 'work' }),
  duration: 200,
  checks: [],
})

const ticking = (tick: () => number) =>
  scenario({
    name: 'ticking',
    servers: {
      count: 1,
      process: (env: Env) => ({
        n: 0,
        start: () => env.setTimer('tick', 10),
        timeout() {
          this.n = tick()
          env.setTimer('tick', 10)
        },
      }),
    },
    duration: 100,
    checks: [ensure('not-3', ({ n1 }) => n1.n !== 3)],
  })

// eslint-disable-next-line @typescript-eslint/no-implied-eval -- the generated code is the subject
const compile = (code: string) => new Function(`return async (sim) => {\n${code}\n}`)()

async function findFailure() {
  for (let seed = 0; ; seed++) {
    const result = await run(election, { seed })
    if (result.verdict === 'fail' && result.plan.faults.every(({ at }) => at > 0)) return result
  }
}

describe('a live simulation', () => {
  it('waits for real time between its steps, and ends like the same story', async () => {
    const script = async (sim: any, pause?: () => Promise<unknown>) => {
      await sim.ask('c1', put('a'))
      await pause?.()
      const leader = sim.servers.find(({ process }: any) => process.role === 'leader')
      const cut = sim.isolate(leader)
      await sim.ask('c2', put('b'))
      await pause?.()
      cut.end()
      await Promise.all([sim.advance(300), sim.ask('c1', { f: 'get', key: 'x' })])
    }
    const sim = await createSim(raftKv, { seed: 3 })
    await script(sim, sleep)
    const result = await sim.end({ trace: true })
    const { digest } = await run(story(raftKv, script), { seed: 3 })
    expect([result.verdict, result.digest, result.trace!.length > 100]).toEqual(['pass', digest, true])
    expect(() => sim.crash('n1')).toThrow('closed')
  })

  it.each([11, 23])('with the plan of seed %i, watches the run of that seed to its end', async (seed) => {
    const sim = await createSim(raftKv, { seed, plan: true })
    while (await sim.step(97));
    const { digest } = await run(raftKv, { seed })
    expect([sim.isOver, sim.digest, (await sim.end()).digest]).toEqual([true, digest, digest])
  })

  it('sends requests beside those of the plan', async () => {
    const sim = await createSim(raftKv, { seed: 4, plan: true })
    await sim.advance(1000)
    await sim.ask('c1', put('mine'))
    expect(await sim.ask('c2', { f: 'get', key: 'x' })).toBe('mine')
    expect((await sim.end()).verdict).toBe('pass')
  })

  it('stops at the violation of a stored failure, and goes back before it', async () => {
    const { seed, violations } = await findFailure()
    const failure = parseFailure(JSON.stringify(await recordFailure(election, { seed })))
    const sim = await createSim(election, { failure })
    await expect(sim.until(() => false)).rejects.toThrow('the run has ended, because one-leader was violated')
    expect([sim.violations[0].at, sim.node('n2').process!.leads]).toEqual([violations[0].at, true])
    await sim.rewind(400)
    expect([sim.now, sim.isOver, sim.violations]).toEqual([400, false, []])
    expect((await sim.end()).violations[0].check).toBe('one-leader')
  })

  it('keeps the past and changes the future with another seed', async () => {
    const failure = await findFailure()
    const sim = await createSim(election, { failure })
    const countFailures = async () => {
      let failures = 0
      for (let seed = 1; seed <= 10; seed++) {
        const branch = await sim.copy()
        branch.reseed(seed)
        expect(branch.digest).toBe(sim.digest)
        failures += Number((await branch.end()).verdict === 'fail')
      }
      return failures
    }
    expect(await countFailures()).toBeLessThan(6)
    await sim.advance(failure.violations[0].at! - 0.001)
    expect(await countFailures()).toBe(10)
    await sim.close()
  })

  it('gives the same digest after going back and forward again', () =>
    fc.assert(
      fc.asyncProperty(fc.nat(50), fc.boolean(), actions, fc.nat(), (seed, plan, list, back) =>
        expectSameRunAfterRewind(raftKv, { seed, plan }, list, back, put('a')),
      ),
      { seed: 1, numRuns: Number(process.env.LIVE_RUNS ?? 6) },
    ))

  it('is not disturbed by another one', async () => {
    const [list] = fc.sample(actions, { seed: 5, numRuns: 1 })
    const play = async (seed: number) => {
      const sim = await createSim(raftKv, { seed })
      for (const action of list) await act(sim, action, put('a'))
      await sim.advance(500)
      return (await sim.end()).digest
    }
    expect(await Promise.all([play(1), play(2)])).toEqual([await play(1), await play(2)])
  })

  it('records a call that comes while another is running', async () => {
    const servers = { count: 1, process: (env: Env) => ({ serve: () => env.sleep(1).then(() => 'done') }) }
    const clients = callers('n1', { requests: 300, request: () => 'work' })
    const sim = await createSim(scenario({ name: 'busy', servers, clients, duration: 1000, checks: [] }), {
      plan: true,
    })
    const running = sim.advance(900).then()
    while (sim.now < 20) await new Promise(setImmediate)
    const crash = sim.crash('n1')
    await sim.advance(5)
    crash.end()
    await running
    expect(sim.moves.map(({ kind }) => kind)).toEqual(['step', 'crash', 'advance', 'end', 'advance'])
    expect((await sim.end()).verdict).toBe('pass')
  })

  it('keeps handles and filter functions across a rewind', async () => {
    const sim = await createSim(election)
    const held = sim.hold(({ type }) => type === 'lead')
    const moment = sim.moves
    const crash = sim.crash('n1')
    await sim.rewind(moment)
    expect(() => crash.end()).toThrow('rewound to a moment before this crash')
    await sim.advance(200)
    expect(sim.messages()).toHaveLength(1)
    held.end()
    await sim.advance(1000)
    expect((await sim.end()).verdict).toBe('pass')
  })

  it('is saved as data, or as the code of a story', async () => {
    const sim = await createSim(election, { seed: 2 })
    const slow = sim.inject('slow', { node: sim.node('n2'), by: 1 })
    sim.hold({ to: 'n2' })
    await sim.lose({ type: 'lead' })
    slow.end()
    await sim.advance(1000)
    const [moves, code] = [JSON.parse(JSON.stringify(sim.moves)), sim.toCode()]
    const { digest, verdict } = await sim.end()
    expect(verdict).toBe('fail')
    expect((await (await createSim(election, { seed: 2, moves })).end()).digest).toBe(digest)
    const script = compile(code)
    expect((await run(story(election, script), { seed: 2 })).digest).toBe(digest)
  })

  it('repeats a custom fault', async () => {
    const usurp = defineFault({ kind: 'usurp', inject: (server) => (server.leads = true) })
    const sim = await createSim(variant(election, { customFaults: [usurp] }))
    sim.inject(usurp, { node: 'n2' })
    await sim.advance(200)
    expect((await sim.end()).violations[0].message).toBe('both lead')
  })

  it('survives the mistakes of its caller', async () => {
    const sim = await createSim(election)
    expect(() => sim.crash('n9' as 'n1')).toThrow('n9')
    await expect(sim.until(() => false, { within: 10 })).rejects.toThrow('within 10 ms')
    await expect(sim.rewind(11)).rejects.toThrow('after the current time')
    await expect(sim.rewind([{ kind: 'step', count: -1 }])).rejects.toThrow('moves.0.count')
    await expect(createSim(election, { sead: 1 } as never)).rejects.toThrow('seed')
    expect((await sim.end()).verdict).toBe('pass')
  })

  it('gives no result for a run that its moves do not repeat', async () => {
    const sim = await createSim(election)
    sim.node('n1').process!.timeout = () => undefined
    await sim.advance(200)
    await expect(sim.end()).rejects.toThrow('the same moves have led to another run')
  })

  it.each(['end', 'copy', 'rewind'] as const)('does not lose a violation in %s', async (method) => {
    let ticks = 0
    const sim = await createSim(ticking(() => ++ticks))
    await sim.advance(100)
    expect(sim.violations).toHaveLength(1)
    await expect(method === 'rewind' ? sim.rewind(10) : sim[method]()).rejects.toThrow('led to another run')
    await sim.close()
  })

  it('copies a run that a check at its end has failed', async () => {
    const clients = callers('n1', { requests: 1, request: () => ({ f: 'read' }) })
    const servers = { count: 1, process: () => ({ serve: () => 'wrong' }) }
    const checks = [linearizable(register({ initial: 0 }))]
    const sim = await createSim(scenario({ name: 'late', servers, clients, checks, duration: 100 }), {
      plan: true,
    })
    while (await sim.step(100));
    const copy = await sim.copy()
    expect([copy.isOver, copy.violations, (await copy.end()).verdict]).toEqual([true, sim.violations, 'fail'])
    await sim.close()
  })

  it('stops at a nondeterministic call', async () => {
    const sim = await createSim(ticking(() => Math.random()))
    await sim.advance(100)
    expect([sim.now, sim.violations[0].check]).toEqual([10, 'determinism'])
    expect((await sim.end()).violations[0].check).toBe('determinism')
  })

  it('opens only what repeats a failure', async () => {
    for (const failure of [{}, { seed: 7, violations: [] }, { violation: {}, seeds: [7] }])
      await expect(createSim(election, { failure } as never)).rejects.toThrow('finding.failure')
    await expect(createSim(election, { failure: '{}' } as never)).rejects.toThrow('parseFailure')
    const script = (sim: any) => (sim.isolate('n1'), sim.advance(600))
    const ofStory = await run(story(election, script), { seed: 1 })
    await expect(createSim(election, { failure: ofStory })).rejects.toThrow('from a story')
    const sim = await createSim(election)
    await script(sim)
    const failure = await sim.end()
    await expect(createSim(election, { failure })).rejects.toThrow('pass sim.moves')
    await expect(run(election, { seed: 0, plan: failure.plan })).rejects.toThrow('pass sim.moves')
    await expect(recordFailure(election, failure as never)).rejects.toThrow('pass sim.moves')
    const watched = await (await createSim(election, { failure: await findFailure() })).end()
    const again = await createSim(election, { failure: watched, plan: undefined })
    expect((await again.end()).verdict).toBe('fail')
  })

  it('repeats a filter function that has state, and does not save it', async () => {
    const sim = await createSim(election)
    let calls = 0
    sim.loseAll(() => calls++ === 0)
    await sim.advance(100)
    expect(() => JSON.stringify(sim.moves)).toThrow('cannot be saved')
    expect(sim.toCode).toThrow('cannot be saved')
    await sim.advance(600)
    await sim.rewind(200)
    await sim.advance(600)
    expect((await sim.end()).verdict).toBe('fail')
  })

  it('saves requests that JSON cannot express', async () => {
    const sim = await createSim(store)
    const request = { all: [new Uint8Array([1]), NaN, -Infinity, -0, 5n, undefined, '~u'], none: undefined }
    await sim.ask('c1', request)
    expect(Object.isFrozen(request)).toBe(false)
    const fromJson = await createSim(store, { moves: JSON.parse(JSON.stringify(sim.moves)) })
    const fromCode = await createSim(store)
    await compile(sim.toCode())(fromCode)
    for (const one of [sim, fromJson, fromCode])
      expect((await one.end()).history[0].input).toStrictEqual(request)
  })

  it('rejects moves whose message is missing', async () => {
    const moves = [{ kind: 'lose', from: 'n1', to: 'n2', type: 'lead', nth: 0 }] as const
    await expect(createSim(election, { moves })).rejects.toThrow('is not under way')
  })

  it.each(['hold', 'loseAll'] as const)('ends %s with the faults of the plan', async (method) => {
    const sim = await createSim(store, { plan: true })
    sim[method]({ to: 'n1' })
    await sim.advance(201)
    expect(() => sim[method]()).toThrow(/has ended/)
    await sim.advance(60_000)
    expect((await sim.end()).verdict).toBe('pass')
  })

  it('lets time pass only while a call is awaited', async () => {
    const sim = await createSim(election)
    const loser = sim.advance(50)
    await Promise.race([sim.advance(5), loser])
    await sleep()
    expect(sim.now).toBe(5)
    await loser
    const later = sim.advance(10)
    await sleep()
    expect(sim.now).toBe(50)
    await later
    const done = () => undefined
    await Promise.all([sim.advance(1).then(done), sim.advance(2).then(done)])
    expect([sim.now, (await sim.end()).verdict]).toEqual([62, 'pass'])
  })

  it('reports a forgotten await', async () => {
    const sim = await createSim(election)
    void sim.advance(100)
    await expect(sim.advance(1)).rejects.toThrow('sim.advance: this call is not awaited')
    void sim.step()
    await expect(sim.end()).rejects.toThrow('sim.step: this call is not awaited')
    const rewinding = sim.rewind(0)
    expect(() => sim.advance(1)).toThrow('sim.rewind: this call is not awaited')
    await rewinding
    await sim.close()
  })

  it('rejects what is left of an earlier run', async () => {
    const sim = await createSim(store)
    const [node, response] = [sim.node('n1'), sim.ask('c1', 'work')]
    await sim.rewind(0)
    await sleep()
    await expect(response).rejects.toThrow('was rewound')
    expect(() => node.up).toThrow('from before a rewind')
    await sim.close()
    for (const call of [sim.step, sim.end, sim.copy, () => sim.rewind(0)])
      await expect(async () => call()).rejects.toThrow('was closed')
  })
})
