import { describe, expect, it } from 'vitest'
import { type Env, scenario } from 'seedbed'
import { recordFailure, shrink } from 'seedbed/search'

/** Calls `Math.random` after a restart. */
class Gambler {
  constructor(private readonly env: Env) {}

  start(): void {
    if (this.env.now() > 0) Math.random()
  }
}

const gambling = scenario({
  name: 'gambling',
  servers: { count: 3, process: Gambler },
  faults: [
    { fault: 'pause', node: 'n2', at: 5, until: 50 },
    { fault: 'crash', node: 'n1', at: 20, until: 70 },
  ],
  duration: 900,
  checks: [],
})

describe('the patched globals of the determinism guard during shrinking', () => {
  const { random } = Math

  it('detect Math.random in each run, and are restored at the end', async () => {
    const { failure, after } = (await shrink(await recordFailure(gambling, { seed: 1 }), gambling))!
    expect([failure.violation.check, after.faults]).toEqual(['determinism', 1])
    expect(Math.random).toBe(random)
  })

  it('are restored if onRun throws', async () => {
    const onRun = ({ runs }: { readonly runs: number }): void => {
      if (runs === 3) throw new Error('enough')
    }
    const failure = await recordFailure(gambling, { seed: 1 })
    await expect(shrink(failure, gambling, { onRun })).rejects.toThrow('enough')
    expect(Math.random).toBe(random)
  })
})
