import { nemesis, recovers, scenario, seconds } from 'seedbed'
import { programs, requestsTo, stub, visitors } from 'seedbed/node'
import { consumerChecks, lameDuck, nats } from './seedbed-nats/index.js'

const orders = consumerChecks({
  subject: 'orders.>',
  id: (payload) => (JSON.parse(payload) as { id: string }).id,
  processed: (run) => requestsTo(run, 'carrier').map(({ params }) => params.id ?? ''),
  accepted: ({ input }) => (input as { url: string }).url.split('/').pop(),
})

/**
 * The shop publishes an order and confirms it. In lame duck mode, NATS may disconnect both workers before the shop, and then nobody receives the order.
 * With `--set mended=true`, the shop repeats the order until a worker has answered.
 */
export default scenario({
  name: 'nats',
  parameters: { mended: false },
  build: ({ mended }) => ({
    servers: programs(
      {
        nats: nats(),
        shop: './shop.js',
        prices: './prices.js',
        worker1: './worker.js',
        worker2: './worker.js',
        carrier: stub({ 'PUT /parcels/:id': { status: 201 } }),
      },
      { env: { NATS_URL: 'nats://nats:4222', CARRIER: 'http://carrier', MENDED: mended ? '1' : '' } },
    ),
    clients: visitors([{ url: 'http://shop:3000/orders/{id}', method: 'PUT' }], { mustSucceed: true }),
    customFaults: [lameDuck],
    faults: nemesis({ only: [lameDuck] }),
    duration: seconds(15),
    checks: [orders.everyMessage, recovers({ within: seconds(60) })],
  }),
})
