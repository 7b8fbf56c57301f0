import { callers, nemesis, scenario, seconds } from 'seedbed'
import { kafka, processesEveryMessage, processesNoMessageTwice, type Processing } from 'seedbed/kafka'
import { client, programs, requestsTo, stub } from 'seedbed/node'

const place = client(async (order: string) => {
  const reply = await fetch(`http://shop:3000/orders/${order}`, { method: 'PUT' })
  if (reply.status !== 202) throw new Error(await reply.text())
})

const shipping: Processing = {
  topic: 'orders',
  group: 'workers',
  accepted: ({ input }) => input as string,
  processed(run) {
    const parcels = requestsTo(run, 'carrier').map(({ method, params }) => ({ method, order: params.order }))
    const created = parcels.filter(
      ({ method, order }, i) => method === 'POST' || parcels.findIndex((one) => one.order === order) === i,
    )
    return created.map(({ order }) => order ?? '')
  },
}

/**
 * The worker crashes while it ships orders. A worker that commits its offset before it ships loses orders: `--set commit=before`. One that commits it afterwards ships some
 * orders twice, unless the carrier recognises repeated requests: `--set method=POST`.
 */
export default scenario({
  name: 'shipping',
  parameters: { commit: 'after', method: 'PUT' },
  choices: { commit: ['before', 'after'], method: ['POST', 'PUT'] },
  build: ({ commit, method }) => ({
    servers: programs(
      {
        shop: './shop.js',
        worker: './worker.js',
        kafka: kafka({ topics: { orders: 2 }, 'group.initial.rebalance.delay.ms': 0 }),
        carrier: stub({ 'PUT /parcels/:order': { status: 200 }, 'POST /parcels/:order': { status: 201 } }),
      },
      { env: { KAFKA: 'kafka:9092', COMMIT: commit, METHOD: method } },
    ),
    clients: callers(place, { count: 1, requests: 12, request: ({ client, n }) => `${client}-${n}` }),
    faults: nemesis({ only: ['crash'], nodes: ['worker'], most: 4 }),
    duration: seconds(10),
    checks: [processesEveryMessage(shipping), processesNoMessageTwice(shipping)],
  }),
})
