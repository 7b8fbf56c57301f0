import type { PartitionedLogMessage } from 'seedbed/protocols/partitioned-log'
import type { HostEnv, NodeId } from 'seedbed'
import { type DataTables, type Peer, type PeerHandler, ServerProcess } from 'seedbed/server'
import { KafkaBroker, type Machine } from './broker.js'
import { changesTopic, type ChangeTopic, type ControllerSettings, KafkaController } from './controller.js'
import { Conversation, type Handlers } from './conversation.js'
import { GroupCoordinator } from './groups/coordinator.js'
import { ReceivedMessages } from './received.js'
import { clusterHandlers } from './requests/cluster.js'
import { configHandlers } from './requests/configs.js'
import { groupHandlers } from './requests/groups.js'
import { messageHandlers } from './requests/messages.js'
import { transactionHandlers } from './requests/transactions.js'
import { type MarkerWritten, TransactionCoordinator, type WriteMarker } from './transactions/coordinator.js'
import { TransactionVerifier, type Verified, type Verify } from './transactions/verifier.js'

/** The time after which a broker closes a connection without traffic, ms: `connections.max.idle.ms`. */
const IDLE = 600_000
/** The time after which the operating system writes unflushed data, ms: `vm.dirty_expire_centisecs` of Linux. */
const UNFLUSHED = 30_000

/** One incarnation of a Kafka server, as the process of a simulated node: a broker, the controller, or both. */
export class KafkaNode extends ServerProcess {
  readonly #controller: KafkaController | undefined
  readonly #broker: KafkaBroker | undefined
  #transactions: TransactionCoordinator | undefined
  #verifier: TransactionVerifier | undefined
  readonly #received: ReceivedMessages | undefined
  readonly #env: HostEnv
  readonly #port: number

  constructor(env: HostEnv, settings: ControllerSettings) {
    super(env, 'kafka')
    this.#env = env
    this.#port = settings.port
    if (settings.controller === env.id) this.#controller = new KafkaController(env, settings)
    if (!settings.brokerNodes.includes(env.id)) return
    const machine: Machine = {
      after: (ms, act) => this.after(ms, act),
      uptime: () => this.effects.uptime(),
      now: () => this.now(),
      random: () => this.random(),
      log: (text) => this.log(text),
    }
    this.#broker = new KafkaBroker(env, settings, machine)
    this.#received = new ReceivedMessages(this.#broker)
  }

  get received(): DataTables {
    return this.#received?.tables ?? {}
  }

  protected begin(): void {
    this.#env.disk.writesBack(UNFLUSHED)
    this.#controller?.start()
    const broker = this.#broker
    if (broker === undefined) return
    const coordinator = new GroupCoordinator(broker)
    const transactions = (this.#transactions = new TransactionCoordinator(broker, coordinator))
    const verifier = (this.#verifier = new TransactionVerifier(broker, transactions))
    const handlers: Handlers = {
      ...clusterHandlers(broker),
      ...configHandlers(broker),
      ...messageHandlers(broker, verifier),
      ...groupHandlers(broker, coordinator, transactions),
      ...transactionHandlers(broker, coordinator, transactions),
    }
    broker.whenReady = () => this.listen(this.#port, (peer) => this.#accept(peer, broker, handlers))
    broker.start()
  }

  protected override receiveFromNode(message: unknown, from: NodeId): void | Promise<void> {
    const { type } = message as
      | PartitionedLogMessage
      | ChangeTopic
      | WriteMarker
      | MarkerWritten
      | Verify
      | Verified
    if (type === 'verify' || type === 'verified')
      return this.#verifier?.receive(message as Verify | Verified, from)
    if (type === 'writeMarker') return this.#transactions?.write(message as WriteMarker, from)
    if (type === 'markerWritten') return this.#transactions?.written(message as MarkerWritten)
    if (type === 'ping' || type === 'changeInSync' || changesTopic({ type }))
      return this.#controller?.receive(message as PartitionedLogMessage, from)
    return this.#broker?.receive(message as PartitionedLogMessage, from)
  }

  protected override async timeoutOfProtocol(name: string): Promise<void> {
    if (name === 'look') return this.#controller?.timeout()
    if (name === 'ping' || name === 'flush') return this.#broker?.timeout(name)
  }

  #accept({ address, write, close }: Peer, broker: KafkaBroker, handlers: Handlers): PeerHandler {
    let usedAt = this.effects.uptime()
    const send = (data: string): void => {
      usedAt = this.effects.uptime()
      write(data)
    }
    const closeIfIdle = (): void => {
      if (this.effects.uptime() - usedAt >= IDLE) close()
    }
    broker.pulses.add(closeIfIdle)
    const conversation = new Conversation(handlers, { address, write: send, close }, (feature) =>
      broker.refuse(feature),
    )
    return {
      received: (data) => {
        usedAt = this.effects.uptime()
        conversation.received(data)
      },
      closed() {
        broker.pulses.delete(closeIfIdle)
        conversation.closed()
      },
    }
  }
}
