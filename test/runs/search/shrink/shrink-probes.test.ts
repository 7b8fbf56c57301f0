import { expect, it } from 'vitest'
import { callers, run, scenario, services, type Check } from 'seedbed'
import { recordFailure, shrink } from 'seedbed/search'

class Shop {
  serve(order: string): string {
    return order
  }
}

/** Fails if two clients got an answer, in the fair phase or before. */
const oneBuyer: Check = {
  name: 'one-buyer',
  fairPhase: 1000,
  monitor: () => ({
    end: ({ history }) =>
      new Set(history.map(({ process }) => process)).size < 2
        ? { verdict: 'pass' }
        : { verdict: 'fail', message: 'there were two buyers' },
  }),
}

it.each([
  ['planned operations remain if they cause the violation', 3],
  ['recovery probes become planned operations if only they cause the violation', 0],
])('in a shrunk plan, %s', async (_, requests) => {
  const shop = scenario({
    name: 'shop',
    servers: services({ shop: Shop }),
    clients: callers('shop', { count: 3, requests, request: ({ client, n }) => `${client}-${n}` }),
    duration: 100,
    checks: [oneBuyer],
  })
  const { failure, minimal } = (await shrink(await recordFailure(shop, { seed: 1 }), shop))!
  const { plan, seed } = failure
  expect([plan.operations.length, plan.probes, minimal]).toEqual([2, false, true])
  expect((await run(shop, { seed, plan })).history).toHaveLength(2)
})
