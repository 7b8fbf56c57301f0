import fc from 'fast-check'
import { afterEach, expect, it, vi } from 'vitest'
import { type Check, ensure, type Env, nemesis, run, scenario, sometimes } from 'seedbed'
import { holds, planFor, workloadFor } from 'seedbed/fast-check'

afterEach(() => void vi.restoreAllMocks())

const counter = (env: Env) => ({
  count: 0,
  start: () => env.setTimer('count', 10),
  timeout() {
    this.count++
  },
})

async function warningsOf(parts: object, numRuns: number, property = holds) {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  const counting = scenario({
    name: 'counting',
    servers: { count: 1, process: counter },
    duration: 20,
    checks: [],
    ...parts,
  })
  await fc.assert(fc.asyncProperty(planFor(counting), property), { seed: 1, numRuns })
  return warn.mock.calls.flat()
}

it.each<[(servers: any) => boolean, string]>([
  [({ n1 }) => n1.count < 2 || n1.count > 0, 'the check low may be unable to fail'],
  [({ n1 }) => !n1.cuont, 'the check low reads "cuont"'],
])('a fast-check property is undecided if its check cannot fail: %s', async (condition, text) => {
  const error = await warningsOf({ checks: [ensure('low', condition)] }, 1).catch((thrown) => thrown)
  expect(error.cause.message).toContain(`undecided: ${text}`)
})

it('a fast-check property passes if its check can fail', async () => {
  expect(await warningsOf({ checks: [ensure('low', ({ n1 }) => n1.count < 2)] }, 3)).toEqual([])
})

it('a fast-check property warns once if it reads the plan before the run, but not afterwards', async () => {
  const early: typeof holds = (trial) => (trial.plan.faults.length < 99 ? holds(trial) : Promise.resolve())
  const late: typeof holds = (trial) => holds(trial).then(() => void trial.plan)
  expect(await warningsOf({}, 3, late)).toEqual([])
  expect(await warningsOf({}, 3, early)).toEqual([expect.stringContaining('was read before the run')])
})

it('a fast-check property with a new scenario per trial need not reach each state in each', async () => {
  const states = [sometimes('a second server', () => ({ changed: ({ id }) => id === 'n2' }))]
  const parts = { name: 'sized', duration: 20, checks: [], sometimes: states }
  const trials = fc
    .integer({ min: 1, max: 2 })
    .chain((count) => planFor(scenario({ ...parts, servers: { count, process: counter } })))
  expect((await fc.check(fc.asyncProperty(trials, holds), { seed: 1, numRuns: 8 })).failed).toBe(false)
})

/** Returns a scenario whose server throws in the runs that `throws` selects. It gets their number, and a random number. */
function throwing(throws: (index: number, chance: number) => boolean, checks: Check[] = []) {
  // seedbed restores the variables of a scenario, but not the position of an iterator.
  const runs = Array(10_000).keys()
  const process = (env: Env) => ({
    start() {
      if (throws(runs.next().value!, env.random('bug').next())) throw new Error('the bug')
    },
  })
  return scenario({
    name: 'throwing',
    servers: { count: 1, process },
    faults: nemesis({ only: ['latency'] }),
    duration: 20,
    checks,
    untested: ['check-cannot-fail:exists', 'unreached-state:a fault that touched something'],
  })
}

it.each([0, 1, 2, 3, 4, 5])('a property does not pass if only its run %i fails', async (failing) => {
  const property = fc.asyncProperty(planFor(throwing((index) => index === failing)), holds)
  expect((await fc.check(property, { seed: 1, numRuns: 6, endOnFailure: true })).failed).toBe(true)
})

async function failingOnlyWithSeed(seed: number, checks?: Check[]) {
  const chances: number[] = []
  await run(
    throwing((_, chance) => chances.push(chance) < 0),
    { seed },
  )
  const [ofSeed] = chances
  return throwing((_, chance) => chance === ofSeed, checks)
}

it('a seed that fails while the checks are examined gets a warning, and fails a property that could draw it', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  const check = async (arbitraryOf: typeof planFor) => {
    const of = await failingOnlyWithSeed(1, [ensure('exists', ({ n1 }) => n1 !== undefined)])
    return fc.check(fc.asyncProperty(arbitraryOf(of), holds), { seed: 1, numRuns: 20, endOnFailure: true })
  }
  expect((await check(workloadFor)).failed).toBe(false)
  expect(warn.mock.calls.join()).toMatch(/an extra run with seed 1 violated .*\[extra-run-fails\]/)
  expect(String((await check(planFor)).errorInstance)).toMatch(/the bug.*an extra run with seed 1,/s)
})

it('the counterexample is the extra run that has failed, also in a replay by path', async () => {
  const of = await failingOnlyWithSeed(0)
  const trials = fc.sample(planFor(of), { seed: 1, numRuns: 20 })
  const drawn = trials.map(({ seed }) => seed)
  const results = []
  for (const trial of trials) results.push(await trial.run())
  const index = trials.findIndex(({ seed }, i) => seed !== drawn[i])
  expect(results[index]).toMatchObject({
    verdict: 'fail',
    seed: trials[index].seed,
    plan: trials[index].plan,
  })
  const { counterexample } = await fc.check(fc.asyncProperty(planFor(of), holds), {
    seed: 1,
    path: `${index}:0`,
  })
  expect(counterexample![0].seed).toBe(trials[index].seed)
  expect((await counterexample![0].run()).verdict).toBe('fail')
})
