import { type Check, type Env, run, scenario } from 'seedbed'
import { decisiveLines, runReport } from 'seedbed/report'
import { describe, expect, it } from 'vitest'
import { rowTexts } from '../table-text.js'

const options = { seed: 1, trace: true, quiet: true }

describe('the failure report of a long run', () => {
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
  ])(
    "shows in full the steps that drop a value mentioned in the violation's %s",
    async (_, message, details) => {
      const result = await runWith(message, details)
      expect(
        rowTexts(result).filter((row) => row.startsWith('80 ') && row.includes(`v7 ${long}`)),
      ).toHaveLength(3)
      expect(decisiveLines(result, { width: 80 }).join('').replaceAll(' ', '')).toContain(`v7${long}`)
      expect(rowTexts(result, { most: 4 }).filter((row) => row.includes('timer tick records'))).toHaveLength(
        4,
      )
    },
  )

  it('omits the step that drops a value if the violation does not mention the value', async () => {
    expect(rowTexts(await runWith('"(" is lost')).join()).not.toContain('v7 ')
  })

  it('truncates very long values, except in the list of all steps and in the HTML filter data', async () => {
    const result = await runWith('v7 is lost', undefined, 'x'.repeat(300) + long)
    expect(rowTexts(result).join()).not.toContain('END')
    expect(
      rowTexts(result, { most: Infinity }).filter((row) => !row.includes('END') && row.includes('xx')),
    ).toEqual([])
    expect(runReport(result)).toMatch(/data-uncut="[^"]*v7 x+END/)
  })
})
