import { afterAll, afterEach, describe, expect, it, vi } from 'vitest'
import { run } from 'seedbed'
import { logLines } from 'seedbed/report'
import { campaign, failureOf, recordFailure, replay, shrink } from 'seedbed/search'
import { shop } from './shop.js'

const printed = vi.spyOn(console, 'log').mockImplementation(() => undefined)
afterEach(() => printed.mockClear())
afterAll(() => printed.mockRestore())

const calm = { late: false }

describe('console output of processes', () => {
  it('is printed in a single run, and suppressed in a campaign', async () => {
    const { silenced } = await run(shop, { seed: 0, parameters: calm })
    expect(printed.mock.calls.filter(([text]) => text === 'charging c1-1')).toHaveLength(1)
    expect(silenced).toBeUndefined()
    printed.mockClear()
    expect(await campaign(shop, { seeds: 3, parameters: calm })).toMatchObject({ passed: 3, silenced: 3 })
    expect(printed).not.toHaveBeenCalled()
  })

  it('is suppressed by quiet: true, without suppressing concurrent output of the test', async () => {
    const quiet = run(shop, { seed: 0, parameters: calm, quiet: true })
    console.log('a test goes on')
    await quiet
    expect(printed.mock.calls).toEqual([['a test goes on']])
  })

  it('is suppressed during shrinking, and printed in a replay', async () => {
    const { failures } = await campaign(shop, { seeds: 30 })
    const twice = failures.find(({ violations }) => violations[0].check === 'charged-once')!
    const found = await run(shop, { seed: twice.seed, trace: true, quiet: true })
    const small = (await shrink(failureOf(found, 'till'), shop))!.failure
    expect(printed).not.toHaveBeenCalled()
    await replay(small, shop)
    expect(printed).toHaveBeenCalled()
  })
})

describe('the result of a run', () => {
  it('counts the errors that service methods threw, by the line that threw', async () => {
    const { thrown } = await run(shop, { seed: 0, parameters: calm })
    const place = expect.stringMatching(/^shop\.ts:\d+$/)
    expect(thrown).toEqual([
      { error: expect.stringMatching(/^Error: the card of c[12]-3 was declined$/), place, times: 2 },
    ])
    const total = await campaign(shop, { seeds: 3, parameters: calm })
    expect(total.thrown).toMatchObject([{ place, times: 6 }])
  })

  it('lists what processes logged', async () => {
    const { trace } = await run(shop, { seed: 0, parameters: calm, trace: true })
    expect(logLines(trace!, { last: 1 })).toEqual([
      expect.stringMatching(/^ +\d+\.\d{3} ms {2}n1 {3}charge c[12]-last$/),
    ])
  })

  it('names the source line of an uncaught call timeout when traced, with the same digest', async () => {
    const parameters = { once: false }
    const { failures } = await campaign(shop, { seeds: 100, parameters, bail: true })
    const [{ seed, digest, violations }] = failures
    expect(violations[0]).toMatchObject({ check: 'no-uncaught-errors' })
    const told = await run(shop, { seed, parameters, trace: true, quiet: true })
    expect(told.digest).toBe(digest)
    expect(told.violations[0].message).toMatch(
      /CallTimeoutError: no reply from n1 within 100 ms at shop\.ts:\d+$/,
    )
    expect(told.violations[0].stack).toMatch(/^at Buyer\.buy \(shop\.ts:\d+\)/)
    const shrunk = await shrink(await recordFailure(shop, { seed, parameters }), shop)
    expect(shrunk!.failure.violation.place).toBe(told.violations[0].place)
  })
})
