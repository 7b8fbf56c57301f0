import { type Fields, isFields, listOf, numberOf, timeOf, timestamp } from './bson.js'
import type { Database } from './database.js'
import { isUnflushed, needsFlush } from './journal.js'
import { isOk, VISIBLE } from './mongod.js'
import { commandName, DEFINITIONS, ENDS, namespaceOf, WRITES } from './refusals.js'
import { changesBy, collectionList, databaseList, shuffled } from './replies.js'
import { isInTransaction, type Transaction } from './transactions.js'
import { type Sources, Translation } from './translation.js'

/** The functions of the node that a passage uses. */
export interface Observer {
  began(transaction: Transaction): void
  committed(changes: readonly string[]): void
}

/** One attempt to pass a command to the real server, which answers without waiting. */
export class Passage {
  private readonly name: string
  private readonly translation: Translation
  private readonly command: Fields

  /** @throws ServerError when the command cannot be translated */
  constructor(
    private readonly database: Database,
    given: Fields,
    private readonly sources: Sources,
  ) {
    this.name = commandName(given)
    this.translation = new Translation(given, sources)
    this.command = this.inward({ ...this.translation.command })
  }

  /** Returns whether the real server would make the command wait for a transaction. */
  mustWait(): boolean {
    const { name, command } = this
    const { transactions, collections } = this.database
    const { spaces, output } = this.translation
    if (isInTransaction(command)) return false
    if (WRITES.has(name)) return transactions.haveWritten(spaces) && transactions.conflictWith(command)
    if (output !== undefined)
      return '$out' in listOf(command.pipeline).at(-1)!
        ? transactions.lock(output)
        : transactions.haveWritten([output])
    if (!DEFINITIONS.has(name) || name === 'create') return false
    if (name === 'renameCollection')
      return [command[name], command.to].some((ns) => transactions.lock(String(ns)))
    const ns = namespaceOf(command)
    const exists = ({ name }: Fields): boolean => collections.indexesOf(ns).some((one) => one.name === name)
    return transactions.lock(ns) && !(name === 'createIndexes' && listOf(command.indexes).every(exists))
  }

  /** Returns the reply of the real server. */
  pass(observer: Observer): Fields {
    const { name, command, database } = this
    const { transactions, cursors, collections } = database
    const before = transactions.of(command)
    const reply = name === 'getMore' ? cursors.next(command) : cursors.first(command)
    const began = transactions.follow(command, reply, this.lockedSpaces())
    if (began !== undefined) observer.began(began)
    let changes = changesBy(this.translation, reply)
    if (isInTransaction(command)) {
      for (const change of changes) (before ?? began)?.changes.add(change)
      changes = name === 'commitTransaction' && isOk(reply) ? [...(before?.changes ?? [])] : []
    }
    const isStream = name === 'getMore' && cursors.awaits(command)
    if (isStream || needsFlush(this.translation.command)) database.journal.flush()
    // A failed index build may have created its collection.
    const hasFailed = DEFINITIONS.has(name) && !isOk(reply) && !isInTransaction(command)
    if (hasFailed) collections.changed(namespaceOf(command), true)
    if (changes.length > 0 || hasFailed) this.record(changes, reply)
    if (changes.length > 0) observer.committed(changes)
    database.mayExpire ||= [command.index, ...listOf(command.indexes)].some(
      (index) => isFields(index) && 'expireAfterSeconds' in index,
    )
    return isOk(reply) ? this.ordered(reply) : reply
  }

  private record(changes: readonly string[], reply: Fields): void {
    const { journal, collections, names, mongod } = this.database
    for (const change of changes) {
      const [, op, ns] = /^(\w+(?: index)?) (.*)$/s.exec(change)!
      collections.changed(ns, !/^(insert|replace|delete)$/.test(op))
      if (isUnflushed(this.translation.command)) journal.add(ns, this.command.lsid)
    }
    const isVisible = isOk(reply) && !('writeConcernError' in reply)
    names.wrote(isVisible ? timeOf(reply.operationTime)! : mongod.settle(), this.sources.now)
  }

  /** Returns the namespaces that the command locks in a transaction. A view locks the collections behind it. */
  private lockedSpaces(): readonly string[] {
    const { spaces } = this.translation
    if (!isInTransaction(this.command) || WRITES.has(this.name)) return spaces
    const { collections } = this.database
    const all = new Set(spaces)
    for (const ns of all) {
      const { viewOn, pipeline } = collections.collections.get(ns)?.options ?? {}
      if (viewOn === undefined) continue
      const view = { aggregate: viewOn, pipeline, $db: this.command.$db }
      for (const one of new Translation(view, this.sources).spaces) all.add(one)
    }
    return [...all]
  }

  private inward(command: Fields): Fields {
    const { name } = this
    const { names } = this.database
    const { readConcern, writeConcern = {} } = command
    delete command.$clusterTime
    delete command.$readPreference
    if (numberOf(command.maxTimeMS) >= 0 && name !== 'getMore') delete command.maxTimeMS
    if (name === 'listCollections') command.cursor = {}
    if (isFields(readConcern)) {
      const real = (time: unknown): unknown =>
        timeOf(time) === undefined ? time : timestamp(names.realTime(timeOf(time)!))
      const { afterClusterTime, atClusterTime } = readConcern
      command.readConcern = {
        ...readConcern,
        afterClusterTime: real(afterClusterTime),
        atClusterTime: real(atClusterTime),
      }
    }
    const writes = WRITES.has(name) || DEFINITIONS.has(name) || this.translation.output !== undefined
    if ((isInTransaction(command) ? ENDS.has(name) : writes) && isFields(writeConcern)) {
      const { w = 1 } = writeConcern
      // The server rejects other write concerns at once, because it has one member.
      if (w === 'majority' || numberOf(w) <= 1) command.writeConcern = VISIBLE
    }
    return command
  }

  /** Replaces the orders of hash tables in a reply. */
  private ordered(reply: Fields): Fields {
    const { name, command } = this
    const { names, collections } = this.database
    const { salt } = this.sources
    if (name === 'listCollections') return collectionList(reply, names, salt)
    if (name === 'listDatabases') return databaseList(reply)
    if (name === 'distinct' && collections.isView(namespaceOf(command)))
      return { ...reply, values: shuffled(reply.values as unknown[], salt) }
    return reply
  }
}
