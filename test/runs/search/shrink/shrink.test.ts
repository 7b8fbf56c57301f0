import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import {
  always,
  constant,
  run,
  scenario,
  type Env,
  type Mutant,
  type Plan,
  type Process,
  type Scenario,
} from 'seedbed'
import {
  hunt,
  parseFailure,
  replay,
  shrink,
  type Failing,
  type ShrinkProgress,
  type Shrunk,
} from 'seedbed/search'
import { mutants, scenarios } from 'seedbed/scenarios'
import { adding, forgetful } from '../broken.js'

/** Returns the failure of a seed, or the first where none is known. */
async function found(of: Scenario, mutant: Mutant, seed?: number): Promise<Failing> {
  const { caught } =
    seed === undefined ? await hunt(of, mutant, { runs: 300 }) : { caught: await run(of, { seed, mutant }) }
  return { ...caught!, violation: caught!.violations.find(({ check }) => check === mutant.caughtBy)! }
}

const known = (name: string): [Scenario, Mutant] => {
  const mutant = mutants.find((one) => one.name === name)!
  return [scenarios.find((one) => one.name === mutant.scenario)!, mutant]
}

const cases: [string, Scenario, Mutant, number?][] = [
  ['forgetful', adding, forgetful],
  ['saga-pivot-abandoned', ...known('saga-pivot-abandoned'), 60_001],
]

/** The plan, less one of what it says, in all ways. */
function singleRemovals(plan: Plan): Plan[] {
  return (['faults', 'operations', 'delays', 'overrides'] as const).flatMap((list) =>
    (plan[list] ?? []).map((_, left): Plan => ({
      ...plan,
      [list]: (plan[list] as unknown[]).filter((_, index) => index !== left),
    })),
  )
}

describe.each(cases)('the shrunk failure of the mutant "%s"', (_, of, mutant, seed) => {
  let failing: Failing
  let shrunk: Shrunk

  beforeAll(async () => {
    failing = await found(of, mutant, seed)
    shrunk = (await shrink(failing, of, { mutant }))!
  }, 120_000)

  it('is small, and violates the same check', () => {
    const { faults, operations, decisions } = shrunk.after
    expect(faults + operations).toBeLessThan(8)
    expect(faults + operations).toBeLessThan(shrunk.before.faults + shrunk.before.operations)
    expect(decisions).toBeLessThan(25)
    expect(shrunk.failure.violation.check).toBe(mutant.caughtBy)
    expect(shrunk.before.faults).toBe(failing.plan.faults.length)
  })

  it('is minimal: removing any one entry of its plan removes the violation', async () => {
    expect(shrunk.minimal).toBe(true)
    const { plan, seed, parameters } = shrunk.failure
    for (const less of singleRemovals(plan)) {
      const { violations } = await run(of, { plan: less, seed, parameters, mutant })
      expect(violations.map(({ check }) => check)).not.toContain(mutant.caughtBy)
    }
  })

  it('is the same every time', async () => {
    expect(await shrink(failing, of, { mutant })).toEqual(shrunk)
  })

  it('is a fixpoint: shrinking it again changes nothing', async () => {
    expect(shrunk.exhausted).toBe(false)
    const again = (await shrink(shrunk.failure, of, { mutant }))!
    expect(again.failure).toEqual(shrunk.failure)
    expect(again).toMatchObject({ minimal: true, exhausted: false, after: shrunk.after })
  })

  it('replays from its file, and passes without the mutation', async () => {
    const read = parseFailure(JSON.stringify(shrunk.failure))
    expect(await replay(read, of, mutant)).toMatchObject({ reproduced: true, sameDigest: true })
    expect((await replay(read, of)).result.verdict).toBe('pass')
  })
})

describe('shrink()', () => {
  it('returns null for a run that passes, or that fails in another way', async () => {
    const failing = await found(adding, forgetful)
    expect(await shrink(failing, adding)).toBeNull()
    const otherwise = { ...failing, violation: { ...failing.violation, check: 'recovers' } }
    expect(await shrink(otherwise, adding, { mutant: forgetful })).toBeNull()
  })

  it('rejects a plan that names an unknown node', async () => {
    const failing = await found(adding, forgetful)
    const plan: Plan = { ...failing.plan, faults: [{ fault: 'crash', node: 'n9', at: 1 }] }
    await expect(shrink({ ...failing, plan }, adding)).rejects.toThrow('"n9" is not a node of this run')
  })

  it('ends when its runs are used up, and says that it is not minimal', async () => {
    const failing = await found(adding, forgetful)
    const told: number[] = []
    const onRun = ({ runs }: { runs: number }) => void told.push(runs)
    const shrunk = (await shrink(failing, adding, { mutant: forgetful, runs: 9, onRun }))!
    expect(shrunk).toMatchObject({ runs: 9, minimal: false, exhausted: true })
    expect(told).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9])
    const { result } = await replay(shrunk.failure, adding, forgetful)
    expect(result.violations[0].check).toBe('never-less')
  })

  it('builds few further candidates once its run budget is exhausted', async () => {
    const [of, mutant] = known('votes-for-any-log')
    const failing = await found(of, mutant, 0)
    const spelled = vi.spyOn(JSON, 'stringify')
    const shrunk = (await shrink(failing, of, { mutant, runs: 5 }))!
    // Each request is also serialised once, however many candidates have it.
    const calls = spelled.mock.calls.filter(([value]) => !(value as { f?: string } | undefined)?.f).length
    spelled.mockRestore()
    expect(shrunk).toMatchObject({ runs: 5, minimal: false, exhausted: true })
    expect(calls).toBeLessThan(400)
  })

  it('stops after shrinkFor with a plan that still fails', async () => {
    const failing = await found(adding, forgetful)
    let now = 0
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => now)
    onTestFinished(() => clock.mockRestore())
    const onRun = ({ runs }: ShrinkProgress): void => void (now = 100 * runs)
    const shrunk = (await shrink(failing, adding, { mutant: forgetful, onRun, shrinkFor: 500 }))!
    expect(shrunk).toMatchObject({ runs: 5, stopped: true, failure: { violation: { check: 'never-less' } } })
    await expect(shrink(failing, adding, { shrinkFor: 0 })).rejects.toThrow(
      'shrinkFor must be a positive number of milliseconds, but got 0',
    )
  })

  it('stops when its signal is aborted, with the smallest plan so far', async () => {
    const failing = await found(adding, forgetful)
    const signal = { aborted: false }
    const onRun = ({ runs }: { runs: number }) => void (signal.aborted = runs === 20)
    const shrunk = (await shrink(failing, adding, { mutant: forgetful, onRun, signal }))!
    expect(shrunk).toMatchObject({ runs: 20, minimal: false, stopped: true })
  })

  it('returns the last reported plan size when aborted, and can resume from that result', async () => {
    const failing = await found(adding, forgetful)
    let part: Shrunk | undefined
    for (const most of [3, 40]) {
      let last: unknown
      const signal = { aborted: false }
      const onRun = ({ runs, size }: ShrinkProgress): void => {
        last = size
        signal.aborted = runs === most
      }
      part = (await shrink(failing, adding, { mutant: forgetful, onRun, signal }))!
      expect(part.after).toEqual(last)
      expect(part.failure.violation.check).toBe('never-less')
    }
    const rest = await shrink(part!.failure, adding, { mutant: forgetful })
    expect(rest).toMatchObject({ minimal: true, stopped: false })
  })
})

it('the shrunk plan of a mutant passes with the correct protocol, even if a smaller plan would fail for the mutant', async () => {
  const [of, mutant] = known('phi-never-starts')
  const { seed, parameters, plan } = (await shrink(await found(of, mutant, 5), of, { mutant }))!.failure
  expect(plan.faults.length + plan.operations.length).toBeLessThan(6)
  expect((await run(of, { seed, parameters, plan, outsideModel: true })).verdict).toBe('pass')
})

/** Cannot bear to be restarted, each server in its own words. */
class Fussy implements Process<string> {
  constructor(private readonly env: Env<string>) {}

  start(): void {
    const { disk, id } = this.env
    const lives = disk.read('lives').length
    disk.append('lives', lives)
    disk.flush()
    if (lives > 0) throw new TypeError(`${id === 'n1' ? 'the state' : 'the log'} of life ${lives} is gone`)
  }
}

describe('shrinking a plan that can cause two different uncaught errors', () => {
  const fussy = scenario({ name: 'fussy', servers: { count: 3, process: Fussy }, duration: 900, checks: [] })
  const late = { fault: 'crash', node: 'n2', at: 400, until: 450 } as const
  const early = { fault: 'crash', node: 'n1', at: 100, until: 150 } as const

  it('keeps the original error', async () => {
    // What is tried first is to leave out the last.
    const plan: Plan = { faults: [late, early], operations: [] }
    const { violations } = await run(fussy, { seed: 1, plan })
    expect(violations[0].message).toContain('the state')
    const shrunk = (await shrink({ seed: 1, parameters: {}, plan, violation: violations[0] }, fussy))!
    expect(shrunk.failure.violation).toMatchObject({ check: 'no-uncaught-errors', node: 'n1' })
    expect(shrunk.failure.plan.faults).toHaveLength(1)
    expect(shrunk.failure.plan.faults[0]).toMatchObject({ fault: 'crash', node: 'n1' })
    expect(
      (await run(fussy, { seed: 1, plan: { ...plan, faults: [late] } })).violations[0].message,
    ).toContain('the log')
  })
})

class Talker implements Process<string> {
  heard: string[] = []

  constructor(private readonly env: Env<string>) {}

  start(): void {
    if (this.env.id === 'n1') this.env.send('n3', 'first')
    if (this.env.id === 'n2') this.env.send('n3', 'second')
    if (this.env.id === 'n2') for (let i = 0; i < 9; i++) this.env.send('n1', 'noise')
  }

  receive(message: string): void {
    this.heard.push(message)
  }
}

const inOrder = always<Talker>('in-order', ({ nodes }) => nodes[2]?.process.heard[0] !== 'second')

describe('shrinking message timing', () => {
  const talk = (name: string, latency: Parameters<typeof constant>[0] | null) =>
    scenario({
      name,
      servers: { count: 3, process: Talker },
      ...(latency !== null && { network: { latency: constant(latency) } }),
      duration: 500,
      checks: [inOrder],
    })

  it('reduces a schedule to the one delay that matters, as a round number', async () => {
    const talking = talk('talking', 5)
    const plan: Plan = { faults: [], operations: [], schedule: { kind: 'pos', window: 40 } }
    let seed = 0
    while ((await run(talking, { seed, plan })).verdict === 'pass') seed++
    const { violations } = await run(talking, { seed, plan })
    const shrunk = (await shrink({ seed, plan, parameters: {}, violation: violations[0] }, talking))!
    expect(shrunk).toMatchObject({ minimal: true, after: { decisions: 1 } })
    expect(shrunk.failure.plan.schedule).toBeUndefined()
    expect(shrunk.failure.plan.delays).toEqual([{ link: 'n1>n3', n: 0, ms: expect.any(Number) }])
    expect(shrunk.failure.plan.delays![0].ms % 5).toBe(0)
  })

  it('reduces random latencies to the one override that matters', async () => {
    const drawn = talk('drawn', null)
    let seed = 0
    while ((await run(drawn, { seed })).verdict === 'pass') seed++
    const { violations, plan } = await run(drawn, { seed })
    const shrunk = (await shrink({ seed, plan, parameters: {}, violation: violations[0] }, drawn))!
    expect(shrunk.minimal).toBe(true)
    expect(shrunk.failure.plan.calm).toBe(true)
    expect(shrunk.failure.plan.overrides).toHaveLength(1)
  })
})
