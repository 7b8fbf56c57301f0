// @module-tag long
import fc from 'fast-check'
import { afterEach, expect, it, vi } from 'vitest'
import { ensure, type Env, scenario, sometimes } from 'seedbed'
import { holds, planFor } from 'seedbed/fast-check'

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

it.each<[(servers: any) => boolean, string[]]>([
  [({ n1 }) => n1.count < 2, []],
  [({ n1 }) => n1.count < 2 || n1.count > 0, ['"counting": the check low may be unable to fail']],
  [({ n1 }) => !n1.cuont, ['"counting": the check low reads "cuont"']],
])('a fast-check property warns once, and only if the check cannot fail: %s', async (condition, texts) => {
  expect(await warningsOf({ checks: [ensure('low', condition)] }, 3)).toEqual(
    texts.map((text) => expect.stringContaining(text)),
  )
})

it('a fast-check property warns about a required state that 100 trials have not reached', async () => {
  const states = [1, 2].map((count) =>
    sometimes(`the count ${count}`, () => ({ changed: ({ process }) => process?.count === count })),
  )
  expect(await warningsOf({ sometimes: states }, 100)).toEqual([
    expect.stringMatching(/none of 100 runs reached the count 2.* \[unreached-state\]$/),
  ])
})

it('a fast-check property warns once if it reads the plan before the run, but not afterwards', async () => {
  const early: typeof holds = (trial) => (trial.plan.faults.length < 99 ? holds(trial) : Promise.resolve())
  const late: typeof holds = (trial) => holds(trial).then(() => void trial.plan)
  expect(await warningsOf({}, 3, late)).toEqual([])
  expect(await warningsOf({}, 3, early)).toEqual([expect.stringContaining('was read before the run')])
})

it('a fast-check property with a new scenario per trial warns only once about each check that cannot fail', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  const checks = ['first', 'second'].map((name) =>
    ensure(name, (servers) => Object.values(servers).every(({ count }) => count < 2 || count > 0)),
  )
  const trials = fc
    .integer({ min: 1, max: 5 })
    .chain((count) =>
      planFor(scenario({ name: 'sized', servers: { count, process: counter }, duration: 20, checks })),
    )
  await fc.assert(fc.asyncProperty(trials, holds), { seed: 1, numRuns: 8 })
  expect(warn.mock.calls.flat()).toEqual([
    expect.stringContaining('first'),
    expect.stringContaining('second'),
  ])
})
