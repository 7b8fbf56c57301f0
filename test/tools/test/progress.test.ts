import { performance } from 'node:perf_hooks'
import { afterEach, expect, it, vi } from 'vitest'
import { TestProgress } from '../../../src/tools/test/progress.js'
import { TimeLimit } from '../../../src/tools/test/time-limit.js'

afterEach(() => vi.restoreAllMocks())

/** Returns the lines of a test with 100 seeds and one fix, on a fake clock. */
function printLines(msOfSeed: (seed: number) => number, timeout = 600_000): string[] {
  let now = 0
  vi.spyOn(performance, 'now').mockImplementation(() => now)
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  const progress = new TestProgress('t', new TimeLimit({}, timeout, true))
  progress.hintIfSlow('remove the flag')
  progress.beginSeeds(() => 100, true)
  for (let runs = 1; runs <= 100; runs++) {
    now += msOfSeed(runs)
    progress.listener().onRun!({} as never, { runs } as never)
  }
  const show = progress.beginSearch(100, 1)
  for (let run = 1; run < 20; run++) {
    now += msOfSeed(100)
    show(0, run / 20)
  }
  return write.mock.calls.map(([line]) => String(line).replace('seedbed: "t": ', '').trim())
}

it('a fast test prints nothing', () => expect(printLines(() => 10)).toEqual([]))

it('a slow test prints its total, its remaining time, and that its seeds have passed', () => {
  expect(printLines(() => 500)).toEqual([
    'hint: remove the flag',
    '40 of 100 seeds, about 30 s left, then the search near the fix',
    '100 seeds passed; searching near 1 stored failure',
    '100 seeds passed; searching near 1 stored failure: 50 %, about 5 s left',
  ])
})

it('a test that will exceed its timeout warns once, after a few seeds', () => {
  expect(printLines(() => 2000, 60_000).filter((line) => line.includes('[timeout-expected]'))).toEqual([
    'at this pace, the test needs about 3 min more, but times out in about 36 s. For more time, set the option `timeout` of simTest, in ms [timeout-expected]',
  ])
})

it('the first seeds get no estimate', () => {
  const lines = printLines((seed) => (seed <= 3 ? 10_000 : 1500))
  expect(lines.filter((line) => /of 100 seeds|timeout-expected/.test(line))).toEqual([
    '3 of 100 seeds',
    '23 of 100 seeds, about 116 s left, then the search near the fix',
    '63 of 100 seeds, about 56 s left, then the search near the fix',
  ])
})

it('a slow test shows its outages, and names a certain gap once, unless the scenario allows it', () => {
  let now = 0
  vi.spyOn(performance, 'now').mockImplementation(() => now)
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  const listener = new TestProgress('t', new TimeLimit({}, 1e6, true)).listener(['not-simulated:a'])
  const gaps = ['a', 'b'].map((subject) => ({ code: 'not-simulated', subject, message: `no ${subject}` }))
  now = 20_000
  listener.onOutage!({ node: 'db', outage: 'is slow', done: 3, all: 9 })
  for (const runs of [1, 2]) listener.onRun!({} as never, { runs, gaps } as never)
  expect(write.mock.calls.join('')).toBe(
    'seedbed: "t": standard outage 4 of 9: db is slow\nseedbed: "t": this test cannot pass: no b\n',
  )
})

it('a time limit counts from the start of the campaign, and leaves a failure time to be reported', () => {
  let now = 5_000_000
  vi.spyOn(performance, 'now').mockImplementation(() => now)
  const limit = new TimeLimit({ timeout: 10_000 }, undefined, false)
  now += 8500
  expect([limit.remaining, limit.aborted]).toEqual([1500, false])
  expect(Object.assign(limit, { isFailing: true }).aborted).toBe(true)
})

it('slow first seeds cause no warning', () => {
  expect(printLines((seed) => [0, 20_000, 3000][seed] ?? 200, 60_000).join()).not.toContain('timeout')
})
