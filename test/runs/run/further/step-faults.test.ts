import assert from 'node:assert'
import { describe, expect, it } from 'vitest'
import {
  at,
  callers,
  Durable,
  ensure,
  type Env,
  nemesis,
  operator,
  rarely,
  run,
  scenario,
  type ScenarioOptions,
  services,
  setting,
  type Sim,
  story,
} from 'seedbed'
import { failureOf } from 'seedbed/search'
import { searchNearby } from '../../../../src/runs/search/nearby/search.js'
import { describeTriedFaults } from '../../../../src/runs/run/further/extra-fault-counts.js'

/** A scenario with one server, which is wrong when its field `isBroken` is true. */
const single = (store: (env: Env) => object, faults: ScenarioOptions['faults']) =>
  scenario({
    name: 'single',
    servers: services({ store }),
    clients: callers('store', { count: 1, requests: 1, timeout: 100, request: () => 'ping' }),
    faults,
    duration: 2000,
    checks: [ensure('whole', ({ store }: any) => !store.isBroken)],
  })

const pay = async (sim: Sim) => {
  await sim.ask('c1', 'pay')
  await sim.advance(100)
}

const disturbed = (of: ReturnType<typeof single>, script: (sim: Sim) => unknown = pay) =>
  run(story(of, script, { furtherFaults: 1 }), { seed: 0 })

const crashes = nemesis({ only: ['crash'] })

describe('the points at which furtherFaults injects faults into a scripted test', () => {
  /** Writes batches from a timer, and cannot resume after one of them. */
  const trimming = (fatal: number, all: number) => (env: Env) => {
    const batches = new Durable(env, 'batches', 0)
    return {
      isBroken: batches.value === fatal,
      serve: (request: string) => void (request === 'pay' && env.setTimer('trim', 50 / all)),
      timeout() {
        batches.set(batches.value + 1)
        if (batches.value < all) env.setTimer('trim', 50 / all)
      },
    }
  }

  it.each([1, 3, 4])('include a restart after write %i of a repeating timer', async (fatal) => {
    expect((await disturbed(single(trimming(fatal, 5), crashes))).verdict).toBe('fail')
  })

  it('are counted as skipped beyond the limit on repetitions', async () => {
    const skipped = async (all: number) => {
      return (await disturbed(single(trimming(-1, all), nemesis({ only: ['duplicate'] })))).tried!
        .skippedSteps
    }
    // The first write and 100 repetitions have faults. The other 10 and the starts of both nodes have none.
    expect([await skipped(5), await skipped(111)]).toEqual([0, 12])
  })

  it('include a second restart, which exposes recovery code that destroys its own data', async () => {
    const consuming = (env: Env) => {
      const paid = new Durable(env, 'paid', false)
      const copy = new Durable(env, 'copy', false)
      return {
        isBroken: paid.value && !copy.value,
        start: () => copy.set(false),
        serve: (request: string) => void (request === 'pay' && (copy.set(true), paid.set(true))),
      }
    }
    const { plan } = await disturbed(single(consuming, crashes))
    expect(plan.furtherFaults).toMatchObject([{ fault: 'crash' }, { fault: 'crash' }])
  })
})

describe('the fault sizes that furtherFaults tries', () => {
  it.each([
    ['just past a timer', 700, 800],
    ['past a limit without a timer', 30_000, Infinity],
  ])('include a clock jump %s', async (_, least, most) => {
    const leasing = (env: Env) => ({
      isBroken: false,
      serve: () => (env.setTimer('lease', 700), env.setTimer('look', 20)),
      timeout(this: { isBroken: boolean }) {
        const skew = env.now() - env.uptime()
        this.isBroken = skew > least && skew < most
      },
    })
    expect((await disturbed(single(leasing, nemesis({ only: ['clock-jump'] })))).verdict).toBe('fail')
  })

  it('include only two clock jumps if the process never reads its clock', async () => {
    const { tried } = await disturbed(single(() => ({ serve() {} }), nemesis({ only: ['clock-jump'] })))
    expect(tried!.listed).toBe(2)
  })

  it.each([true, false])(
    'include a duplicate that arrives after the receiver has changed state (buggy receiver: %s)',
    async (isWrong) => {
      const moody = (env: Env) => ({
        mood: 'calm',
        isBroken: false,
        payments: 0,
        serve(this: any, request: string) {
          if (request !== 'pay') return
          if (this.payments++ === 0) env.setTimer('turn', 60)
          else this.isBroken = isWrong && this.mood === 'cross'
        },
        timeout(this: any) {
          this.mood = this.mood === 'calm' ? 'cross' : 'tired'
          if (this.mood === 'cross') env.setTimer('turn', 15)
        },
      })
      const { verdict } = await disturbed(single(moody, nemesis({ only: ['duplicate', 'latency'] })))
      expect(verdict).toBe(isWrong ? 'fail' : 'pass')
    },
  )
})

it('furtherFaults delays a duplicate past a server timer that is longer than all call timeouts', async () => {
  const forgetful = (env: Env) => ({
    isBroken: false,
    forgotten: 0,
    serve(this: any, request: string) {
      if (request !== 'pay') return
      this.isBroken = this.forgotten > 0
      env.setTimer('forget', 900)
    },
    timeout(this: any) {
      this.forgotten++
    },
  })
  const { plan } = await disturbed(single(forgetful, nemesis({ only: ['duplicate', 'latency'] })))
  expect(plan.furtherFaults).toMatchObject([{ fault: 'duplicate' }, { extra: { ms: 925 } }])
})

describe('setting() and rarely() in scripted tests and in searches of similar plans', () => {
  const batching = (wrong: readonly number[]) => (env: Env) => ({
    isBroken: false,
    serve(this: { isBroken: boolean }) {
      const batch = setting(env, 'batch', [64, 1, 2, 3, 4, 5, 6, 7])
      this.isBroken = wrong.includes(batch)
      return batch
    },
  })
  const fixed = at(0).fault('setting', { name: 'batch', value: 1 })

  it.each([64, 2, 7])('furtherFaults finds a bug that needs the setting value %i', async (wrong) => {
    expect((await disturbed(single(batching([wrong]), crashes))).verdict).toBe('fail')
  })

  it('searchNearby tries the other values of a setting within its first 20 runs', async () => {
    const plan = { faults: [], operations: [{ id: 1, client: 'c1', at: 0, input: 'pay' }], duration: 50 }
    const failed = await run(single(batching([64]), crashes), { seed: 0, plan, trace: true })
    const nearby = await searchNearby(failureOf(failed, 'single'), single(batching([7]), crashes))
    expect(nearby.failed!.plan.faults).toContainEqual(expect.objectContaining({ name: 'batch', value: 7 }))
    expect(nearby.runs).toBeLessThan(20)
  })

  it('a value pinned in faults stays fixed, and does not count towards the fault limit of a nemesis', async () => {
    const of = single(batching([64, 2, 3, 4, 5, 6, 7]), [nemesis({ only: ['crash'], most: 1 }), fixed])
    expect((await disturbed(of)).verdict).toBe('pass')
  })

  it('a rarely() branch pinned to probability 1 is taken during a scripted test', async () => {
    const always = at(0).fault('setting', { name: 'detour', probability: 1 })
    const of = single((env) => ({ serve: () => rarely(env, 'detour') }), [nemesis(), always])
    const asked = story(of, async (sim: Sim) => (await sim.ask('c1', 'pay')) === true)
    expect((await run(asked, { seed: 0 })).verdict).toBe('pass')
  })

  it('furtherFaults still tries operator commands if a setting is pinned', async () => {
    const obeying = () => ({
      isBroken: false,
      serve() {},
      operate(this: { isBroken: boolean }) {
        this.isBroken = true
      },
    })
    const commands = operator({ every: [500, 900], gives: () => ({ node: 'store', command: 'break' }) })
    expect((await disturbed(single(obeying, [crashes, commands, fixed]))).verdict).toBe('fail')
  })
})

describe('the summary of a passing furtherFaults search', () => {
  it.each([
    [false, 0],
    [true, 1],
  ])(
    'counts failed assertions, but not waits that a fault prevented (non-idempotent server: %s)',
    async (addsTwice, count) => {
      const counter = () => {
        let sum = 0
        return { serve: (request: string) => (request === 'pay' && (addsTwice || sum === 0) ? ++sum : sum) }
      }
      const { tried } = await disturbed(
        single(counter, nemesis({ only: ['duplicate', 'loss'] })),
        async (sim) => {
          await pay(sim)
          assert.equal(await sim.ask('c1', 'ping'), 1)
        },
      )
      expect(tried!.failedAssertions).toBe(count)
    },
  )

  it('states the numbers of tried and skipped faults', () => {
    const all = { steps: 40, listed: 990, singles: 990, pairs: 0 }
    expect(describeTriedFaults(all)).toBe('tried 990 further faults at 40 steps')
    expect(
      describeTriedFaults({ ...all, singles: 853, pairs: 2000, skippedSteps: 12, failedAssertions: 3 }),
    ).toBe(
      'tried 853 further faults at 40 steps (137 faults and 12 steps skipped) and 2,000 pairs; 3 broke an assertion',
    )
  })
})
