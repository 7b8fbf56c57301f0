// A check, a fault or an option that did nothing is a gap. Each case has a similar one without a gap.
import * as fc from 'fast-check'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import { at, callers, embed, ensure, run, scenario, services, settles, sometimes, story } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { holds, planFor, workloadFor } from 'seedbed/fast-check'
import { raft, raftClient, raftInvariants } from 'seedbed/protocols/raft'
import { campaign, summarize } from 'seedbed/search'
import { limitFurtherSeeds } from '../../further-seeds.js'

beforeEach(limitFurtherSeeds)

const entryOf = ({ code, subject }) => `${code}:${subject}`
async function gapsOf(one) {
  const { reasons } = await judgeCampaign(one, { seeds: 3 })
  return reasons.map(({ gap, message }) => (gap ? entryOf(gap) : message))
}

const ticking = (env) => ({
  ticks: 0,
  start: () => env.setTimer('tick', 10),
  timeout() {
    this.ticks++
    if (env.id === 'n1') env.send('n2', 'tick')
    this.start()
  },
  receive() {},
})
const clocks = (parts) =>
  scenario({ name: 'clocks', servers: { count: 3, process: ticking }, duration: 100, checks: [], ...parts })

describe('a check that names a server', () => {
  const ofTwo = ensure('few', ({ n1, n2 }) => n1.ticks + n2.ticks < 1000)
  const killed = [at(50).kill('n1')]

  it.each([
    ['is killed', ofTwo, killed, ['check-skipped:few']],
    ['never restarts', ofTwo, [at(50).crash('n2')], ['check-skipped:few']],
    ['is killed after the last event', ofTwo, [at(99.9).kill('n2')], ['check-skipped:few']],
    ['restarts', ofTwo, [at(50).crash('n1').lasting(20)], []],
    ['is the only one that it reads', ensure('few', ({ n1 }) => n1.ticks < 1000), killed, []],
    ['runs, while another is killed', ofTwo, [at(50).kill('n3')], []],
  ])('which %s', async (_, check, faults, gaps) => {
    expect(await gapsOf(clocks({ checks: [check], faults }))).toEqual(gaps)
  })

  it('is a gap of settles also in a story', async () => {
    const checks = [settles('ticks', ({ n1 }) => n1.ticks > 0, { within: 50 })]
    const killing = (node) =>
      story(clocks({ checks }), (sim) => (sim.inject('kill', { node }), sim.advance(20)))
    expect(await gapsOf(killing('n1'))).toContainEqual(
      expect.stringContaining('the servers that ticks reads'),
    )
    expect(await gapsOf(killing('n3'))).toEqual([])
  })

  it('is listed by run, unless the scenario allows it, and other runs can close it', async () => {
    const result = await run(clocks({ checks: [ofTwo], faults: killed }), { seed: 1 })
    expect([result.verdict, result.gaps.map(entryOf)]).toEqual(['pass', ['check-skipped:few']])
    expect(summarize(result).gaps).toBeUndefined()
    const allowed = clocks({ checks: [ofTwo], faults: killed, untested: ['check-skipped:few'] })
    expect((await run(allowed, { seed: 1 })).gaps).toBeUndefined()
  })
})

describe('run and campaign', () => {
  it.each([
    [({ n1 }) => !(n1.tikcs > 1000), ['check-unknown-field:tikcs']],
    [({ n1 }) => !(n1.ticks > 1000), undefined],
  ])('list a misspelt field: %s', async (condition, gaps) => {
    const one = clocks({ checks: [ensure('few', condition)] })
    expect((await run(one, { seed: 1 })).gaps?.map(entryOf)).toEqual(gaps)
    expect((await campaign(one, { seeds: 2 })).gaps?.map(entryOf)).toEqual(gaps)
  })

  it('a campaign of 100 runs lists an unreached state', async () => {
    const one = clocks({ sometimes: [sometimes('never', () => ({ changed: () => false }))] })
    expect((await campaign(one, { seeds: 100 })).gaps.map(entryOf)).toEqual(['unreached-state:never'])
  })
})

describe('a fault of a story', () => {
  const played = (begin, parts) => story(clocks(parts), (sim) => (begin(sim), sim.advance(50)))
  const arm = (sim, afterEffects) => sim.inject('crash', { node: 'n1', afterEffects })

  it.each([
    ['a crash that stays armed', 1, (sim) => arm(sim, 99)],
    ['a crash that occurs', 0, (sim) => arm(sim, 1)],
    ['an armed crash beside another fault', 1, (sim) => [sim.crash('n3'), arm(sim, 99)]],
    [
      'a line with one effective fault',
      0,
      (sim) => ['n1', 'n3'].map((from) => sim.inject('loss', { from, rate: 1 })),
    ],
    ['a loss on a silent link', 1, (sim) => sim.inject('loss', { from: 'n3', to: 'n1', rate: 1 })],
    ['only an idle partition', 1, (sim) => sim.isolate('n3')],
    ['an idle partition around a restart', 0, (sim) => [sim.isolate('n3'), sim.restart('n3')]],
  ])('%s gives %i gaps', async (_, count, begin) => {
    expect(await gapsOf(played(begin))).toEqual(
      Array(count).fill(expect.stringMatching(/^ineffective-script:sim\./)),
    )
  })

  it('may be a written fault of the scenario', async () => {
    const faults = [at(10).partition(['n3'], ['n1', 'n2'])]
    expect(await gapsOf(played(() => {}, { faults }))).toEqual(['ineffective-script:partition at 10'])
  })

  it.each(['hold', 'loseAll'])('is counted if it is sim.%s', async (method) => {
    const { faults } = await run(
      played((sim) => [sim[method]({ to: 'n2' }), sim[method](() => false)]),
      { seed: 1 },
    )
    expect(faults).toEqual({ [`sim.${method}`]: { injected: 2, effective: 1 } })
  })
})

describe('an option of an embedded protocol', () => {
  function embedding(options, members, toServers = (process) => ({ count: 3, process })) {
    const log = embed('log', { server: raft(options), client: raftClient(), ...(members && { members }) })
    const process = log.into((_env, part) => ({ serve: (request) => part.ask(request) }))
    const clients = callers('n1', { request: () => ({ f: 'put', key: 'a', value: 1 }) })
    return scenario({
      name: 'log',
      servers: toServers(process),
      clients,
      duration: 1000,
      checks: log.checks(raftInvariants),
    })
  }
  const snapshots = (one) =>
    one
      .options({})
      .sometimes.map(({ name }) => name)
      .filter((name) => name.includes('snapshot'))

  it('requires a state of each group, also among services', () => {
    const options = { snapshotThreshold: 2 }
    expect(snapshots(embedding({}))).toEqual([])
    expect(snapshots(embedding(options, { a: ['n1'], b: ['n2', 'n3'] }))).toEqual([
      'a snapshot taken in log-a',
      'a snapshot taken in log-b',
    ])
    expect(snapshots(embedding(options, undefined, (n1) => services({ n1, n2: n1 })))).toEqual([
      'a snapshot taken in log',
    ])
  })

  it('reaches that state if it is used', async () => {
    const reachedBy = async (snapshotThreshold) =>
      (await run(embedding({ snapshotThreshold }), { seed: 1 })).reached
    expect(await reachedBy(2)).toContain('a snapshot taken in log')
    expect(await reachedBy(10_000)).not.toContain('a snapshot taken in log')
  })
})

describe('a fast-check property', () => {
  /** Reaches its state only with at least `needed` servers. */
  const needing = (needed) =>
    scenario({
      name: 'sized',
      parameters: { count: 2, isBroken: false },
      build: ({ count, isBroken }) => ({
        servers: { count, process: ticking },
        duration: 20,
        checks: isBroken ? [ensure('never', () => false)] : [],
        sometimes: [sometimes('large', () => ({ changed: ({ id }) => id === `n${needed}` }))],
      }),
    })
  const counts = fc.integer({ min: 2, max: 3 })
  const assertOf = (trials, numRuns = 8) => fc.assert(fc.asyncProperty(trials, holds), { numRuns, seed: 1 })
  const GAP = "untested: ['unreached-state:large']"

  it.each([
    [
      'generated parameters',
      (needed, one = needing(needed)) => counts.chain((count) => planFor(one, { count })),
    ],
    ['a scenario for each trial', (needed) => counts.chain((count) => planFor(needing(needed), { count }))],
    ['workloadFor', (needed) => workloadFor(needing(needed), { count: 3 })],
  ])('reports its gaps with %s', async (_, trialsOf) => {
    await expect(assertOf(trialsOf(4))).rejects.toThrow(GAP)
    await assertOf(trialsOf(3))
  })

  it('does not depend on other properties of its scenario', async () => {
    const one = needing(3)
    await expect(assertOf(planFor(one, { isBroken: true }))).rejects.toThrow('Property failed')
    await assertOf(planFor(one, { count: 3 }))
    await expect(assertOf(planFor(one))).rejects.toThrow(GAP)
  })

  it('tests trials for shared state, and reports what that test has left out', async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
    const of = (start) => {
      const servers = { count: 2, process: (env) => ({ start: () => start(env) }) }
      return planFor(scenario({ name: 'sharing', servers, duration: 100, checks: [] }))
    }
    const table = new Map(Array.from({ length: 20_000 }, (_, i) => [i, i]))
    try {
      await assertOf(
        of((env) => void table.set(env.id, 0)),
        5,
      )
      expect(warn.mock.calls.join()).toContain('not examined: shared state in table of idle-parts.test.js')
    } finally {
      warn.mockRestore()
    }
    let holder
    const trials = of((env) => env.note('holder', (holder ??= env.id)))
    const { errorInstance } = await fc.check(fc.asyncProperty(trials, holds), {
      numRuns: 2,
      endOnFailure: true,
      seed: 1,
    })
    expect(errorInstance.message).toContain('holder of idle-parts.test.js carries data between servers')
  })
})
