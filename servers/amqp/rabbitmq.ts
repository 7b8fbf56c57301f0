import { defineServer, option, type Server } from 'seedbed/server'
import { VERSION } from './connection.js'
import { amqpMessages } from './describe.js'
import { RabbitmqNode } from './rabbitmq-node.js'

/** Options of `rabbitmq`. Meanings and defaults are those of `rabbitmq.conf`. @public */
export interface RabbitmqOptions {
  /** The port on which the server listens. Default: 5672. */
  readonly port?: number
  /** The virtual hosts. Default: `['/']`. */
  readonly vhosts?: readonly string[]
  /** The time after which the server suggests to regard a silent connection as lost, s. Default: 60. */
  readonly heartbeat?: number
  /** The time in which a client must acknowledge a message, ms. Afterwards, the server closes the channel. Default: 1800000, which is 30 minutes. */
  readonly consumerTimeout?: number
}

/**
 * Returns a node that runs a simulated RabbitMQ server. Programs connect to its name in the scenario with their usual client: amqplib,
 * amqp-connection-manager, `@cloudamqp/amqp-client`, or NestJS. The server behaves like RabbitMQ 4.2, in virtual time.
 *
 * @throws InputError when an option is unknown or its value is invalid
 *
 * @example
 * ```ts
 * import { programs } from 'seedbed/node'
 * import { rabbitmq } from 'seedbed/amqp'
 * const servers = programs({ rabbitmq: rabbitmq({ heartbeat: 10 }) })
 * servers.count // => 1
 * ```
 * @public
 */
export const rabbitmq: Server<RabbitmqOptions> = defineServer({
  name: 'rabbitmq',
  product: `RabbitMQ ${VERSION}`,
  options: {
    port: option.port(5672),
    vhosts: option.other<readonly string[]>(
      ['/'],
      'a list of names, such as ["/"]',
      (names) => Array.isArray(names) && names.length > 0 && names.every((name) => typeof name === 'string'),
    ),
    heartbeat: { ...option.integer(60, { max: 65_535 }), expected: 'a number of seconds from 0 to 65535' },
    consumerTimeout: option.other(
      1_800_000,
      'a positive number of ms',
      (ms) => typeof ms === 'number' && ms > 0,
    ),
  },
  create: (env, settings) => new RabbitmqNode(env, settings),
  messages: amqpMessages,
  received: (node: RabbitmqNode) => node.received,
  env: (host) => ({
    AMQP_URL: `amqp://${host}`,
    RABBITMQ_URL: `amqp://${host}`,
    CLOUDAMQP_URL: `amqp://${host}`,
    RABBITMQ_HOST: host,
  }),
  init: {
    images: ['rabbitmq', 'lavinmq'],
    packages: [
      'amqplib',
      'amqp-connection-manager',
      'rascal',
      'rabbitmq-client',
      '@cloudamqp/amqp-client',
      '@golevelup/nestjs-rabbitmq',
    ],
    schemes: ['amqp', 'amqps'],
    variables: ['RABBITMQ', 'RABBIT', 'AMQP', 'CLOUDAMQP', 'RMQ'],
    calls: ['amqp.connect', 'amqplib.connect'],
  },
})
