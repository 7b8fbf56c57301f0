import type { LogCommand } from 'seedbed/protocols/replicated-log'
import type { Disk } from 'seedbed'
import { markOldCommands } from '../state-machines/machines.js'

/** The id of a transaction: the epoch of the leader that proposed it, and its number in that epoch. @internal */
export interface Zxid {
  readonly epoch: number
  readonly counter: number
}

/** The id before the first transaction. */
export const NO_ZXID: Zxid = Object.freeze({ epoch: 0, counter: 0 })

/** Returns a negative number if `a` comes first. It compares epochs, then counters. @internal */
export function compareZxids(a: Zxid, b: Zxid): number {
  return a.epoch - b.epoch || a.counter - b.counter
}

/** Describes a zxid for a message. */
export const showZxid = ({ epoch, counter }: Zxid): string => `⟨${epoch}, ${counter}⟩`

/** A transaction: a client's command with its position in the total order. @internal */
export interface Transaction {
  readonly zxid: Zxid
  readonly command: LogCommand
}

/**
 * The accepted transactions of a server, in order. A snapshot may replace the first ones. Indexes count from 1, over
 * all epochs.
 *
 * Two histories with a common transaction are identical up to it, because its leader had proposed it after all the
 * others.
 * @internal
 */
export class History {
  /** The last index that the snapshot covers. */
  start = 0
  /** The last transaction that the snapshot covers. */
  startZxid: Zxid = NO_ZXID
  transactions: Transaction[] = []

  /** The index of the last transaction. */
  get length(): number {
    return this.start + this.transactions.length
  }

  get lastZxid(): Zxid {
    return this.zxidAt(this.length)
  }

  at(index: number): Transaction | undefined {
    return this.transactions[index - this.start - 1]
  }

  zxidAt(index: number): Zxid {
    return this.at(index)?.zxid ?? this.startZxid
  }

  /** Returns the index of the last transaction that does not come after this zxid. */
  indexOf(zxid: Zxid): number {
    return this.start + this.transactions.findLastIndex((one) => compareZxids(one.zxid, zxid) <= 0) + 1
  }

  after(index: number): readonly Transaction[] {
    return this.transactions.slice(index - this.start)
  }

  append(transaction: Transaction): void {
    this.transactions.push(transaction)
  }

  /** Keeps the transactions up to an index, and appends these. */
  replaceAfter(index: number, transactions: readonly Transaction[]): void {
    this.transactions = [...this.transactions.slice(0, index - this.start), ...transactions]
  }

  /** Replaces all transactions up to this one by a snapshot. */
  startAfter(index: number, zxid: Zxid): void {
    this.transactions = this.transactions.filter((one) => compareZxids(one.zxid, zxid) > 0)
    this.start = index
    this.startZxid = zxid
  }
}

/** A snapshot, which replaces the first transactions of a history. @internal */
export interface ZabSnapshot {
  /** The index of the last transaction that it covers. */
  readonly index: number
  readonly zxid: Zxid
  /** The state after that transaction, with the last command of each client, as text. */
  readonly data: string
}

const HISTORY = 'history'
const SNAPSHOT = 'snapshot'

/** A persistent number. Each has its own file, as in ZooKeeper. */
type Epoch = 'acceptedEpoch' | 'currentEpoch' | 'starts'

/**
 * The disk of a server. A write is durable only after `flush`. A crash may keep only the first of the earlier writes. A
 * damaged record stops the server, because others may rely on its content. A torn tail was never flushed, and is cut
 * off.
 */
export class ZabStorage {
  constructor(private readonly disk: Disk) {
    markOldCommands(disk, HISTORY, 'command')
  }

  readNumber(file: Epoch): number {
    return this.disk.read<number>(file)[0] ?? 0
  }

  writeNumber(file: Epoch, value: number): void {
    this.disk.replace(file, [value])
  }

  readHistory(): readonly Transaction[] {
    return this.disk.recover<Transaction>(HISTORY)
  }

  appendTransaction(transaction: Transaction): void {
    this.disk.append(HISTORY, transaction)
  }

  /** Keeps the first transactions of the file, and appends these. */
  replaceAfter(length: number, transactions: readonly Transaction[]): void {
    this.disk.truncate(HISTORY, length)
    for (const transaction of transactions) this.appendTransaction(transaction)
  }

  replaceHistory(transactions: readonly Transaction[]): void {
    this.disk.replace(HISTORY, [...transactions])
  }

  readSnapshot(): ZabSnapshot | null {
    return this.disk.read<ZabSnapshot>(SNAPSHOT)[0] ?? null
  }

  writeSnapshot(snapshot: ZabSnapshot): void {
    this.disk.replace(SNAPSHOT, [snapshot])
  }

  flush(): void {
    this.disk.flush()
  }
}
