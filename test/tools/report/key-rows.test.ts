import { type Check, type Env, eventually, run, scenario } from 'seedbed'
import { decisiveLines, runReport } from 'seedbed/report'
import { describe, expect, it } from 'vitest'
import { buildExplanation } from '../../../src/tools/campaign/failure-record.js'
import { describeTimers } from '../../../src/tools/report/causes/rows.js'
import { storyOf } from './story-of.js'
import { rowTexts } from './table-text.js'

const options = { seed: 1, trace: true, quiet: true }

describe('the rows of a long run', () => {
  const long = `${'x'.repeat(60)}END`
  /** Each of three servers replaces its record 100 times. */
  function runWith(message: string, details?: unknown, suffix = long) {
    const process = (env: Env) => {
      let count = 0
      return {
        records: [] as string[],
        start: () => env.setTimer('tick', 10),
        timeout() {
          this.records = [`v${++count} ${suffix}`]
          this.start()
        },
      }
    }
    const check: Check = {
      name: 'keeps',
      monitor: () => ({ end: () => ({ verdict: 'fail', message, details }) }),
    }
    return run(
      scenario({ name: 'records', servers: { count: 3, process }, duration: 1000, checks: [check] }),
      options,
    )
  }
  const circular = { self: {}, lost: 'v7' }
  circular.self = circular

  it.each([
    ['message', 'v7 is lost', undefined],
    ['details', 'a value is lost', circular],
  ])('show in full where each server loses a value of the %s', async (_, message, details) => {
    const result = await runWith(message, details)
    expect(
      rowTexts(result).filter((row) => row.startsWith('80 ') && row.includes(`v7 ${long}`)),
    ).toHaveLength(3)
    expect(decisiveLines(result, { width: 80 }).join('').replaceAll(' ', '')).toContain(`v7${long}`)
    expect(rowTexts(result, { most: 4 }).filter((row) => row.includes('timer tick records'))).toHaveLength(4)
  })

  it('omit that step if the violation does not name the value', async () => {
    expect(rowTexts(await runWith('"(" is lost')).join()).not.toContain('v7 ')
  })

  it('have very long values only in all steps and for the HTML filter', async () => {
    const result = await runWith('v7 is lost', undefined, 'x'.repeat(300) + long)
    expect(rowTexts(result).join()).not.toContain('END')
    expect(
      rowTexts(result, { most: Infinity }).filter((row) => !row.includes('END') && row.includes('xx')),
    ).toEqual([])
    expect(runReport(result)).toMatch(/data-uncut="[^"]*v7 x+END/)
  })
})

describe('the report of a liveness failure', () => {
  /** The server gives up at 30 ms. Each of its other timers has a first time and a period. */
  function runWith(timers: Record<string, [first: number, period: number]>) {
    const process = (env: Env) => ({
      state: 'trying',
      start() {
        env.setTimer('give up', 30)
        for (const [name, [first]] of Object.entries(timers)) env.setTimer(name, first)
      },
      timeout(name: string) {
        if (name in timers) env.setTimer(name, timers[name][1])
        else this.state = 'idle'
      },
    })
    const checks = [eventually('done', () => false, { within: 4000 })]
    return run(scenario({ name: 'stuck', servers: { count: 1, process }, duration: 400, checks }), options)
  }

  it('states the period of interleaved timers', async () => {
    const result = await runWith({ 'poll 1': [100, 500], 'poll 2': [308, 500] })
    expect(rowTexts(result).join()).toContain('repeat every 500 ms until')
  })

  it('states the range of different periods', async () => {
    const result = await runWith({ poll: [100, 500], ping: [110, 200] })
    expect(rowTexts(result).join()).toContain('repeat every 200 to 500 ms until')
  })

  it('opens at the last lasting change, and blames no node for the deadline', async () => {
    const result = await runWith({ poll: [100, 70] })
    const html = runReport(result, { source: false })
    expect(storyOf(html).moment).toBe(30)
    expect(html).not.toContain(', on n1')
    expect(buildExplanation(result).isOverdue).toBe(true)
  })

  it('counts pending timers of equal length', () => {
    expect(describeTimers(['of 500 ms', 'of 500 ms, 2', 'of 9 ms, 3', 'storage: put(1) completes'])).toBe(
      '2 timers of 500 ms and the timer of 9 ms and its storage',
    )
  })
})
