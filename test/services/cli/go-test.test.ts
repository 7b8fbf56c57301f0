import { resolve } from 'node:path'
import { describe, expect, it } from 'vitest'
import { Rhythm } from '../../../src/hosting/go/tests/rhythm.js'
import { TestFunction } from '../../../src/hosting/go/tests/test-function.js'
import { withGoFlags } from '../../../src/services/cli/go/command.js'
import { levelsOf } from '../../../src/services/cli/go/select-tests.js'
import { SpeedExperiment } from '../../../src/services/cli/go/speed-experiment.js'
import { runsWithin } from '../../../src/services/cli/go/test-campaign.js'
import type { TestedSeed } from '../../../src/services/cli/go/worker-tasks.js'
import { Turns } from '../../../src/services/cli/go/turns.js'
import { parseReference, parseRunnable, writeReference } from '../../../src/tools/files/reference.js'

describe("Go's flags", () => {
  const rewritten = (line: string): string =>
    withGoFlags(['go', 'test', ...line.split(' ')])
      .slice(2)
      .join(' ')

  it.each([
    ['-run 3A ./raft -v', '--run=3A ./raft -v'],
    ['-test.run=A|B -count 1 -short=false -failfast=true', '--run=A|B --count=1 --failfast'],
    ['-run -v --seeds 5', '--run=-v --seeds 5'],
    ['-short -args -v -race x', '--short --args=["-v","-race","x"]'],
  ])('%s', (line, expected) => expect(rewritten(line)).toBe(expected))

  it.each([
    ['-race', 'run go test with it as well'],
    ['-coverprofile=c.out', 'use it with go test'],
    ['-cpu 1,4', 'one thread'],
    ['-vet=off', 'never runs go vet'],
    ['-p 2', '--workers'],
    ['-mod=vendor', 'GOFLAGS'],
    ['-C raft', 'change to the folder'],
    ['-trimpath', 'how the tests are built'],
    ['-seeds 5', 'two hyphens'],
    ['-v=yes', 'neither true nor false'],
  ])('%s is refused', (line, advice) => expect(() => rewritten(line)).toThrow(advice))

  it('are not read in other commands', () => expect(withGoFlags(['run', '-race'])).toEqual(['run', '-race']))
})

it.each([
  ['', [['']]],
  ['A/b|C', [['A', 'b'], ['C']]],
  ['(A|B)/[/|(]/c', [['(A|B)', '[/|(]', 'c']]],
  [String.raw`A\|B\/c`, [[String.raw`A\|B\/c`]]],
])('the pattern "%s" is split as Go splits it', (pattern, levels) =>
  expect(levelsOf(pattern)).toEqual(levels),
)

it('a failure file names a package relative to itself, and `run` refuses this name', () => {
  const text = writeReference({ goPackage: '/lab/raft' }, '/lab/failures')
  expect(parseReference(text, '/moved/failures')).toEqual({ goPackage: resolve('/moved/raft') })
  expect(() => parseRunnable(text)).toThrow('npx seedbed go test ../raft')
})

it('the next job of a test comes before the jobs of a later test', async () => {
  const [turns, order] = [new Turns(1), [] as string[]]
  const test = async (position: number): Promise<void> => {
    for (const seed of [0, 1])
      await turns.take([position, seed], async () => order.push(`${position}.${seed}`))
  }
  await Promise.all([test(1), test(0)])
  expect(order).toEqual(['0.0', '0.1', '1.0', '1.1'])
})

describe('the experiment with the speed of the machine', () => {
  const failure = (message: string, more = {}) =>
    ({
      seed: 99,
      end: 'failed',
      code: 1,
      delays: 1,
      wakeUps: 3,
      log: ['--- FAIL: T'],
      message,
      ...more,
    }) as unknown as TestedSeed
  const late = failure('a.go:1: took 70 ms')
  type Runs = (seed: number) => TestedSeed | false
  const never: Runs = () => false
  const always: Runs = () => late
  type More = Partial<Record<'stalled' | 'allStalled' | 'calm' | 'released', Runs>>
  const explain = (one: TestedSeed, paused: Runs, fast: Runs, more: More = {}) =>
    new SpeedExperiment(
      async (seed, { pause, stall, release, longest }) => {
        const ofStalls = pause ? more.allStalled : more.stalled
        const ofDelays = longest === 0 ? more.calm : fast
        const runs = release ? more.released : stall ? ofStalls : pause ? paused : ofDelays
        return runs?.(seed) || failure('', { end: 'passed' })
      },
      600,
      10,
    ).explain(one)

  it('explains a failure that pauses cause too, with other values', async () =>
    expect(await explain(late, () => failure('a.go:1: took 90 ms'), never)).toEqual({
      by: 'pauses',
      paused: 3,
      failed: 3,
      fast: 10,
    }))

  it('explains a limit on work, even if delays of 1 ms exceed it', async () =>
    expect(await explain(late, never, always, { stalled: always })).toMatchObject({ by: 'stalls' }))

  const early = { ...late, earlyLook: 50 }
  it('explains a look that comes too early', async () =>
    expect(await explain(early, never, never)).toMatchObject({ by: 'release' }))

  it.each<[string, TestedSeed, Runs, Runs, More?]>([
    [
      'stalls of the whole machine cause it too',
      late,
      never,
      always,
      { stalled: always, allStalled: always },
    ],
    [
      'a limit is exceeded without delays',
      late,
      never,
      never,
      { stalled: always, calm: (n) => n === 7 && late },
    ],
    ['it outlasts the delays', early, never, never, { released: always }],
    ['a look fails with delays of 1 ms too', early, never, (seed) => seed === 10 && late],
    ['pauses break another check', late, () => failure('a.go:2: took 70 ms'), never],
    ['pauses cause it only once', late, (seed) => seed === 2 && late, never],
    ['delays of 1 ms cause it too', late, () => late, (seed) => seed === 10 && late],
    ['it had no delays', { ...late, delays: 0 }, () => late, never],
    ['the program has crashed', { ...late, code: undefined }, () => late, never],
    ['the program has ended itself', { ...late, log: [] }, () => late, never],
  ])('keeps a failure if %s', async (_, ...given) => expect(await explain(...given)).toBeUndefined())
})

it('a test function that never enters the tested code is the oldest goroutine that a timer wakes', () => {
  const test = new TestFunction()
  const isOwn = (goroutine: number, now: number, isOfTests = true): boolean =>
    test.passed({ goroutine, isOfTests, isTest: undefined }, now)
  isOwn(8, 0)
  expect([isOwn(2, 50, false), isOwn(9, 100), isOwn(10, 150), isOwn(9, 200)]).toEqual([
    false,
    true,
    false,
    true,
  ])
  expect([test.wakeUps, test.lookAt(200), test.lookAt(201)]).toEqual([2, 200, undefined])
})

it('a test with more work gets fewer runs of shrinking, but always some', () =>
  expect([0, 2e8, 1e10].map(runsWithin)).toEqual([500, 45, 10]))

it('a run without delays shows the period, and tells tasks from loops', () => {
  const rhythm = new Rhythm()
  expect(rhythm.period).toBeUndefined()
  rhythm.passed(0, 0, 1, 'waits for ever')
  for (let beat = 1; beat <= 10; beat++) {
    rhythm.passed(1, 100 * beat, 2, 'ticker')
    rhythm.passed(2, 100 * beat, 2 + beat, 'call')
    rhythm.ended(2 + beat)
  }
  rhythm.ended(2)
  expect(rhythm).toMatchObject({ period: 100, tasks: ['call'] })
})
