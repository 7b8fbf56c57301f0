import { describe, expect, it } from 'vitest'
import { at, callers, type Check, ensure, type Env, run, type Scenario, scenario } from 'seedbed'
import { recordFailure, type ShrinkProgress, type Shrunk } from 'seedbed/search'
import { shrinkTraced } from '../../../../../src/runs/search/shrink/shrink.js'

/**
 * Shrinks the failure of a seed with a share of the default budget. A share of 0.04 affords about 60 short runs. `mostRuns` stops the work
 * before a walk, which only cheap runs get.
 */
async function shrinkWith(
  share: number,
  system: Scenario,
  { seed = 1, mostRuns = Infinity } = {},
): Promise<Shrunk> {
  const failure = await recordFailure(system, { seed })
  const signal = { aborted: false }
  const onRun = ({ runs }: ShrinkProgress): void => void (signal.aborted = runs >= mostRuns)
  return (await shrinkTraced(failure, system, { share, signal, onRun, detail: 'events' }))!.shrunk
}

const crashes = (count: number, node: string) =>
  Array.from({ length: count }, (_, i) =>
    at(50 + 100 * i)
      .crash(node)
      .lasting(10),
  )

/** Counts its starts, and the requests of c2. */
class Counter {
  served = 0
  starts = 0
  constructor(private readonly env: Env) {}

  start(): void {
    this.starts = this.env.disk.read('log').length + 1
    this.env.disk.append('log', 'start')
    this.env.disk.flush()
  }

  serve({ client }: { client: string }): null {
    if (client === 'c2') this.served++
    return null
  }
}

describe('shrinking with a budget of few runs', () => {
  it('removes whole clients and kinds of faults that lie between the needed entries', async () => {
    const pauses = Array.from({ length: 12 }, (_, i) =>
      at(10 + 100 * i)
        .pause('n3')
        .lasting(10),
    )
    const system = scenario({
      name: 'counter',
      servers: { count: 3, process: Counter },
      clients: callers('n1', { count: 3, requests: 20, request: ({ client }) => ({ client }) }),
      faults: crashes(12, 'n2').flatMap((crash, i) => [pauses[i], crash]),
      duration: 5000,
      checks: [ensure('few', ({ n1, n2 }) => !(n1?.served === 20 && n2?.starts === 13) || 'there were many')],
    })
    const { before, after } = await shrinkWith(0.04, system, { mostRuns: 20 })
    expect([before.faults, before.operations]).toEqual([24, 60])
    expect([after.faults, after.operations]).toEqual([12, 20])
  })

  it('moves a failure that depends on chance into a short run with another seed', async () => {
    const unlucky = (env: Env) => ({ start() {}, isBroken: env.random('luck').chance(0.05) && env.now() > 0 })
    const system = scenario({
      name: 'unlucky',
      servers: { count: 1, process: unlucky },
      faults: crashes(25, 'n1'),
      duration: 2600,
      checks: [ensure('starts', ({ n1 }) => !n1?.isBroken || 'it is broken')],
    })
    const results: number[] = []
    for (let seed = 0; results.length < 5; seed++) {
      const { violations } = await run(system, { seed })
      if ((violations.at(0)?.at ?? 0) > 1500)
        results.push((await shrinkWith(0.04, system, { seed, mostRuns: 60 })).after.faults)
    }
    expect(Math.max(...results)).toBeLessThanOrEqual(4)
  })

  it('turns off the requests of the recovery phase last, because runs are longer without them', async () => {
    let longRuns = 0
    const twoBuyers: Check = {
      name: 'one-buyer',
      fairPhase: 30_000,
      monitor: (view) => ({
        end: ({ history }) => {
          if (view.now() > 10_000) longRuns++
          const isShared = new Set(history.map(({ process }) => process)).size > 1
          return isShared ? { verdict: 'fail', message: 'there were two buyers' } : { verdict: 'pass' }
        },
      }),
    }
    const system = scenario({
      name: 'shop',
      servers: { count: 1, process: Counter },
      clients: callers('n1', { count: 3, requests: 20, request: ({ client }) => ({ client }) }),
      duration: 1000,
      checks: [twoBuyers],
    })
    await shrinkWith(1, system)
    const usual = longRuns
    longRuns = 0
    const { failure, minimal } = await shrinkWith(0.05, system)
    expect([failure.plan.operations.length, failure.plan.probes, minimal]).toEqual([2, false, true])
    expect(longRuns).toBeLessThan(0.7 * usual)
  })
})
