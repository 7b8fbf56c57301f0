import { describe, expect, it } from 'vitest'
import { InputError, run, type Plan } from 'seedbed'
import { small } from './small.js'

const idle: Plan = { faults: [], operations: [] }

describe('a plan with a shorter duration than its scenario', () => {
  it('ends the fault phase and starts recovery earlier', async () => {
    const { virtualMs } = await run(small, { seed: 1, plan: idle })
    expect(virtualMs).toBeGreaterThan(3_000)
    const short = await run(small, { seed: 1, plan: { ...idle, duration: 500 } })
    expect(short.verdict).toBe('pass')
    expect(short.virtualMs).toBeGreaterThan(500)
    expect(short.virtualMs).toBeLessThan(3_000)
    const again = await run(small, { seed: 1, plan: { ...idle, duration: 500 } })
    expect(again.digest).toBe(short.digest)
  })

  it('has the same events as the whole run until it ends', async () => {
    const { plan, trace } = await run(small, { seed: 3, trace: true })
    const faults = plan.faults.filter(({ at }) => at < 1_000)
    const short = await run(small, { seed: 3, trace: true, plan: { ...plan, faults, duration: 1_000 } })
    const upTo = (events: Iterable<{ at: number }>) => [...events].filter(({ at }) => at < 1_000)
    expect(upTo(short.trace!)).toEqual(upTo(trace!))
  })

  it.each([0, -1, Infinity, NaN, '5' as unknown as number])(
    'is rejected when it lasts %s ms',
    async (duration) => {
      const refused = run(small, { seed: 1, plan: { ...idle, duration } })
      await expect(refused).rejects.toThrow(InputError)
      await expect(refused).rejects.toThrow('must be a positive number of milliseconds')
    },
  )

  it("may last longer than the scenario's duration", async () => {
    expect((await run(small, { seed: 1, plan: { ...idle, duration: 4000 } })).virtualMs).toBeGreaterThan(4000)
  })

  it('is rejected if a fault begins after its end', async () => {
    const crash = { fault: 'crash', node: 'n1', at: 800 } as const
    await expect(run(small, { seed: 1, plan: { ...idle, faults: [crash], duration: 500 } })).rejects.toThrow(
      'faults[0].at: 800 ms is after the end of the run, at 500 ms',
    )
  })
})
