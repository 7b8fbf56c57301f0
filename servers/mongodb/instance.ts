import { createHash } from 'node:crypto'
import { Timestamp } from 'bson'
import { InputError } from 'seedbed'
import { shown } from 'seedbed/server'
import { notPrimary, steppedDown } from './errors.js'
import { contains, type Index } from './indexes.js'
import { type Machine, Member, type ReplicaSetSettings } from './member.js'
import { Oplog, type Retry } from './oplog.js'
import type { Surroundings } from './scope.js'
import { Sessions } from './sessions.js'
import { keysAt } from './sort.js'
import type { Steps, Wait } from './steps.js'
import type { Change, Store, View } from './store.js'
import { Locked, type Transaction, Transactions } from './transactions.js'
import type { Document } from './values.js'

/** The longest time for which a write lets other operations go first, ms. */
const PAUSE = 10

/** `ttlMonitorSleepSecs`, ms. */
const TTL_PERIOD = 60_000

export interface MongodbSettings extends ReplicaSetSettings {
  readonly port: number
  readonly password?: string | undefined
  /** The name of the replica set; undefined for a server without one. */
  readonly replSetName: string | undefined
  readonly members: readonly string[]
  readonly portOf: (node: string) => number
  /** `storage.journal.commitIntervalMs` */
  readonly commitIntervalMs: number
}

/** The write of one statement: where it goes, and its result if the driver repeats it. */
export interface Writer {
  readonly transaction: Transaction | undefined
  readonly retry: Omit<Retry, 'result'> | undefined
}

/** One incarnation of a server: its data, its transactions and its place in the replica set. */
export class Instance implements Surroundings {
  readonly now = (): number => this.machine.now()
  readonly random = (): number => this.machine.random()
  readonly timestamp = (): Timestamp => new Timestamp({ t: Math.floor(this.now() / 1000), i: ++this.stamps })
  readonly lot = (text: string): number =>
    createHash('sha1').update(`${this.salt} ${text}`).digest().readUInt32BE() / 2 ** 32
  readonly oplog: Oplog
  readonly member: Member
  readonly transactions: Transactions
  readonly sessions = new Sessions()
  /** Identifies this incarnation: the time of its start, as an ObjectId. */
  readonly life: string
  /** Whether the journal will be flushed. */
  private isFlushing = false
  private expiry: { close(): unknown } | undefined
  private ids = 0
  private stamps = 0

  constructor(
    private readonly machine: Machine,
    readonly settings: MongodbSettings,
    /** Determines the orders that MongoDB does not promise. */
    private readonly salt: number,
  ) {
    this.oplog = new Oplog(machine.disk, (before) => this.transactions.replaced(before))
    this.member = new Member(machine, settings.members, this.oplog, settings)
    this.transactions = new Transactions(
      () => this.oplog.store,
      (ms, act) => machine.after(ms, act),
    )
    this.member.lost = () => this.transactions.endAll()
    this.life = this.newId()
  }

  get store(): Store {
    return this.oplog.store
  }

  get name(): string {
    return this.machine.name
  }

  start(): void {
    this.oplog.recover()
    this.member.start()
    this.watchRole()
  }

  /** A new primary has received its TTL indexes as a secondary. */
  private watchRole(): void {
    this.expireDocuments()
    this.member.changed.wait(() => this.watchRole())
  }

  /** Waits as the primary. @throws ServerError if the member has lost that role meanwhile */
  private *asPrimary(wait: Wait): Steps<void> {
    const { term } = this.member
    yield wait
    if (this.member.role !== 'primary' || this.member.term !== term) throw steppedDown()
  }

  /** Lets other operations go first, as a thread of MongoDB may. The seed and the name of the place decide for how long. */
  *pause(place: string): Steps<void> {
    yield* this.asPrimary(this.until(this.now() + 1 + Math.floor(this.lot(`pause ${place}`) * PAUSE)))
  }

  /** Runs a step of a write. If it meets an open transaction, it runs again when that has ended. */
  *unlocked<T>(step: () => T): Steps<T> {
    for (;;)
      try {
        return step()
      } catch (error) {
        if (!(error instanceof Locked)) throw error
        yield* this.asPrimary(error.by.over.wait)
      }
  }

  /** Waits until a time of the wall clock. */
  until(end: number): Wait {
    return (wake) => {
      const timer = this.machine.after(Math.max(0, end - this.now()), wake)
      return () => timer.close()
    }
  }

  /** Carries out the command of an operator. */
  operate(command: string): void {
    if (command !== 'step-down')
      throw new InputError('faults', `${shown(command)} is not a command for mongodb: use "step-down"`)
    this.member.stepDown()
  }

  log(text: string): void {
    this.machine.log(text)
  }

  /** Returns 24 hexadecimal digits for a new ObjectId. */
  newId(): string {
    const hex = (value: number, digits: number): string =>
      Math.floor(value).toString(16).padStart(digits, '0').slice(-digits)
    return hex(this.now() / 1000, 8) + hex(this.random() * 2 ** 40, 10) + hex(++this.ids, 6)
  }

  mustBePrimary(): void {
    if (this.member.role !== 'primary') throw notPrimary()
  }

  /** Carries out the changes of a statement, or adds them to its transaction. */
  write(changes: readonly Change[], { transaction, retry }: Writer, result: Document): void {
    for (const change of changes) this.transactions.check(change, transaction)
    if (transaction !== undefined) return this.transactions.add(transaction, changes)
    if (changes.length === 0 && retry === undefined) return
    this.commit(changes, retry && { ...retry, result })
  }

  commit(changes: readonly Change[], retry?: Retry): void {
    for (const { ns } of changes) this.store.checkName(ns)
    this.member.write(changes, retry)
    if (this.isFlushing) return
    this.isFlushing = true
    this.machine.after(this.settings.commitIntervalMs, () => {
      this.isFlushing = false
      this.member.flush()
    })
  }

  /** Returns the data that a majority has on disk. */
  committed(): View {
    return this.oplog.asOf(this.member.committed)
  }

  /** Deletes documents whose time in a TTL index is over. MongoDB does this once a minute. */
  expireDocuments(): void {
    if (this.expiry !== undefined || this.expiring().length === 0) return
    this.expiry = this.machine.after(TTL_PERIOD, () => {
      this.expiry = undefined
      if (this.member.role === 'primary') for (const { ns, index } of this.expiring()) this.expire(ns, index)
      this.expireDocuments()
    })
  }

  private expiring(): { readonly ns: string; readonly index: Index }[] {
    return [...this.store.collections].flatMap(([ns, { indexes }]) =>
      indexes.filter((index) => index.expireAfterSeconds !== undefined).map((index) => ({ ns, index })),
    )
  }

  private expire(ns: string, index: Index): void {
    const [path] = Object.keys(index.key)
    const isOver = (value: unknown): boolean =>
      value instanceof Date && value.getTime() + index.expireAfterSeconds! * 1000 <= this.now()
    const changes = [...this.store.stored(ns)]
      .filter((document) => keysAt(document, path).some(isOver) && contains(index, document))
      .map(({ _id }): Change => ({ op: 'delete', ns, id: _id }))
      .filter((change) => !this.transactions.isLocked(change))
    if (changes.length > 0) this.commit(changes)
  }
}
