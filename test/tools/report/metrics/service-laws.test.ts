import { describe, expect, it } from 'vitest'
import { at, exponential, run, scenario, type Env } from 'seedbed'
import { serviceLaws } from 'seedbed/report'
import { Context, deploy, openLoop, poisson, remote, Service } from 'seedbed/protocols/service'
import { queue } from '../queue.js'

describe('serviceLaws (queueing theory)', () => {
  it("matches Little's law exactly if a run starts and ends idle", async () => {
    const [shop] = serviceLaws(await run(queue({ at: [100, 110, 120, 400] }), { seed: 1, trace: true }))
    expect(shop).toMatchObject({ node: 'n2', throughput: 4, serviceTime: 30, responseTime: 45, places: 1 })
    expect(shop.working).toEqual({ law: 0.12, measured: 0.12 })
    expect(shop.present).toEqual({ law: 0.18, measured: 0.18 })
  })

  it('shows a gap between predicted and measured load if a request is never answered', async () => {
    const faults = [at(120).crash('n2').until(200)]
    const [shop] = serviceLaws(await run(queue({ at: [100, 300], faults }), { seed: 1, trace: true }))
    expect(shop.working).toEqual({ law: 0.03, measured: 0.045 })
  })

  it('predicts the M/M/2 response time for Poisson arrivals', async () => {
    class Shop extends Service {
      constructor(env: Env) {
        super(env, { concurrency: 2, serviceTime: exponential(20) })
      }
      async sell() {
        return 'sold'
      }
    }
    class Buyers {
      constructor(private readonly env: Env) {}
      start() {
        const shop = remote<Shop>(this.env, 'n2', { timeout: 60_000 })
        return openLoop(this.env, { arrivals: poisson(80) }, () =>
          shop.sell(undefined, Context.background(this.env)),
        )
      }
    }
    const { servers } = deploy({ buyers: Buyers, shop: Shop })
    const busy = scenario({ name: 'busy', servers, duration: 30_000, checks: [] })
    const [{ serviceTime, throughput, expected, responseTime, places }] = serviceLaws(
      await run(busy, { seed: 1, trace: true }),
    )
    expect(places).toBe(2)
    // Of M/M/2: S / (1 - ρ²).
    const load = (throughput * serviceTime) / 2000
    expect(expected! / (serviceTime / (1 - load ** 2))).toBeCloseTo(1, 1)
    expect(Math.abs(responseTime / expected! - 1)).toBeLessThan(0.15)
  })
})
