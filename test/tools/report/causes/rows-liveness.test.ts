import { type Env, eventually, run, scenario } from 'seedbed'
import { runReport } from 'seedbed/report'
import { describe, expect, it } from 'vitest'
import { buildExplanation } from '../../../../src/tools/campaign/failure-record.js'
import { describeTimers } from '../../../../src/tools/report/causes/rows.js'
import { storyOf } from '../story-of.js'
import { rowTexts } from '../table-text.js'

const options = { seed: 1, trace: true, quiet: true }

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

  it('states the range of periods if timers repeat at different rates', async () => {
    const result = await runWith({ poll: [100, 500], ping: [110, 200] })
    expect(rowTexts(result).join()).toContain('repeat every 200 to 500 ms until')
  })

  it('opens at the last lasting state change, and attributes the missed deadline to no node', async () => {
    const result = await runWith({ poll: [100, 70] })
    const html = runReport(result, { source: false })
    expect(storyOf(html).moment).toBe(30)
    expect(html).not.toContain(', on n1')
    expect(buildExplanation(result).isOverdue).toBe(true)
  })

  it('groups pending timers with the same duration', () => {
    expect(describeTimers(['of 500 ms', 'of 500 ms, 2', 'of 9 ms, 3', 'storage: put(1) completes'])).toBe(
      '2 timers of 500 ms and the timer of 9 ms and its storage',
    )
  })
})
