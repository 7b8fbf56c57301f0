// @ts-nocheck
// Requests come from a list. `n` begins at 1.
import { callers, nemesis, services, workloadOf } from 'seedbed'
import { eachAnswer } from 'seedbed/check'

const ORDERS = [3, 1, 4, 2, 5, 9, 2, 6, 5, 3].map((quantity) => ({ quantity }))

/** Bug in each program: the price of the first order is cached for all orders. */
function createPricing(buggy, clients) {
  class Pricing {
    last = null
    serve({ quantity }) {
      if (!buggy || this.last === null) this.last = quantity * 7
      return this.last
    }
  }
  const priced = eachAnswer('priced', ({ input, output }) =>
    output === input.quantity * 7 ? undefined : `the price ${output} is wrong`,
  )
  return {
    servers: services({ pricing: Pricing }),
    clients: callers('pricing', { count: 2, timeout: 100, ...clients }),
    faults: nemesis({ only: ['crash', 'loss'] }),
    duration: 2000,
    checks: [priced],
  }
}

/** Beyond the list, the request would be undefined. */
export const indexed = ({ buggy }) => createPricing(buggy, { requests: 5, request: ({ n }) => ORDERS[n] })

/** Beyond the list, the request function would throw. */
export const fieldOfEntry = ({ buggy }) =>
  createPricing(buggy, { requests: 5, request: ({ n }) => ({ quantity: ORDERS[n].quantity }) })

/** Beyond the list, the request would lack a field. */
export const spreadInWorkload = ({ buggy }) =>
  createPricing(buggy, {
    workload: workloadOf(({ client, n }) => ({ client, ...ORDERS[n] }), { requests: 5 }),
  })

export const cyclic = ({ buggy }) =>
  createPricing(buggy, { requests: 5, request: ({ n }) => ORDERS[n % ORDERS.length] })

/** The list has no spare entry. Without `recovers`, it needs none. */
export const exactLength = ({ buggy }) => ({
  ...createPricing(buggy, { requests: ORDERS.length, keepsTimes: true, request: ({ n }) => ORDERS[n - 1] }),
  defaultChecks: false,
})
