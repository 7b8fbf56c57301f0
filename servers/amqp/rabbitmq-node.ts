import type { HostEnv } from 'seedbed'
import { asData, type DataTables, ReceivedLog, ServerProcess } from 'seedbed/server'
import { Broker, type BrokerSettings, type Machine } from './broker.js'
import type { StoredMessage } from './message.js'
import { Storage } from './storage.js'

/** The process of a RabbitMQ server as checks see it. */
export interface HasMessages {
  readonly contents: Broker['contents']
}

/** One incarnation of a RabbitMQ server, as the process of a simulated node. */
export class RabbitmqNode extends ServerProcess implements Machine, HasMessages {
  readonly #broker: Broker
  readonly #port: number
  readonly #received = new ReceivedLog()

  constructor(env: HostEnv, settings: BrokerSettings) {
    super(env, 'rabbitmq')
    this.#port = settings.port
    this.#broker = new Broker(this, settings, new Storage(this.effects))
  }

  /** The IDs of all messages, by virtual host and queue, for checks. */
  get contents(): Broker['contents'] {
    return this.#broker.contents
  }

  /** The published messages, by exchange. Those of the default exchange are listed by queue. */
  get received(): DataTables {
    return this.#received.tables
  }

  override note(kind: string, data?: unknown): void {
    super.note(kind, data)
    if (kind !== 'seedbed/rabbitmq-published') return
    const { exchange, routingKey, body } = (data as { readonly message: StoredMessage }).message
    // The server draws the names of queues for replies.
    const table = exchange || routingKey.replace(/^(amq\.gen-|amq\.rabbitmq\.reply-to\.).*/s, '$1*')
    this.#received.add(table, () => ({ ...(exchange !== '' && { routingKey }), body: asData(body) }))
  }

  protected begin(): void {
    this.#broker.start()
    this.listen(this.#port, (peer) => this.#broker.accept(peer))
  }

  protected override settle(): void {
    this.#broker.settle()
  }
}
