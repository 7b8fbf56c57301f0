import type { NodeId } from 'seedbed'
import type { KafkaBroker } from '../broker.js'
import { COORDINATOR } from '../controller.js'
import { errors } from '../wire/errors.js'
import type { Owner, TransactionCoordinator } from './coordinator.js'

/** Asks the coordinator whether a partition is part of the open transaction of a producer. */
export interface Verify {
  readonly type: 'verify'
  readonly id: string
  readonly owner: Owner
  readonly partition: string
}

/** The answer of the coordinator. */
export interface Verified {
  readonly type: 'verified'
  readonly id: string
  readonly error: number
}

/** The time after which a leader stops waiting for the coordinator, ms. */
const PATIENCE = 5000

/** Keeps a late batch from opening a transaction that its coordinator would never end (KIP-890). */
export class TransactionVerifier {
  private readonly waiting = new Map<string, (error: number) => void>()

  constructor(
    private readonly broker: KafkaBroker,
    private readonly transactions: TransactionCoordinator,
  ) {}

  /** Resolves to the error for the first batch of a transaction in a partition. Clients try again after `NOT_ENOUGH_REPLICAS`. */
  async verify(owner: Owner, partition: string): Promise<number> {
    const { broker, waiting } = this
    const { leader } = broker.cluster.partitions[COORDINATOR]
    if (leader === null || leader === broker.id) return this.transactions.errorOfBatch(owner, partition)
    const id = broker.unique()
    broker.send(leader, { type: 'verify', id, owner, partition } satisfies Verify)
    return new Promise((resolve) => {
      const timer = broker.machine.after(PATIENCE, () => end(errors.NOT_ENOUGH_REPLICAS))
      const end = (error: number): void => {
        timer.close()
        waiting.delete(id)
        resolve(error)
      }
      waiting.set(id, end)
    })
  }

  receive(message: Verify | Verified, from: NodeId): void {
    if (message.type === 'verified') return this.waiting.get(message.id)?.(message.error)
    const error = this.transactions.errorOfBatch(message.owner, message.partition)
    this.broker.send(from, { type: 'verified', id: message.id, error } satisfies Verified)
  }
}
