import type { ClientEnv, NodeId, ProcessFactory } from 'seedbed'
import { countStart } from 'seedbed/protocols/journal'
import {
  type ClientAnswer,
  LogClient,
  type NumberedRequest,
  type ClientRequest,
} from 'seedbed/protocols/replicated-log'
import type { Json } from 'seedbed/protocols/state-machines'
import { readyFactory } from '../common/ready-factory.js'
import { isSimulated } from '../common/operations.js'
import { checkServerKnows } from '../common/unknown-command.js'
import { isBefore, type OpTime, type ReplicaSetAnswer, type ReplicaSetCommand } from './member.js'

/** An operation of an application. @public */
export type ReplicaSetOperation = ReplicaSetCommand & {
  /** Whether any member may answer it. Default: only the primary. */
  readonly fromSecondary?: boolean
}

/** The largest number of requests between two starts of a driver. */
const PER_START = 1_000_000

/**
 * A MongoDB driver with one causal session. It repeats writes without an answer at the next primary, with the same number. Each read
 * contains the latest time that the session has seen.
 * @public
 */
export class Driver extends LogClient {
  protected operationTime: OpTime = { term: 0, index: 0 }
  /** The number of the last request. Each driver counts by itself, so only the client and the number together identify a write. */
  private serial = 0

  start(): void {
    this.serial = PER_START * (countStart(this.env.disk) - 1)
  }

  override invoke(input: Json): void {
    const { fromSecondary = false, ...command } = (input ?? {}) as unknown as ReplicaSetOperation
    if (fromSecondary) this.target = this.env.random('secondary').pick(this.servers)
    super.invoke(this.inSession(command) as unknown as Json, ++this.serial)
  }

  protected inSession(command: ReplicaSetCommand): ReplicaSetCommand {
    if (command.f === 'put' || command.readConcern === 'linearizable') return command
    return { ...command, afterClusterTime: this.operationTime }
  }

  protected override answered(result: Json, from: NodeId): void {
    const { value, operationTime } = result as unknown as ReplicaSetAnswer
    if (isBefore(this.operationTime, operationTime)) this.operationTime = operationTime
    super.answered(value, from)
  }

  protected override refused(reason: string): void {
    if (isSimulated(this.env)) checkServerKnows('driver', (this.request as ClientRequest).command, reason)
    super.refused(reason)
  }
}

/** Creates the clients of a replica set. @public */
export const driver = readyFactory(
  'driver',
  (_options: object = {}, client: typeof Driver = Driver): ProcessFactory<ClientAnswer> =>
    (env: ClientEnv<NumberedRequest>) =>
      new client(env, { retry: [1_000, 1_500], timeout: 20_000 }),
  { options: {} },
)
