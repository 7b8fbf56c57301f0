import { describe, expect, it } from 'vitest'
import { kvWorkload, onDemand, run, scenario, type ClientEnv, type Workload } from 'seedbed'
import { RandomStreams } from 'seedbed/kernel'
import { drawPlan } from 'seedbed/search'

/** Needs 100 ms for each operation, and answers with its number. */
const slow = (env: ClientEnv) => ({
  async invoke(_input: unknown, id: number) {
    await env.sleep(100)
    env.ok(id)
  },
})

const partsWith = (workload: Workload, count = 3) => ({
  servers: { count: 1, process: () => ({}) },
  clients: { count, process: slow, workload },
  duration: 1_000,
  schedules: true,
  checks: [],
})
const asking = (workload: Workload, count?: number) =>
  scenario({ name: 'asking', ...partsWith(workload, count) })

/** Returns the same workload as plain lists. */
const listed = (workload: Workload): Workload => ({ ...workload, draw: (site) => workload.draw(site) })

describe('an onDemand workload', () => {
  it('generates only the inputs that are used, out of ten million operations', async () => {
    let generated = 0
    const draw = onDemand(() => ({ times: new Uint8Array(10_000_000), input: () => ++generated }))
    const { history } = await run(asking({ draw, probe: () => 0 }, 1), { seed: 4 })
    // Eleven operations begin, and one more waits. The last entry is the probe.
    expect(history.map(({ input }) => input)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 0])
    expect(generated).toBe(12)
  })

  // Seed 4 has a schedule, and seed 9 moves the operations of another seed.
  it.each([0, 4, 9])('gives seed %i the same run and plan as an eagerly generated workload', async (seed) => {
    const workload = kvWorkload({ operations: 3_400 })
    const [pending, list] = [
      await run(asking(workload), { seed }),
      await run(asking(listed(workload)), { seed }),
    ]
    expect(pending.digest).toBe(list.digest)
    expect(pending.history).toEqual(list.history)
    expect(JSON.stringify(pending.plan)).toBe(JSON.stringify(list.plan))
  })

  it('generates the expected sorted times if there are more operations than milliseconds', () => {
    const { operations } = drawPlan(partsWith(kvWorkload({ operations: 2_000 }), 1), 1)
    const random = new RandomStreams(1).get('plan/operations/c1')
    const times = Array.from({ length: 2_000 }, () => Math.round(1_000 * random.next()))
    expect(operations.map(({ at }) => at)).toEqual(times.sort((a, b) => a - b))
  })

  it('rejects times that are not ascending', async () => {
    const draw = onDemand(() => ({ times: [5, 3], input: () => 0 }))
    await expect(run(asking({ draw, probe: () => 0 }), { seed: 0 })).rejects.toThrow(
      'times[1] of c1 must be a number of milliseconds, at least 5, but got 3',
    )
  })
})
