// The exports for scenarios: the server, its fault, and the checks for its consumers.
import { defineFault } from 'seedbed'
import { defineServer, deliveryChecks, option, type Delivery, type DeliveryChecks } from 'seedbed/server'
import { matches, readMessages } from './protocol.js'
import { NatsServer, PUBLISHED, type Published } from './server.js'

/** A server for core NATS, without JetStream, clusters and authentication. */
export const nats = defineServer({
  name: 'nats',
  options: {
    port: option.port(4222),
    maxPayload: option.integer(1024 * 1024, { min: 1 }),
    maxPending: option.integer(64 * 1024 * 1024, { min: 1 }),
    pingInterval: option.integer(120_000, { min: 1 }),
  },
  create: (env, options) => new NatsServer(env, options),
  env: (host, { port }) => ({ NATS_URL: `nats://${host}:${port}` }),
  init: { packages: ['nats', '@nats-io/transport-node'] },
  messages: { read: readMessages },
})

/** An operator shuts the server down gracefully, as for an upgrade. For a node with another name, use `{ ...lameDuck, nodes: ['broker'] }`. */
export const lameDuck = defineFault({
  kind: 'lame-duck',
  nodes: ['nats'],
  fields: { grace: { min: 0, max: 10_000 } },
  describe: 'put {node} into lame duck mode, with a grace period of {grace} ms',
  inject: (server: NatsServer, { grace }) => server.enterLameDuckMode(grace),
})

export interface ConsumerOptions extends Pick<Delivery, 'processed' | 'accepted' | 'within'> {
  /** The subjects to judge. Wildcards are allowed. */
  subject: string
  /** Returns the ID of a message, as `processed` and `accepted` know it. */
  id: (payload: string) => string
}

/** Returns the checks for the consumers of a subject. Core NATS promises none of them: your programs must. */
export function consumerChecks({ subject, id, ...delivery }: ConsumerOptions): DeliveryChecks {
  return deliveryChecks({
    ...delivery,
    place: 'NATS',
    notes: [PUBLISHED],
    sent: (_run, notes) =>
      notes
        .map(({ data }) => data as Published)
        .filter((message) => matches(subject, message.subject))
        .map((message) => ({ id: id(message.payload), key: message.subject })),
  })
}
