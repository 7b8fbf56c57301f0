import type { ClientEnv, ClientProcess, NodeId } from 'seedbed'
import { positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import type { ConnectionMessage } from './messages.js'
import { ZooKeeper } from './zookeeper-client.js'
import { ZooKeeperError } from './operations.js'

/** Options of clients of ZooKeeper. @public */
export interface ZooKeeperClientOptions {
  /**
   * The time after the client's last message at which the session ends, ms. The servers limit it to 2 to 20 ticks. Default: 400.
   */
  readonly timeout?: number
  /** The servers that the client may connect to. Default: all. */
  readonly connectsTo?: readonly NodeId[]
  /**
   * Whether a client gives up its session if it finds no server within the timeout, and opens a new one, as Curator does. The
   * servers may keep the old session longer. Default: false, as in ZooKeeper, where only a server can end a session.
   */
  readonly givesUp?: boolean
}

export const CLIENT_RULES: rule.OptionRules<ZooKeeperClientOptions> = {
  timeout: positiveTime,
  connectsTo: {
    expected: 'a non-empty array of servers',
    accepts: (value) => Array.isArray(value) && value.length > 0,
  },
  givesUp: rule.boolean,
}

/** A client of a scenario. It carries out one operation at a time, and opens a new session when the old one has ended. @public */
export abstract class ZooKeeperProcess<I = any> implements ClientProcess<ConnectionMessage, I> {
  zookeeper!: ZooKeeper

  constructor(
    protected readonly env: ClientEnv,
    protected readonly options: ZooKeeperClientOptions = {},
  ) {}

  async start(): Promise<void> {
    this.openSession()
  }

  /**
   * Opens a session. It continues from the latest state that the client has seen. ZooKeeper's own clients forget this state with
   * the session.
   */
  protected openSession(): void {
    const { timeout = 400, connectsTo = this.env.nodes('server'), givesUp = false } = this.options
    const lastZxid = this.zookeeper?.lastZxid ?? 0
    this.zookeeper = new ZooKeeper(this.env, connectsTo, { timeout, lastZxid, givesUp })
  }

  async invoke(input: I): Promise<void> {
    if (this.zookeeper.state === 'expired') this.openSession()
    try {
      this.env.ok(await this.perform(input))
    } catch (error) {
      if (!(error instanceof ZooKeeperError)) throw error
      if (isLoss(error)) this.env.info(error.message)
      else this.env.fail(error.message)
    }
  }

  /** Carries out an operation and returns its answer. */
  protected abstract perform(input: I): Promise<unknown>

  async receive(message: ConnectionMessage, from: NodeId): Promise<void> {
    await this.zookeeper.receive(message, from)
  }

  async timeout(name: string): Promise<void> {
    await this.zookeeper.timeout(name)
  }
}

/** Returns whether it is unknown how much of the operation was carried out. */
const isLoss = ({ code }: ZooKeeperError): boolean => code === 'ConnectionLoss' || code === 'SessionExpired'
