import type { Disk, Env, Process } from 'seedbed'
import { type Json, kv, type KvCommand } from 'seedbed/protocols/state-machines'
import * as rule from '../common/option-rules.js'
import { finiteTime } from '../common/number-limits.js'
import type { Committed, SnapshotRead, TimeRequest } from './messages.js'

/** Options of `commitWait`. Times in ms. @public */
export interface CommitWaitOptions {
  /** The maximum error of the clock of a server. Default: 20. */
  readonly bound?: number
  /** Whether a transaction is answered only when its timestamp has certainly passed. Default: true. */
  readonly wait?: boolean
}

export const COMMIT_WAIT_RULES: rule.OptionRules<CommitWaitOptions> = {
  bound: finiteTime,
  wait: rule.boolean,
}

/** Options with every default filled in. @internal */
export type CommitWaitSettings = Required<CommitWaitOptions>

/** Fills in the defaults. */
export function commitWaitSettings(options: CommitWaitOptions): CommitWaitSettings {
  return { bound: 20, wait: true, ...options }
}

/** An interval that contains the true time, ms. @internal */
export interface TimeInterval {
  readonly earliest: number
  readonly latest: number
}

/**
 * A clock that knows its maximum error (J. C. Corbett et al., 2012, §3). It is correct as long as the error of the wall clock of
 * its node stays within the bound.
 * @public
 */
export class TrueTime {
  constructor(
    protected readonly env: Env,
    /** The maximum error of the wall clock, ms. */
    readonly bound: number,
  ) {}

  now(): TimeInterval {
    const time = this.env.now()
    return { earliest: time - this.bound, latest: time + this.bound }
  }

  /** Resolves when the timestamp has certainly passed on every correct clock. */
  async until(timestamp: number): Promise<void> {
    for (let left = this.left(timestamp); left >= 0; left = this.left(timestamp))
      await this.env.sleep(left + MICROSECOND)
  }

  private left(timestamp: number): number {
    return timestamp - this.now().earliest
  }
}

/** The smallest difference between two timestamps, ms. */
const MICROSECOND = 0.001

/** The value of a key after a transaction. @internal */
export interface Version extends Committed {
  readonly transaction: string
  readonly key: string
  readonly value: Json
}

/** All versions of the keys of a server. The disk has all of them, the memory only the visible ones. @internal */
export class Versions {
  private readonly byKey = new Map<string, Version[]>()
  private readonly byTransaction = new Map<string, Version>()

  constructor(private readonly disk: Disk) {}

  recover(): void {
    for (const version of this.disk.recover<Version>('versions')) this.show(version)
  }

  /** Returns the newest version of the key up to a time. */
  at(key: string, time: number): Version | undefined {
    return this.byKey.get(key)?.findLast(({ timestamp }) => timestamp <= time)
  }

  of(transaction: string): Version | undefined {
    return this.byTransaction.get(transaction)
  }

  /** Returns the version that a command creates after the newest one. */
  next(command: KvCommand, transaction: string, timestamp: number): Version {
    const { key } = command
    const machine = kv()
    machine.restore([[key, this.at(key, Infinity)?.value ?? null]])
    const result = machine.apply(command)
    return { transaction, key, timestamp, result, value: machine.apply({ f: 'get', key }) }
  }

  /** Writes a version to disk, so that a crash cannot undo it. */
  write(version: Version): void {
    this.disk.append('versions', version)
    this.disk.flush()
  }

  show(version: Version): void {
    const { key, transaction } = version
    const versions = this.byKey.get(key)
    if (versions === undefined) this.byKey.set(key, [version])
    else versions.push(version)
    this.byTransaction.set(transaction, version)
  }
}

/** A transaction that has its timestamp but is not visible yet. @internal */
export interface PreparedTransaction {
  readonly timestamp: number
  readonly visible: Promise<void>
}

/**
 * The common part of the servers in this folder. It keeps all versions of its keys, and answers snapshot reads without locks (J.
 * C. Corbett et al., 2012, §4.1). Subclasses define the transactions.
 * @internal
 */
export abstract class TimestampServer<M extends { readonly type: string } = never> implements Process {
  protected readonly time: TrueTime
  protected readonly versions: Versions
  /** The prepared transaction of each key. Only the holder of the lock of a key can have one. */
  protected readonly prepared = new Map<string, PreparedTransaction>()
  /** The greatest timestamp that was given or read at. Every later transaction gets a greater one. */
  protected promised = 0
  private ready = Promise.resolve()

  constructor(
    protected readonly env: Env,
    protected readonly settings: CommitWaitSettings,
  ) {
    this.time = new TrueTime(env, settings.bound)
    this.versions = new Versions(env.disk)
  }

  start(): Promise<void> {
    this.recover()
    this.ready = this.outliveTimestamps()
    return this.ready
  }

  /** Restores the state from disk. */
  protected recover(): void {
    this.versions.recover()
  }

  /**
   * Waits until all timestamps from before a crash have passed. The server no longer knows at which timestamps it was read, or
   * which transactions were still waiting. All of them are at most twice the bound ahead: a clock could be fast by the bound, and
   * the server added the bound.
   */
  protected outliveTimestamps(): Promise<void> {
    return this.env.sleep(2 * this.settings.bound)
  }

  async serve(request: TimeRequest | SnapshotRead | M, from: string): Promise<unknown> {
    await this.ready
    if (request.type === 'time') return this.time.now().latest
    if (request.type === 'read') return this.read(request as SnapshotRead)
    return this.change(request as M, from)
  }

  /** Handles all requests other than snapshot reads. */
  protected abstract change(request: M, from: string): unknown

  protected newTimestamp(): number {
    this.promised = Math.max(this.time.now().latest, this.promised + MICROSECOND)
    return this.promised
  }

  /**
   * Waits until a timestamp has passed. Before that, no transaction may be visible, so that any later transaction on any server
   * gets a greater timestamp.
   */
  protected async commitWait(timestamp: number): Promise<void> {
    if (this.settings.wait) await this.time.until(timestamp)
  }

  // Snapshot reads (§4.1.3).

  /** Reads a key without a lock. */
  protected async read({ key, at }: SnapshotRead): Promise<Json> {
    this.promised = Math.max(this.promised, at)
    await this.waitForPrepared(key, at)
    return this.versions.at(key, at)?.value ?? null
  }

  /** Waits for a prepared transaction with a smaller timestamp, because it belongs to the snapshot. */
  protected async waitForPrepared(key: string, at: number): Promise<void> {
    const prepared = this.prepared.get(key)
    if (prepared === undefined || prepared.timestamp > at) return
    this.env.note('read-waits', { key, at })
    await prepared.visible
  }
}
