import { expect, it } from 'vitest'
import { always, type Check, type Env, eventually, invariant, nemesis, run, scenario, settles } from 'seedbed'
import { defaultFaultModel } from 'seedbed/faults'
import { campaign } from 'seedbed/search'
import { createViolationMatcher } from '../../../src/runs/search/shrink/same-violation.js'
import { formatLocalTimes } from '../../../src/tools/report/text/times.js'

const inTime = invariant(
  'in-time',
  (view) => (node) => (Math.abs(node.now!() - view.now()) > 100.001 ? 'too far' : undefined),
)
const process = (env: Env) => ({
  start: () => env.setTimer('t', 50),
  timeout: () => (env.now(), env.setTimer('t', 50)),
})
const withClocks = (limits: object, check: Check = inTime) =>
  scenario({
    name: 'clocks',
    servers: { count: 2, process },
    faults: nemesis({ only: ['clocks'] }),
    faultModel: { ...defaultFaultModel, ...limits },
    duration: 2000,
    checks: [check],
  })
const jumps = (...sizes: number[]) => ({
  seed: 1,
  plan: {
    faults: sizes.map((by, i) => ({ at: i + 1, fault: 'clock-jump' as const, node: 'n1', by })),
    operations: [],
  },
})

it('mostOffset bounds the clock offset in a campaign, and generated faults reach the bound', async () => {
  expect((await campaign(withClocks({ mostOffset: 100 }), { seeds: 100 })).passed).toBe(100)
  expect((await campaign(withClocks({ mostOffset: 101 }), { seeds: 20 })).failed).toBeGreaterThan(5)
})

it('mostOffset caps the sum of clock jumps, in the run and in its report', async () => {
  const { verdict, trace } = await run(withClocks({ mostOffset: 100 }), { ...jumps(80, 80), trace: true })
  expect(verdict).toBe('pass')
  const faults = [...trace!].filter(({ kind }) => kind === 'fault').map((event) => ({ ...event, node: 'n1' }))
  expect(formatLocalTimes(trace!, faults, String, {})[1]).toContain('102')
})

it('a plan whose clock jump exceeds mostOffset is rejected unless outsideModel is set', async () => {
  const bounded = withClocks({ mostOffset: 100 })
  await expect(run(bounded, jumps(-101))).rejects.toThrow('faults[0].by must be between -100 and 100')
  expect(await run(bounded, { ...jumps(-101), outsideModel: true })).toMatchObject({
    verdict: 'fail',
    outsideModel: ['clock-jump'],
  })
})

it('an invalid or misspelt mostOffset is rejected', () => {
  for (const mostOffset of [0, NaN, '1'])
    expect(() => withClocks({ mostOffset })).toThrow('a positive number')
  expect(() => withClocks({ maxOffset: 1 })).toThrow('did you mean "mostOffset"')
})

const violationOf = async (check: Check, by: number) =>
  (await run(withClocks({}, check), jumps(by))).violations[0]

it.each([
  eventually('happens', () => false, { within: 120 }),
  settles('stays', () => false, { within: 120 }),
])(
  'a liveness violation mentions a large clock offset in its last line (check named $name)',
  async (check) => {
    const [large, small] = [await violationOf(check, -5000), await violationOf(check, -999)]
    expect(large.message.split('\n')).toEqual([
      small.message,
      expect.stringContaining('n1 is 5000 ms behind'),
    ])
  },
)

it('a safety violation does not mention clock offsets', async () => {
  const early = always('early', ({ nodes }) => nodes[0].now!() < 6000)
  expect((await violationOf(early, 5000)).message).not.toContain('offset')
})

it('the shrinker ignores the clock offset hint when it compares violations', async () => {
  const failing = (message: string): Check => ({
    name: 'ends',
    fairPhase: 10,
    monitor: () => ({ end: () => ({ verdict: 'fail', message }) }),
  })
  const isSame = createViolationMatcher(await violationOf(failing('job stuck'), 5000))
  expect(isSame(await violationOf(failing('job stuck'), 1))).toBe(true)
  expect(isSame(await violationOf(failing('job lost'), 5000))).toBe(false)
})
