import { notPrimary, notPrimaryNoSecondaryOk, refusal, ServerError, steppedDown } from '../errors.js'
import { first, Signal, type Steps, type Wait } from '../steps.js'
import { date, type Fields, isFields, keyOf, listOf, numberOf } from './bson.js'
import { isEmpty } from './cursors.js'
import type { Database } from './database.js'
import { isOk, partsOf } from './mongod.js'
import { type Observer, Passage } from './passage.js'
import { admit, commandName, ENDS, LISTS, namespaceOf, OF_ANY_MEMBER, READS, WRITES } from './refusals.js'
import { outward } from './replies.js'
import { continued, isInTransaction, type Transaction } from './transactions.js'
import { newId, type Sources } from './translation.js'
import { isSet, Upsert, withIds } from './upserts.js'

/** The functions of the node that the gate uses. */
export interface Machine {
  now(): number
  random(): number
  log(text: string): void
  after(ms: number, act: () => void): { close(): unknown }
  /** Returns for how long to delay a command, ms. */
  pause(text: string, weight: number): number
  /** Starts work that no client waits for. */
  start(steps: Steps<unknown>): void
  /** Tells checks that changes have been written. */
  committed(changes: readonly string[]): void
}

/** `transactionLifetimeLimitSeconds`, ms. */
const LIFETIME = 60_000
/** `storage.journal.commitIntervalMs` */
const COMMIT_INTERVAL = 100
/** `ttlMonitorSleepSecs`, ms. */
const TTL_PERIOD = 60_000
/** The time for which `getMore` waits for data without `maxTimeMS`, ms. */
const AWAIT_DATA = 1000
/** The longest time between the look and the insert of an upsert, apart from pauses, ms. */
const UPSERT_MS = 2

/** The field with the statements of each write command. */
const STATEMENTS: Readonly<Record<string, string>> = {
  insert: 'documents',
  update: 'updates',
  delete: 'deletes',
}

/** A time limit in virtual time. */
class Limit {
  isOver = false
  readonly reached = new Signal()
  private timer: { close(): unknown } | undefined

  constructor(
    private readonly machine: Machine,
    private readonly ms: number,
  ) {}

  /** Waits for an event, or until the time is over. The time begins with the first wait. */
  or(event: Wait): Wait {
    if (this.ms > 0)
      this.timer ??= this.machine.after(this.ms, () => {
        this.isOver = true
        this.reached.fire()
      })
    return first(event, this.reached.wait)
  }

  close(): void {
    this.timer?.close()
  }
}

/** Carries out the commands of clients in the real server. Nothing ever waits there: a command that would wait stays here, and is tried again. */
export class Gate implements Observer {
  isPrimary = true
  /** The commands that wait for the end of a transaction. */
  private readonly blocked = new Set<() => void>()
  /** The number of ended transactions when they were last woken. */
  private ended = 0
  /** Data has been written, or a cursor has been killed. */
  private readonly changed = new Signal()
  /** The sessions in which a write is in progress. */
  private readonly busy = new Set<string>()
  private readonly released = new Signal()
  private readonly lifetimes = new Map<Transaction, { close(): unknown }>()
  private isFlushing = false
  private isExpiring = false

  /** @param salt - decides the orders that MongoDB does not define */
  constructor(
    private readonly database: Database,
    private readonly machine: Machine,
    private readonly salt: number,
  ) {
    this.watchExpiry()
  }

  /** Runs a command, and returns the answer. */
  *answer(given: Fields): Steps<Fields> {
    const { names, mongod, transactions } = this.database
    const name = commandName(given)
    const command: Fields = { ...given, lsid: names.session(given.lsid) }
    if (name.endsWith('Sessions') && Array.isArray(given[name]))
      command[name] = given[name].map((one) => names.session(one))
    let reply: Fields
    try {
      admit(command, mongod.commands)
      const pause = this.pauseBefore(command)
      if (pause > 0) yield this.sleep(pause)
      reply = yield* this.inSession(command)
    } catch (thrown) {
      // A value of an unexpected type must not stop the server.
      const error = thrown instanceof TypeError ? refusal(`this form of ${name} (${thrown.message})`) : thrown
      if (!(error instanceof ServerError)) throw error
      // Programs often hide the errors of their database.
      if (error.isRefusal) this.machine.log(error.message)
      const transaction = transactions.of(command)
      if (transaction !== undefined) transactions.abort(transaction)
      reply = { ...error.reply, ...labelsOf(error, command) }
    }
    this.wake()
    return outward(given, reply, names)
  }

  /** Aborts the open transactions. Commands that wait fail. */
  stepDown(): void {
    this.isPrimary = false
    this.database.transactions.abortAll()
    this.wake()
  }

  /** Lets commands try again if a transaction has ended. The real server has no queue for them, so the seed chooses their order. */
  wake(): void {
    const { transactions } = this.database
    if (transactions.ended === this.ended) return
    this.ended = transactions.ended
    for (const [transaction, timer] of this.lifetimes)
      if (transactions.of({ ...transaction, autocommit: false }) !== transaction) {
        timer.close()
        this.lifetimes.delete(transaction)
      }
    const all = [...this.blocked]
    this.blocked.clear()
    while (all.length > 0) all.splice(Math.floor(this.machine.random() * all.length), 1)[0]()
  }

  began(transaction: Transaction): void {
    const timer = this.machine.after(LIFETIME, () => {
      this.database.transactions.abort(transaction)
      this.wake()
    })
    this.lifetimes.set(transaction, timer)
  }

  committed(changes: readonly string[]): void {
    if (!this.database.journal.isFlushed && !this.isFlushing) {
      this.isFlushing = true
      this.machine.after(COMMIT_INTERVAL, () => {
        this.isFlushing = false
        this.database.journal.flush()
      })
    }
    this.machine.committed(changes)
    this.changed.fire()
  }

  private pauseBefore(command: Fields): number {
    const name = commandName(command)
    if (!READS.has(name) && !WRITES.has(name) && name !== 'commitTransaction') return 0
    const [statement] = listOf(command.updates ?? command.deletes)
    const filter = keyOf(statement?.q ?? command.filter ?? command.query).slice(0, 200)
    return this.machine.pause(`${name} ${namespaceOf(command)} ${filter}`, READS.has(name) ? 0.25 : 1)
  }

  /** Runs a command after earlier ones of its session, such as the first attempt of a retried write. */
  private *inSession(command: Fields): Steps<Fields> {
    const name = commandName(command)
    const session = command.txnNumber === undefined ? undefined : keyOf(command.lsid)
    const awaits = name === 'getMore' && this.database.cursors.awaits(command)
    const limit = new Limit(this.machine, numberOf(command.maxTimeMS) || (awaits ? AWAIT_DATA : 0))
    let isHeld = false
    try {
      while (session !== undefined && this.busy.has(session)) yield* this.wait(this.released.wait, limit)
      if (session !== undefined) this.busy.add(session)
      isHeld = session !== undefined
      this.database.transactions.supersede(command)
      if (name === 'killCursors' && Array.isArray(command.cursors)) {
        this.changed.fire()
        return this.database.cursors.kill(command.cursors)
      }
      if (awaits) return yield* this.awaitData(command, limit)
      if (name === 'bulkWrite')
        return yield* this.send(
          withIds(command, () => newId(this.sources())),
          limit,
        )
      return yield* WRITES.has(name) ? this.write(command, limit) : this.send(command, limit)
    } finally {
      limit.close()
      if (isHeld) {
        this.busy.delete(session!)
        this.released.fire()
      }
    }
  }

  private *awaitData(command: Fields, limit: Limit): Steps<Fields> {
    for (;;) {
      const reply = this.pass(this.passage(command))
      if (!isEmpty(reply) || limit.isOver) return reply
      yield limit.or(this.changed.wait)
    }
  }

  /** Runs the statements of a write one by one, if one of them may have to wait or is an upsert. */
  private *write(command: Fields, limit: Limit): Steps<Fields> {
    const field = STATEMENTS[commandName(command)]
    const statements = listOf(command[field])
    const mayWait =
      !isInTransaction(command) && this.database.transactions.haveWritten([namespaceOf(command)])
    if (
      statements.length < 2 ||
      !(mayWait || (field === 'updates' && statements.some((one) => isSet(one.upsert))))
    )
      return yield* this.statement(command, limit, true)
    const isRetryable = command.txnNumber !== undefined && !isInTransaction(command)
    const total: Fields = {}
    for (const [index, one] of statements.entries()) {
      const part = { ...command, [field]: [one], stmtIds: isRetryable ? [index] : undefined }
      const reply = yield* this.statement(index === 0 ? part : continued(part), limit, index === 0)
      if (!isOk(reply)) return reply
      for (const [key, value] of Object.entries(reply))
        if (key === 'n' || key === 'nModified') total[key] = numberOf(total[key] ?? 0) + numberOf(value)
        else if (!Array.isArray(value)) total[key] = value
        else ((total[key] ??= []) as unknown[]).push(isFields(value[0]) ? { ...value[0], index } : index)
      if ('writeErrors' in reply && (command.ordered !== false || isInTransaction(command))) break
    }
    return total
  }

  /** @param mayRace - whether other commands may run between the look and the insert of an upsert */
  private *statement(command: Fields, limit: Limit, mayRace: boolean): Steps<Fields> {
    const upsert = Upsert.in(command)
    if (upsert === undefined) return yield* this.send(command, limit)
    const { names } = this.database
    for (let races = mayRace && !isInTransaction(command); ; races = false) {
      const found = yield* this.send(upsert.look(), limit)
      if (!upsert.foundNothing(found)) return found
      const { last } = names
      if (races) yield this.sleep(UPSERT_MS * this.machine.random() + this.pauseBefore(command))
      const isBlind = names.last !== last
      const insert = this.passage(continued(upsert.insert(newId(this.sources()), isBlind)))
      if (insert.mustWait()) yield* this.waitForTransaction(limit)
      else {
        const reply = this.pass(insert)
        if (!isBlind || !upsert.isRepeatedAfter(reply)) return reply
      }
    }
  }

  /** Passes a command on as soon as it does not have to wait. */
  private *send(command: Fields, limit: Limit): Steps<Fields> {
    for (;;) {
      const passage = this.passage(command)
      if (!passage.mustWait()) return this.pass(passage)
      yield* this.waitForTransaction(limit)
    }
  }

  private passage(command: Fields): Passage {
    if (!this.isPrimary) mustSuitSecondary(command)
    return new Passage(this.database, command, this.sources())
  }

  private pass(passage: Passage): Fields {
    const reply = passage.pass(this)
    this.watchExpiry()
    return reply
  }

  private sources(): Sources {
    const now = this.machine.now()
    return {
      now,
      clusterTime: this.database.names.next(now),
      salt: this.salt,
      random: () => this.machine.random(),
    }
  }

  private waitForTransaction(limit: Limit): Steps<void> {
    this.wake()
    return this.wait((wake) => {
      this.blocked.add(wake)
      return () => this.blocked.delete(wake)
    }, limit)
  }

  private *wait(event: Wait, limit: Limit): Steps<void> {
    if (!limit.isOver) yield limit.or(event)
    if (limit.isOver) throw new ServerError(50, 'MaxTimeMSExpired', 'operation exceeded time limit')
    if (!this.isPrimary) throw steppedDown()
  }

  private sleep(ms: number): Wait {
    return (wake) => {
      const timer = this.machine.after(Math.round(10 * ms) / 10, wake)
      return () => timer.close()
    }
  }

  private watchExpiry(): void {
    if (!this.database.mayExpire || this.isExpiring) return
    this.isExpiring = true
    this.machine.after(TTL_PERIOD, () => this.machine.start(this.expire()))
  }

  /** Deletes the documents whose time in a TTL index is over. */
  private *expire(): Steps<void> {
    const { collections } = this.database
    for (const ns of [...collections.collections.keys()])
      for (const {
        key,
        expireAfterSeconds,
        partialFilterExpression = {},
        collation,
      } of collections.indexesOf(ns)) {
        if (expireAfterSeconds === undefined) continue
        const [$db, name] = partsOf(ns)
        const $lte = date(this.machine.now() - 1000 * numberOf(expireAfterSeconds))
        const q = { $and: [{ [commandName(key as Fields)]: { $lte } }, partialFilterExpression] }
        yield* this.answer({ delete: name, deletes: [{ q, limit: 0, collation }], $db })
      }
    this.isExpiring = false
    this.watchExpiry()
  }
}

/** @throws ServerError when only a primary runs the command */
function mustSuitSecondary(command: Fields): void {
  const name = commandName(command)
  if (OF_ANY_MEMBER.has(name)) return
  if ((READS.has(name) || LISTS.has(name)) && !isInTransaction(command)) {
    const { mode = 'primary' } = isFields(command.$readPreference) ? command.$readPreference : {}
    if (mode === 'primary') throw notPrimaryNoSecondaryOk()
    return
  }
  throw notPrimary()
}

/** Returns the label that tells the driver what it may repeat after a step-down: the command, or its whole transaction. */
function labelsOf(error: ServerError, command: Fields): Fields {
  if (!error.isAboutRole || command.txnNumber === undefined) return {}
  const isStatement = isInTransaction(command) && !ENDS.has(commandName(command))
  return { errorLabels: [isStatement ? 'TransientTransactionError' : 'RetryableWriteError'] }
}
