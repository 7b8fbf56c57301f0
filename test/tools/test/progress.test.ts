import { performance } from 'node:perf_hooks'
import { afterEach, describe, expect, it, vi } from 'vitest'
import type { CurrentTest } from '../../../src/tools/campaign/current-test.js'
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
    'at this pace, the test needs about 3 min more, but times out in about 52 s. For more time, set the option `timeout` of simTest, in ms [timeout-expected]',
  ])
})

describe('the time that a test has spent before its campaign', () => {
  const timeout = 10_000_001
  const timers: NodeJS.Timeout[] = []
  afterEach(() => timers.splice(0).forEach(clearTimeout))

  /** Starts a timer like that of a runner, which seems to have started earlier. */
  function startTimer(duration: number, age: number): void {
    const timer = setTimeout(() => {}, duration) as NodeJS.Timeout & { _idleStart: number }
    timer._idleStart -= age
    timers.push(timer)
  }
  const countMillionsLeft = (test: CurrentTest): number =>
    Math.round(new TimeLimit(test, undefined, false).remaining / 1e6)

  it('counts against its timeout', () => {
    startTimer(timeout, 6e6)
    expect(countMillionsLeft({ timeout })).toBe(4)
  })

  it('leaves a short campaign most of the remaining time', () => {
    startTimer(timeout, timeout - 1900)
    expect(new TimeLimit({ timeout }, undefined, false).aborted).toBe(false)
  })

  it('leaves a failure time to shrink', () => {
    startTimer(timeout, 9e6)
    expect(Object.assign(new TimeLimit({ timeout }, undefined, false), { isFailing: true }).aborted).toBe(
      false,
    )
  })

  it('excludes hooks, earlier attempts, and timers of other durations', () => {
    startTimer(timeout, 8e6)
    startTimer(timeout, 1e6)
    startTimer(timeout + 1, 5e6)
    expect(countMillionsLeft({ timeout, task: { name: 't', result: { startTime: Date.now() - 9e6 } } })).toBe(
      9,
    )
  })

  it('excludes a timer that an earlier test has left', () => {
    startTimer(timeout, 8e6)
    expect(countMillionsLeft({ timeout, task: { name: 't', result: { startTime: Date.now() } } })).toBe(10)
  })
})

it('slow first seeds cause no warning', () => {
  expect(printLines((seed) => [0, 20_000, 3000][seed] ?? 200, 60_000).join()).not.toContain('timeout')
})
