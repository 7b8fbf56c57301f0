import { callers, nemesis, scenario, seconds } from 'seedbed'
import { processesEveryMessage, processesNoMessageTwice, type QueueProcessing, rabbitmq } from 'seedbed/amqp'
import { client, programs, requestsTo, stub } from 'seedbed/node'

const place = client(async (order: string) => {
  const reply = await fetch(`http://shop:3000/orders/${order}`, { method: 'PUT' })
  if (reply.status !== 202) throw new Error(`the shop answers ${reply.status}`)
})

const shipping: QueueProcessing = {
  queue: 'orders',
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
 * The workers and RabbitMQ crash while orders are shipped. A worker that acknowledges an order before it ships it loses orders: `--set ack=before`. One that
 * acknowledges it afterwards ships some orders twice, unless the carrier recognises repeated requests: `--set method=POST`. A classic queue loses orders that
 * RabbitMQ has confirmed: `--set queue=classic`. A shop that does not wait for confirms loses orders on their way to RabbitMQ: `--set confirms=no`.
 */
export default scenario({
  name: 'parcels',
  parameters: { ack: 'after', method: 'PUT', queue: 'quorum', confirms: 'yes' },
  choices: {
    ack: ['before', 'after'],
    method: ['POST', 'PUT'],
    queue: ['classic', 'quorum'],
    confirms: ['no', 'yes'],
  },
  build: ({ ack, method, queue, confirms }) => ({
    servers: programs(
      {
        shop: './shop.js',
        'worker-1': './worker.js',
        'worker-2': './worker.js',
        rabbitmq: rabbitmq(),
        carrier: stub({ 'PUT /parcels/:order': { status: 200 }, 'POST /parcels/:order': { status: 201 } }),
      },
      {
        env: { AMQP_URL: 'amqp://rabbitmq', ACK: ack, METHOD: method, QUEUE_TYPE: queue, CONFIRMS: confirms },
        // The programs exit when they lose their connection.
        mayExit: true,
      },
    ),
    clients: callers(place, { count: 2, requests: 10, request: ({ client, n }) => `${client}-${n}` }),
    faults: nemesis({ only: ['crash'], nodes: ['worker-1', 'worker-2', 'rabbitmq'], most: 4 }),
    duration: seconds(10),
    checks: [processesEveryMessage(shipping), processesNoMessageTwice(shipping)],
  }),
})
