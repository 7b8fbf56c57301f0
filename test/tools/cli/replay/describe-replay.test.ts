import { breakerInvariants } from 'seedbed/protocols/circuit-breaker'
import { assert, expect, it, vi } from 'vitest'
import { type Check, nemesis, type Plan, run, scenario } from 'seedbed'
import { type Failure, failureOf, type Replay, replay } from 'seedbed/search'
import { printReplay } from '../../../../src/tools/cli/replay/describe-replay.js'
import { describeFaultRemovals } from '../../../../src/tools/report/causes/turning-points.js'

const holding = (holds: boolean) =>
  scenario({
    name: 'title',
    servers: { count: 1, process: () => ({ start: () => assert(holds) }) },
    duration: 10,
    checks: [],
  })

function print(failure: Failure, again: Replay, goesOn = false): string {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  printReplay(failure, again, false, goesOn)
  const text = write.mock.calls.map(([chunk]) => String(chunk)).join('')
  write.mockRestore()
  return text
}

it('replay does not print "passed" if a search of similar plans is still to follow', async () => {
  const failure = failureOf(await run(holding(false), { seed: 0, trace: true }), 'title')
  const again = await replay(failure, holding(true))
  expect(print(failure, again, true)).not.toMatch(/passed|checks pass/)
  expect(print(failure, again)).toContain('passed')
})

type Outcome = 'pass' | 'fail' | 'idle' | 'undecided'

const ending = (name: string, outcome: (hasFaults: boolean) => Outcome): Check => ({
  name,
  monitor: (view) => ({
    end() {
      const verdict = outcome(view.nodes.some(({ up }) => !up))
      if (verdict === 'pass') return { verdict }
      if (verdict === 'fail') return { verdict, message: 'n1 is down' }
      return { verdict: 'undecided', reason: `${name} is ${verdict}`, isVacuous: verdict === 'idle' }
    },
  }),
})

const checking = (checks: Check[], faults = nemesis()) =>
  scenario({
    name: 'checking',
    servers: { count: 3, process: class {} },
    faults,
    duration: 10,
    checks,
    defaultChecks: false,
  })

const plan: Plan = { faults: [{ fault: 'crash', node: 'n1', at: 5 }], operations: [] }
const options = { seed: 0, plan, trace: true, outsideModel: true }
const ofOwn = failureOf(await run(checking([ending('own', () => 'fail')]), options), 'checking')

it.each<[Outcome, Outcome, string]>([
  ['pass', 'idle', 'the run passes'],
  ['idle', 'pass', 'the run is undecided: own is idle'],
  ['idle', 'idle', 'the run is undecided: own is idle'],
  ['pass', 'undecided', 'the run is undecided: other is undecided'],
])('if the violated check gives %s and another one %s, %s', async (own, other, text) => {
  const withOwn = (check: Check) => checking([ending('other', () => other), check])
  const again = await replay(ofOwn, withOwn(ending('own', () => own)))
  expect(again.result.verdict).toBe(text === 'the run passes' ? 'pass' : 'undecided')
  expect(print(ofOwn, again)).toContain(
    text === 'the run passes' ? 'This plan does not exercise "other"' : text,
  )

  const flawed = withOwn(ending('own', (hasFaults) => (hasFaults ? 'fail' : own)))
  expect(await describeFaultRemovals(await run(flawed, options), { scenario: flawed }, 200, run)).toEqual([
    `"crash n1" at 5 ms: ${text}`,
  ])
})

it('a replay of a breaker rule stays undecided if no breaker handles a call any more', async () => {
  const ofRule = { ...ofOwn, violation: { ...ofOwn.violation, check: 'opens-by-its-rate' } }
  const bypassing = checking([ending('own', () => 'pass'), ...breakerInvariants])
  expect(print(ofRule, await replay(ofRule, bypassing))).toContain('undecided: breakerInvariants had nothing')
  expect((await replay(ofOwn, bypassing)).result.verdict).toBe('pass')
})

it('a replay stays undecided if its faults were skipped, or if its check may have been renamed', async () => {
  const neverWarm = checking([ending('own', () => 'pass')], nemesis({ after: () => false }))
  expect(print(ofOwn, await replay(ofOwn, neverWarm))).toMatch(
    /the run is undecided: .* no fault was injected/,
  )
  expect((await replay(ofOwn, checking([ending('renamed', () => 'idle')]))).result.verdict).toBe('undecided')
})
