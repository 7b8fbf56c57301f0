import type { NodeId } from 'seedbed'
import type { KafkaBroker } from '../broker.js'
import type { CommittedOffset, GroupCoordinator } from '../groups/coordinator.js'
import { errors } from '../wire/errors.js'

/** Asks the leader of a partition to end a transaction there. It is repeated until the answer arrives. */
export interface WriteMarker {
  readonly type: 'writeMarker'
  readonly partition: string
  readonly producerId: number
  readonly epoch: number
  readonly commits: boolean
}

/** Reports that the end of the transaction is committed in the partition. */
export type MarkerWritten = Omit<WriteMarker, 'type'> & { readonly type: 'markerWritten' }

/** The state of a transactional ID, as it is stored. */
interface Transaction {
  readonly producerId: number
  readonly epoch: number
  /** The earlier epoch with which the same producer may ask for a new one (KIP-360). */
  readonly lastEpoch?: number
  /** The time after which the coordinator aborts the transaction, ms. */
  readonly timeout: number
  readonly state: 'empty' | 'ongoing' | 'commits' | 'aborts'
  /** How the previous transaction of the producer has ended. */
  readonly ended?: 'commits' | 'aborts'
  /** The partitions in which the transaction has not ended yet. */
  readonly partitions: readonly string[]
  /** The offsets that are committed together with the messages. */
  readonly offsets: readonly CommittedOffset[]
}

/** The client's name for its transactions, and the number and epoch of its producer. */
export interface Owner {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
}

/** The interval at which the coordinator looks for transactions that take too long, ms: `transaction.abort.timed.out.transaction.cleanup.interval.ms`. */
const CLEANUP = 10_000

const keyOf = (id: string): string => `transaction ${id}`

/** The transactions of all producers. The coordinator of the groups coordinates them too. */
export class TransactionCoordinator {
  /** The time at which each ongoing transaction is aborted, by transactional ID. */
  private readonly deadlines = new Map<string, number>()

  constructor(
    private readonly broker: KafkaBroker,
    private readonly groups: GroupCoordinator,
  ) {
    broker.pulses.add(() => void this.review())
  }

  /** Returns a producer ID. An open transaction of an earlier producer with the same transactional ID is aborted. A producer that names its ID only gets a new epoch. */
  async begin(
    { transactionalId: id, producerId: ownId, producerEpoch: ownEpoch }: Owner,
    timeout: number,
  ): Promise<{ error: number; producerId: number; producerEpoch: number }> {
    const known = this.find(id)
    const refused = (error: number) => ({ error, producerId: -1, producerEpoch: -1 })
    const lastEpoch = ownId < 0 ? undefined : ownEpoch
    const isCurrent = known?.producerId === ownId && [known.epoch, known.lastEpoch].includes(ownEpoch)
    if (known !== undefined && ownId >= 0 && !isCurrent) return refused(errors.PRODUCER_FENCED)
    if (known !== undefined && known.state !== 'empty') {
      // The client asks again until the old transaction has ended.
      if (known.state === 'ongoing') await this.abort(id, known, lastEpoch)
      return refused(errors.CONCURRENT_TRANSACTIONS)
    }
    const isNew = known === undefined || known.epoch >= 32_766
    const producerId = isNew ? this.broker.newProducerId() : known.producerId
    const epoch = isNew ? 0 : known.epoch + 1
    const next: Transaction = {
      producerId,
      epoch,
      timeout,
      state: 'empty',
      partitions: [],
      offsets: [],
      ...(lastEpoch !== undefined && { lastEpoch }),
    }
    if (!(await this.save(id, next))) return refused(errors.NOT_COORDINATOR)
    return { error: errors.NONE, producerId, producerEpoch: epoch }
  }

  /** Adds partitions or offsets to the transaction of a producer. Returns an error for another producer's transaction. */
  async add(
    owner: Owner,
    { partitions = [], offsets = [] }: Partial<Pick<Transaction, 'partitions' | 'offsets'>>,
  ): Promise<number> {
    const found = this.ownedBy(owner)
    if (typeof found === 'number') return found
    if (found.state === 'commits' || found.state === 'aborts') return errors.CONCURRENT_TRANSACTIONS
    const next: Transaction = {
      ...found,
      state: 'ongoing',
      partitions: [...new Set([...found.partitions, ...partitions])],
      offsets: [...found.offsets, ...offsets],
    }
    if (found.state === 'empty') this.setDeadline(owner.transactionalId, next)
    return (await this.save(owner.transactionalId, next)) ? errors.NONE : errors.NOT_COORDINATOR
  }

  /** Commits or aborts a transaction. The markers in the partitions follow. */
  async end(owner: Owner, commits: boolean): Promise<number> {
    const found = this.ownedBy(owner)
    if (typeof found === 'number') return found
    const state = commits ? 'commits' : 'aborts'
    // The client may repeat its request because the answer was lost.
    if (found.state === 'empty' && found.ended === state) return errors.NONE
    if (found.state === state) return errors.CONCURRENT_TRANSACTIONS
    if (found.state !== 'ongoing') return errors.INVALID_TXN_STATE
    return (await this.finish(owner.transactionalId, { ...found, state }))
      ? errors.NONE
      : errors.NOT_COORDINATOR
  }

  /** Returns the error for a batch that would open the transaction of a producer in a partition. */
  errorOfBatch(owner: Owner, partition: string): number {
    if (!this.broker.table.isLoaded) return errors.NOT_ENOUGH_REPLICAS
    const found = this.ownedBy(owner)
    if (typeof found === 'number')
      return found === errors.PRODUCER_FENCED ? errors.INVALID_PRODUCER_EPOCH : found
    if (found.state === 'commits' || found.state === 'aborts') return errors.NOT_ENOUGH_REPLICAS
    return found.partitions.includes(partition) ? errors.NONE : errors.INVALID_TXN_STATE
  }

  /** Whether the committed offset of a partition may still change, because it is part of a transaction that has not ended. */
  isUnstable(group: string, topic: string, partition: number): boolean {
    return this.all.some(([, { offsets }]) =>
      offsets.some((one) => one.group === group && one.topic === topic && one.partition === partition),
    )
  }

  /** Writes a marker for another broker, which coordinates the transaction. */
  async write(message: WriteMarker, from: NodeId): Promise<void> {
    if (await this.mark(message)) this.broker.send(from, { ...message, type: 'markerWritten' })
  }

  /** Removes a partition in which the transaction has ended. */
  async written({ partition, producerId, epoch }: Omit<WriteMarker, 'type'>): Promise<void> {
    const found = this.all.find(([, one]) => one.producerId === producerId && one.epoch === epoch)
    if (found === undefined || !this.broker.table.leads) return
    const [id, { partitions, ...rest }] = found
    if (rest.state === 'ongoing' || !partitions.includes(partition)) return
    await this.settle(id, { ...rest, partitions: partitions.filter((one) => one !== partition) })
  }

  private get all(): readonly (readonly [id: string, Transaction])[] {
    return [...this.broker.table.all].flatMap(([key, value]) =>
      key.startsWith('transaction ')
        ? [[key.slice('transaction '.length), value as unknown as Transaction] as const]
        : [],
    )
  }

  private find(id: string): Transaction | undefined {
    return this.broker.table.get(keyOf(id))
  }

  private ownedBy({ transactionalId, producerId, producerEpoch }: Owner): Transaction | number {
    const found = this.find(transactionalId)
    if (found?.producerId !== producerId) return errors.INVALID_PRODUCER_ID_MAPPING
    return found.epoch === producerEpoch ? found : errors.PRODUCER_FENCED
  }

  private save(id: string, transaction: Transaction): Promise<boolean> {
    return this.broker.table.put(keyOf(id), transaction)
  }

  private setDeadline(id: string, { timeout }: Transaction): void {
    this.deadlines.set(id, Math.ceil((this.broker.machine.uptime() + timeout) / CLEANUP) * CLEANUP)
  }

  /** Aborts a transaction for its producer, whose later requests are rejected. */
  private abort(
    id: string,
    { lastEpoch: _, ...transaction }: Transaction,
    lastEpoch: number | undefined,
  ): Promise<boolean> {
    const epoch = transaction.epoch + 1
    return this.finish(id, {
      ...transaction,
      epoch,
      state: 'aborts',
      ...(lastEpoch !== undefined && { lastEpoch }),
    })
  }

  private async finish(id: string, transaction: Transaction): Promise<boolean> {
    this.deadlines.delete(id)
    if (!(await this.save(id, transaction))) return false
    await this.continue(id, transaction)
    return true
  }

  /** Ends a transaction in all its partitions. */
  private async continue(id: string, transaction: Transaction): Promise<void> {
    if (transaction.partitions.length === 0) return this.settle(id, transaction)
    const { producerId, epoch, state } = transaction
    for (const partition of transaction.partitions) {
      const marker = { partition, producerId, epoch, commits: state === 'commits' }
      const leader = this.broker.cluster.partitions[partition]?.leader
      if (leader === undefined) await this.written(marker)
      else if (leader === this.broker.id) {
        if (await this.mark(marker)) await this.written(marker)
      } else if (leader !== null) this.broker.send(leader, { type: 'writeMarker', ...marker })
    }
  }

  private async mark({ partition, producerId, epoch, commits }: Omit<WriteMarker, 'type'>): Promise<boolean> {
    const replica = this.broker.messagesOf(partition)
    return replica?.endTransaction(producerId, epoch, commits, this.broker.machine.now()) ?? false
  }

  /** Saves the progress of a transaction that ends. At the end it commits its offsets. */
  private async settle(id: string, transaction: Transaction): Promise<void> {
    const { partitions, state, offsets } = transaction
    if (partitions.length > 0 || state === 'empty' || state === 'ongoing')
      return void (await this.save(id, transaction))
    if (state === 'commits') await Promise.all(offsets.map((offset) => this.groups.commit(offset)))
    await this.save(id, { ...transaction, state: 'empty', ended: state, offsets: [] })
  }

  /** Aborts transactions that take too long, and repeats markers that may have been lost. */
  private async review(): Promise<void> {
    if (!this.broker.table.isLoaded) return this.deadlines.clear()
    const now = this.broker.machine.uptime()
    for (const [id, transaction] of this.all) {
      if (transaction.state === 'commits' || transaction.state === 'aborts')
        await this.continue(id, transaction)
      else if (transaction.state === 'ongoing') {
        const deadline = this.deadlines.get(id)
        // A new coordinator does not know how long the transaction has taken.
        if (deadline === undefined) this.setDeadline(id, transaction)
        else if (deadline <= now) await this.abort(id, transaction, transaction.epoch)
      }
    }
  }
}
