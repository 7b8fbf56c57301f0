// Each gap has a test that leaves it, and a similar one that passes.
import * as fc from 'fast-check'
import { beforeEach, describe, expect, it } from 'vitest'
import { at, callers, ensure, nemesis, scenario, services, sometimes, story, variant } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { explore, worldModel } from 'seedbed/explore'
import { holds, planFor } from 'seedbed/fast-check'
import { campaign } from 'seedbed/search'
import { listSettledEntries } from '../../../src/runs/search/more-seeds.js'
import { findOperationGaps } from '../../../src/runs/search/operation-gaps.js'
import { limitFurtherSeeds } from '../../further-seeds.js'

const entriesOf = ({ reasons }) => reasons.map(({ kind, gap }) => (gap ? `${gap.code}:${gap.subject}` : kind))
const judged = async (one, options) => entriesOf(await judgeCampaign(one, { seeds: 3, ...options }))
const single = (process, parts) =>
  scenario({ name: 'single', servers: { count: 1, process }, duration: 100, checks: [], ...parts })

/** Has `luck` below 0.02 in about one of 50 seeds. */
const lucky = (env) => ({ luck: env.random('luck').next() })
const below = (limit) => sometimes('lucky', () => ({ changed: ({ process }) => process?.luck < limit }))

describe('a required state', () => {
  it('is a gap for any number of seeds, unless further seeds reach it', async () => {
    expect(await judged(single(lucky, { sometimes: [below(0)] }))).toEqual(['unreached-state:lucky'])
    const { verdict, result } = await judgeCampaign(single(lucky, { sometimes: [below(0.02)] }), { seeds: 3 })
    expect([verdict, result.runs, result.reached]).toEqual(['pass', 3, { lucky: 0 }])
  })

  it('fails the test if a further seed violates a check', async () => {
    const checks = [{ ...ensure('unlucky', ({ n1 }) => n1.luck > 0.02), alteredData: false }]
    const rare = single(lucky, { sometimes: [below(0)], checks })
    expect(await judged(rare, { from: 1 })).toEqual(['violation'])
  })

  it('makes a fast-check property undecided, unless further seeds reach it', async () => {
    const check = (limit) =>
      fc.assert(fc.asyncProperty(planFor(single(lucky, { sometimes: [below(limit)] })), holds), {
        numRuns: 3,
        seed: 1,
        endOnFailure: true,
        includeErrorInReport: true,
      })
    await expect(check(0)).rejects.toThrow("untested: ['unreached-state:lucky']")
    await check(0.02)
  })
})

describe('the option untested', () => {
  beforeEach(limitFurtherSeeds)

  const never = single(lucky, { sometimes: [below(0)] })

  it('allows exactly one gap, also in a variant', async () => {
    const allowing = (entry) => judged(variant(never, { untested: [entry] }))
    expect(await allowing('unreached-state:lucky')).toEqual([])
    expect(await allowing('unreached-state:other')).toEqual(['unreached-state:lucky'])
  })

  it('allows no violation', async () => {
    const checks = [ensure('never', () => false)]
    expect(await judged(single(lucky, { checks, untested: ['check-cannot-fail:never'] }))).toEqual([
      'violation',
    ])
  })

  it.each([
    [true, 'must be an array'],
    [['unreached-state'], "of the form 'code:subject'"],
    [['unreached-state:'], "of the form 'code:subject'"],
    [['unreached-stat:x'], 'did you mean "unreached-state"?'],
  ])('rejects %j', async (untested, message) => {
    await expect(async () => judged(single(lucky, { untested }))).rejects.toThrow(message)
  })
})

describe('a long timer', () => {
  const timed = (start, timeout = () => {}) =>
    single((env) => ({ start: () => start(env), timeout: (name) => timeout(env, name) }))
  const WEEK = 604_800_000

  it.each([
    ['never fires', ['timer-never-fires:expire'], timed((env) => env.setTimer('expire', WEEK))],
    ['fires in a long run', [], timed((env) => env.setTimer('expire', 3_600_000))],
    [
      'is always restarted',
      ['timer-never-fires:expire'],
      timed(
        (env) => env.setTimer('tick', 0),
        (env) => (env.setTimer('expire', WEEK), env.setTimer('tick', 10)),
      ),
    ],
    [
      'has a generated name',
      ['timer-never-fires:expire'],
      timed((env) => env.setTimer(`expire-${env.random('id').int(0, 999)}`, WEEK)),
    ],
    ['is a sleep', ['timer-never-fires:gaps.test.js:days'], timed((env) => void env.sleep(WEEK))],
    ['fires', [], timed((env) => env.setTimer('expire', 90))],
    ['is cancelled', [], timed((env) => (env.setTimer('expire', 500), env.cancelTimer('expire')))],
    [
      'is the last step of a backoff',
      [],
      timed(async (env) => {
        for (let ms = 10; ; ms *= 3) await env.sleep(ms)
      }),
    ],
    [
      'waits in a story',
      [],
      story(
        timed((env) => env.setTimer('expire', 500)),
        (sim) => sim.advance(1),
      ),
    ],
  ])('that %s gives %j', async (_, entries, one) => expect(await judged(one)).toEqual(entries))
})

describe('operations', () => {
  beforeEach(limitFurtherSeeds)

  const shop = (serve, parts) =>
    scenario({
      name: 'shop',
      servers: services({ shop: (env) => ({ serve: (request) => serve(request, env) }) }),
      clients: callers('shop', { request: ({ n }) => ({ f: n % 2 ? 'buy' : 'sell' }) }),
      faults: [at(300).pause('shop').until(320)],
      duration: 400,
      checks: [],
      ...parts,
    })
  const unless = (isFine) => {
    if (!isFine) throw new Error('no')
    return 'done'
  }

  it.each([
    ['all succeed', [], shop(() => 'done')],
    ['of one kind fail', ['operation-never-succeeds:sell'], shop(({ f }) => unless(f === 'buy'))],
    [
      'of one kind succeed late',
      ['success-only-after-faults:sell'],
      shop(({ f }, env) => unless(f === 'buy' || env.uptime() > 400)),
    ],
    [
      'mostly fail without faults',
      ['few-successes:operations'],
      shop((_, env) => unless(env.random('ok').chance(0.1))),
    ],
    ['mostly fail under faults', [], shop(() => 'done', { faults: [at(20).crash('shop').lasting(380)] })],
  ])('that %s give %j', async (_, entries, one) => expect(await judged(one, { seeds: 10 })).toEqual(entries))

  it('that mostly fail show their commonest error, and need no further seeds', async () => {
    const { reasons, result } = await judgeCampaign(
      shop((_, env) => unless(env.random('ok').chance(0.1))),
      { seeds: 10 },
    )
    expect(reasons[0].message).toMatch(/The commonest error is: .*no\n/)
    expect(listSettledEntries(result)).toEqual(['few-successes:operations'])
  })

  const sending = (request, isFine, parts) =>
    shop((one) => unless(isFine(JSON.stringify(one))), { clients: callers('shop', { request }), ...parts })
  it.each([
    ['sell', (action) => ({ action })],
    ['sell', (name) => ({ body: { name } })],
    ['sell', (name) => [name, 'now']],
    ['sell', (name) => name],
    ['POST /sell/*', (name, n) => ({ method: 'POST', path: `/${name}/${n}` })],
    ['the first field sell', (name, n) => ({ [name]: 100 + n })],
    ['code 7', (name) => ({ code: name === 'buy' ? 1 : 7 })],
  ])('of the kind "%s" fail, however a request names it', async (subject, spell) => {
    const request = ({ n }) => spell(n % 2 ? 'buy' : 'sell', n)
    const one = sending(request, (text) => !/sell|"code":7/.test(text))
    expect(findOperationGaps(await campaign(one, { seeds: 3 }))).toMatchObject([
      { code: 'operation-never-succeeds', subject },
    ])
  })

  it('that fail only for some ids or with an option, or belong to an untested kind, give no gap', async () => {
    const numbered = ({ client, n }) => ({ id: `${client}-${n}` })
    expect(await judged(sending(numbered, (text) => !text.includes('-3')))).toEqual([])
    const forged = ({ n }) => ({ action: 'buy', ...(n % 3 === 0 && { token: 'forged' }) })
    expect(await judged(sending(forged, (text) => !text.includes('forged')))).toEqual([])
    const request = ({ n }) => (n % 2 ? { f: 'buy' } : { f: 'sell', when: 'now' })
    const untested = ['operation-never-succeeds:sell']
    expect(await judged(sending(request, (text) => !text.includes('sell'), { untested }))).toEqual([])
  })
})

describe('a malformed test', () => {
  const jobs = () => ({ jobs: [2, 1] })
  const checking = (holds) => single(jobs, { checks: [ensure('own', holds)] })

  it.each([
    // eslint-disable-next-line typescript/no-misused-promises -- this is the mistake
    ['calls an async function', checking(({ n1 }) => [n1].every(async (one) => !one.jobs))],
    ['changes the state', checking(({ n1 }) => n1.jobs.sort()[0] === 1)],
    ['is never drawn', single(jobs, { faults: nemesis({ only: ['crash', 'partition'] }) })],
    ['servers.quorum', single(jobs, { servers: { count: 1, quorum: 2, process: jobs } })],
  ])('is an error that says "%s"', async (message, one) => {
    await expect(judged(one)).rejects.toMatchObject({
      name: 'InputError',
      message: expect.stringContaining(message),
    })
  })
})

describe('an exploration', () => {
  class Timed {
    leads = false
    constructor(env) {
      this.env = env
    }
    start() {
      this.env.setTimer('lead', 100)
    }
    timeout() {
      this.term = 1
    }
  }
  const gapsOf = (model) => explore(model).gaps.map(({ code, subject }) => `${code}:${subject}`)
  const world = (field, options) =>
    worldModel({
      name: 'timed',
      servers: { count: 1, process: Timed },
      budgets: { timers: { lead: 1 } },
      properties: [{ name: 'calm', holds: ({ nodes }) => nodes[0].process?.[field] !== true }],
      ...options,
    })
  const counter = (holds, kind = 'always') => ({
    name: 'counter',
    initial: () => [{ count: 0 }],
    successors: ({ count }, visit) => void (count < 2 && visit('add', { count: count + 1 })),
    key: ({ count }) => count,
    properties: [{ name: 'own', kind, holds }],
  })

  it.each([
    ['a timer without a budget', ['timer-never-fires:lead'], world('leads', { budgets: {} })],
    ['a budget of 0', [], world('leads', { budgets: { timers: { lead: 0 } } })],
    ['an unknown field of a process', ['check-unknown-field:leader'], world('leader')],
    ['a field that appears later', [], world('term')],
    ['an allowed gap', [], world('leader', { untested: ['check-unknown-field:leader'] })],
    ['an unknown field of a state', ['check-unknown-field:cuont'], counter((state) => !(state.cuont > 1))],
    ['an unreached state', ['unreached-state:own'], counter(({ count }) => count > 5, 'sometimes')],
  ])('with %s has the gaps %j', (_, entries, model) => {
    expect([gapsOf(model), explore(model).verdict]).toEqual([
      entries,
      entries.length > 0 ? 'undecided' : 'pass',
    ])
  })
})
