import { expect, it } from 'vitest'
import { constant, type Env, run, scenario, services } from 'seedbed'
import { traceLines } from 'seedbed/report'
import { hosting } from '../../../../src/hosting/plug-in.js'

it('a report shows a fragmented HTTP request once, when it is complete', async () => {
  class Browser {
    constructor(private readonly env: Env) {}
    start() {
      const pieces = ['G', 'ET /page HT', 'TP/1.1\r\nhost: shop\r\n\r\n']
      pieces.forEach((data, n) => this.env.send('shop', { type: 'tcp data', id: 'c', up: true, n, data }))
    }
  }
  class Shop {
    receive() {}
  }
  const { trace } = await run(
    scenario({
      name: 'pieces',
      servers: services({ browser: Browser, shop: hosting(Shop) }),
      network: { latency: constant(5) },
      duration: 50,
      checks: [],
    }),
    { seed: 1, trace: true },
  )
  const asked = traceLines(trace).filter((line) => line.includes('← browser'))
  expect(asked).toEqual([expect.stringMatching(/shop +← browser {2}GET \/page$/)])
})
