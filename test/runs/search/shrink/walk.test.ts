import { beforeAll, describe, expect, it } from 'vitest'
import {
  configure,
  ensure,
  type Env,
  nemesis,
  onlyFaults,
  type Plan,
  run,
  type RunResult,
  scenario,
} from 'seedbed'
import type { Fault } from 'seedbed/faults'
import { failureOf, shrink, type ShrinkProgress, type Shrunk } from 'seedbed/search'
import { RandomStreams } from '../../../../src/engine/kernel/index.js'
import { FaultBounds } from '../../../../src/runs/search/shrink/walk/bounds.js'
import { makeFaultsDeterministic } from '../../../../src/runs/search/shrink/walk/deterministic-faults.js'
import { isProbabilistic } from '../../../../src/runs/search/shrink/walk/link-faults.js'
import { replaceOverridesWithSeed } from '../../../../src/runs/search/shrink/walk/seed-search.js'
import { RandomTapePlayer, RandomTape } from '../../../../src/runs/search/shrink/walk/tape.js'
import { densePlan, DURATION, elections } from './elections.js'

/** Returns the first dense plan that fails in the second half of its run, after many elections. */
async function lateFailure(): Promise<RunResult> {
  for (let seed = 0; ; seed++) {
    const result = await run(elections, { seed, plan: densePlan(seed), trace: true })
    if (result.verdict === 'fail' && result.virtualMs > DURATION / 2) return result
  }
}

describe('shrinking a plan with more than 50 faults', () => {
  let failed: RunResult
  let shrunk: Shrunk
  beforeAll(async () => {
    failed = await lateFailure()
    shrunk = (await shrink(failureOf(failed, 'elections'), elections))!
  }, 120_000)

  it('leaves at most five faults and decisions, and no probabilistic fault', () => {
    const { before, after, failure } = shrunk
    expect(before.faults).toBeGreaterThan(50)
    expect(after.faults + after.decisions).toBeLessThanOrEqual(5)
    expect(failure.plan.faults.filter(isProbabilistic)).toEqual([])
    expect(shrunk.minimal).toBe(true)
  })

  it('gives a plan that replays, and that the repaired program passes', async () => {
    const { seed, plan, digest } = shrunk.failure
    const again = await run(elections, { seed, plan })
    expect([again.violations[0].check, again.digest]).toEqual(['one-leader', digest])
    expect((await run(elections, { seed, plan, parameters: { forgets: false } })).verdict).toBe('pass')
  })

  it('gives the same plan each time', async () => {
    expect(await shrink(failureOf(failed, 'elections'), elections)).toEqual(shrunk)
  })

  it.each([100, 1_000])('respects a limit of %i runs', async (runs) => {
    const limited = (await shrink(failureOf(failed, 'elections'), elections, { runs }))!
    expect(limited.runs).toBeLessThanOrEqual(runs)
    expect(limited.after.faults).toBeLessThan(limited.before.faults)
  })

  it('gives a failing plan with few faults if it is aborted during its random search', async () => {
    const signal = { aborted: false }
    const onRun = ({ size }: ShrinkProgress): void => void (signal.aborted ||= size.decisions > 0)
    const stopped = (await shrink(failureOf(failed, 'elections'), elections, { signal, onRun }))!
    expect([stopped.stopped, stopped.minimal]).toEqual([true, false])
    expect(stopped.after.faults).toBeLessThanOrEqual(10)
    const { seed, plan } = stopped.failure
    expect((await run(elections, { seed, plan })).violations[0].check).toBe('one-leader')
  })
})

it('reports the progress of a walk whose plan is still large', async () => {
  // A checksum of the order of messages changes with each removed fault, so plain removals soon stop helping.
  const process = (env: Env) => ({
    sum: 0,
    isLate: false,
    start: () => env.setTimer('send', 150),
    timeout() {
      for (const peer of env.peers) env.send(peer, this.sum)
      env.setTimer('send', 150)
    },
    receive(sum: number, from: string) {
      this.sum = (this.sum * 31 + sum + Number(from[1])) % 211
      this.isLate = env.now() > 4500
    },
  })
  const order = scenario({
    name: 'order',
    servers: { count: 3, process },
    faults: nemesis({ except: ['crash'] }),
    duration: 5000,
    checks: [ensure('no-rare-sum', ({ n1 }) => !(n1.isLate && n1.sum === 7))],
  })
  const ahead = new Set<number>()
  const signal = { aborted: false }
  const onRun = ({ size, smallest }: ShrinkProgress): void => {
    if (size.faults < smallest!.plan.faults.length) signal.aborted = ahead.add(size.faults).size >= 3
  }
  for (let seed = 0; seed < 500 && !signal.aborted; seed++) {
    const result = await run(order, { seed, quiet: true })
    if (result.verdict === 'fail' && result.plan.faults.length > 24)
      await shrink({ ...result, violation: result.violations[0] }, order, { onRun, signal })
  }
  expect(ahead.size).toBe(3)
}, 60_000)

describe('makeFaultsDeterministic', () => {
  it.each([1, 2, 3])(
    'replaces probabilistic faults without changing any delivery, for seed %i',
    async (seed) => {
      const arrivals = ({ trace }: RunResult): string[] =>
        [...trace!]
          .filter(({ kind }) => kind === 'deliver')
          .map(({ at, node, peer, n }) => `${at} ${peer}>${node} ${n}`)
      const plan = densePlan(seed)
      const original = await run(elections, { seed, plan, trace: true })
      const faults = makeFaultsDeterministic(plan.faults, original.trace!, new RandomStreams(seed), DURATION)
      expect(faults.filter(isProbabilistic)).toEqual([])
      const definite = await run(elections, { seed, plan: { ...plan, faults }, trace: true })
      expect(arrivals(definite)).toEqual(arrivals(original))
    },
  )
})

describe('RandomTape, which replays recorded random numbers', () => {
  const STREAM = 'node/n1/0/election'
  /** Draws from one stream at these times. */
  function play(
    tape: RandomTape,
    times: readonly number[],
    stream = STREAM,
  ): { values: number[]; player: RandomTapePlayer } {
    const player = new RandomTapePlayer(tape, 1_000, false, true)
    let now = 0
    const random = new RandomStreams(
      1,
      [],
      player.steering(() => now),
    ).get(stream)
    return { player, values: times.map((time) => ((now = time), random.next())) }
  }
  const { values: recorded, player } = play(new RandomTape(), [0, 100, 200, 200])
  const tape = player.recorded

  it('returns the numbers recorded at the nearest time, also after a node restart', () => {
    expect(play(tape, [3, 195, 195], 'node/n1/4/election').values).toEqual([
      recorded[0],
      ...recorded.slice(2),
    ])
  })

  it('changes a number slightly if it is used again, so that identifiers differ', () => {
    const [first, second] = play(tape, [100, 110]).values
    expect(second).not.toBe(first)
    expect(second).toBeCloseTo(first, 4)
  })

  it('does not reuse numbers after the fault phase', () => {
    const [first, second] = play(tape, [1_100, 1_200]).values
    expect(Math.abs(second - first)).toBeGreaterThan(0.01)
  })

  it('keeps the latest numbers of a period that is cut out', () => {
    const cut = tape.retimed((time) => Math.max(0, time - 150))
    expect(play(cut, [0, 50]).values).toEqual([recorded[1], recorded[2]])
  })

  it('returns overrides with which a seed draws the same numbers', () => {
    const { values, player: played } = play(tape, [190, 210])
    const random = new RandomStreams(99, played.overrides).get(STREAM)
    expect([random.next(), random.next()]).toEqual(values)
  })
})

describe('replaceOverridesWithSeed', () => {
  it('finds a one-in-a-thousand seed that replaces all overrides, in fewer than 150 runs', async () => {
    const streams = ['a', 'b', 'c', 'd', 'e'].map((name) => `node/n1/0/${name}`)
    let runs = 0
    const fails = ({ chanceOf = 0, overrides }: Plan): Promise<boolean> => {
      const random = new RandomStreams(chanceOf, overrides)
      runs++
      return Promise.resolve(streams.slice(0, 3).every((stream) => random.get(stream).next() < 0.1))
    }
    const overrides = streams.map((stream) => ({ stream, n: 0, value: 0.05 }))
    const plan = await replaceOverridesWithSeed({ faults: [], operations: [], overrides }, fails, () => false)
    expect(plan.overrides).toEqual([])
    expect(await fails(plan)).toBe(true)
    expect(runs).toBeLessThan(150)
  })
})

describe('FaultBounds, which keeps shrink candidates within the original faults', () => {
  const pause = (node: string, at: number, until: number): Fault => ({ fault: 'pause', node, at, until })
  const clog = (from: string, until: number): Fault => ({
    fault: 'clog',
    from: [from],
    to: ['n3'],
    at: 0,
    until,
  })
  const loss = (from: string, rate: number): Fault => ({
    fault: 'loss',
    from: [from],
    to: ['n3'],
    at: 0,
    rate,
  })
  const cut: Fault = { fault: 'partition', shape: 'custom', groups: [['n2'], ['n3']], oneWay: true, at: 0 }
  const original = [pause('n1', 0, 100), pause('n2', 200, 250), clog('n1', 300), loss('n2', 0.1)]
  const parts = elections.options(configure(elections, {}))

  it.each<[string, boolean, Fault[]]>([
    ['the original faults', true, original],
    ['a cut of a link that lost messages', true, [cut]],
    ['a loss on a link that only delayed messages', false, [loss('n1', 1)]],
    ['a longer delay', false, [clog('n1', 400)]],
    ['a longer pause', false, [pause('n2', 0, 150)]],
    ['more servers down at once', false, [pause('n1', 0, 100), pause('n2', 50, 100)]],
  ])('allows %s: %s', (_, isAllowed, faults) => {
    expect(new FaultBounds(original, parts, DURATION).allows(faults, DURATION)).toBe(isAllowed)
  })

  it('allows no fault kind outside the fault model', () => {
    const narrow = { ...parts, faultModel: onlyFaults('pause', 'links') }
    expect(new FaultBounds(original, narrow, DURATION).allows([cut], DURATION)).toBe(false)
  })
})
