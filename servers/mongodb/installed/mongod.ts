import { cachedTemplate, type Installation, InstalledServer, ServerChannel, waitUntil } from 'seedbed/server'
import { type Fields, isFields, listOf, numberOf, timeOf } from './bson.js'
import { Messages, request } from './wire.js'

/** The name of the socket. The server runs in its folder, and has no other address. */
const SOCKET = 'mongodb.sock'

/** Switches off everything that follows the real clock or depends on earlier commands. */
const PARAMETERS = {
  ttlMonitorEnabled: false,
  writePeriodicNoops: false,
  disableLogicalSessionCacheRefresh: true,
  diagnosticDataCollectionEnabled: false,
  enableFlowControl: false,
  transactionLifetimeLimitSeconds: 1e6,
  cursorTimeoutMillis: 1e9,
  minSnapshotHistoryWindowInSeconds: 1e6,
  // Only the server's own threads can make a transaction wait for a lock.
  maxTransactionLockRequestTimeoutMillis: 1e6,
  indexBuildMinAvailableDiskSpaceMB: 0,
  // The plan of a query then depends only on the data and the indexes.
  internalQueryDisablePlanCache: true,
  // The other engine has more hash tables, whose order differs between processes.
  internalQueryFrameworkControl: 'forceClassicEngine',
}

/** The server keeps the sessions and the files of earlier runs, so it starts anew after this many runs, or created collections and indexes. */
const MOST_RUNS = 500
const MOST_FILES = 1000

/** With this write concern, a write is visible to all readers when it is confirmed. */
export const VISIBLE = { w: 'majority' }

export const isOk = (reply: Fields): boolean => numberOf(reply.ok) === 1

/** Returns the first error in a reply. */
export const errorIn = (reply: Fields): Fields | undefined =>
  isOk(reply) ? listOf(reply.writeErrors)[0] : reply

export const cursorIn = (reply: Fields): Fields => (isFields(reply.cursor) ? reply.cursor : {})

export const batchIn = (reply: Fields): Fields[] =>
  listOf(cursorIn(reply).firstBatch ?? cursorIn(reply).nextBatch)

/** Splits a namespace such as `shop.orders`. */
export const partsOf = (ns: string): readonly [database: string, collection: string] => [
  ns.slice(0, ns.indexOf('.')),
  ns.slice(ns.indexOf('.') + 1),
]

/** A real mongod: a replica set with one member that does nothing by itself. Sessions and cursors belong to no connection, so one serves all clients. */
export class Mongod {
  /** The number of times that it has been emptied. */
  runs = 0
  /** The limits in its answer to `hello`. */
  limits: Fields = {}
  /** The names of all its commands. */
  commands: ReadonlySet<string> = new Set()
  private readonly server = new InstalledServer({ name: 'MongoDB', socket: SOCKET })
  /** Undefined before the start, and after a command without an answer. */
  private channel: ServerChannel | undefined
  private files = 0

  constructor(private readonly installation: Installation) {}

  get isRunning(): boolean {
    return this.channel !== undefined && this.server.pid !== undefined
  }

  /** Deletes all data. No transaction may be open. */
  empty(): void {
    if (++this.runs % MOST_RUNS === 0 || this.files > MOST_FILES || !this.isRunning) return this.start()
    for (const $db of this.databases()) {
      const { collections, indexes } = this.must({ dbStats: 1, $db })
      this.files += numberOf(collections) + numberOf(indexes)
      if ($db !== 'admin') this.must({ dropDatabase: 1, $db })
      else for (const { name } of this.collectionsIn($db)) this.must({ drop: name, $db })
    }
  }

  /** Returns the databases that clients can use. */
  databases(): string[] {
    const { databases } = this.must({ listDatabases: 1, nameOnly: true, $db: 'admin' })
    return listOf(databases)
      .map(({ name }) => name as string)
      .filter((name) => name !== 'config' && name !== 'local')
  }

  /** Returns the collections and views of clients, by name. */
  collectionsIn($db: string): Fields[] {
    return this.all({ listCollections: 1, $db })
      .filter(({ name }) => !(name as string).startsWith('system.'))
      .sort((a, b) => ((a.name as string) < (b.name as string) ? -1 : 1))
  }

  /** Waits until all writes are visible, and returns the time of the oplog. */
  settle(): bigint {
    const note = { appendOplogNote: 1, data: {}, writeConcern: VISIBLE, $db: 'admin' }
    let reply: Fields = {}
    // The command fails while another thread holds the global lock.
    waitUntil('MongoDB to accept a write', () => isOk((reply = this.ask(note))))
    return timeOf(reply.operationTime)!
  }

  /** @throws Error when the server has ended, or does not answer within a minute */
  ask(command: Fields): Fields {
    const { channel } = this
    const messages = new Messages()
    this.channel = undefined
    try {
      channel?.write(request(command))
      for (let bytes; (bytes = channel?.read()) !== undefined;) {
        const [reply] = messages.add(bytes)
        if (reply === undefined) continue
        this.channel = channel
        return reply.body
      }
    } finally {
      if (!this.isRunning) channel?.close()
    }
    throw new Error(`the installed MongoDB has not answered ${Object.keys(command)[0]}: it has ended`)
  }

  /** Runs a command of the gate itself. */
  must(command: Fields): Fields {
    const reply = this.ask(command)
    const error = errorIn(reply)
    if (error === undefined) return reply
    throw new Error(`the installed MongoDB rejects ${Object.keys(command)[0]}: ${error.errmsg as string}`)
  }

  /** Returns all results of a command of the gate itself. */
  all(command: Fields): Fields[] {
    const batches: Fields[][] = []
    for (let reply = this.must(command); ;) {
      batches.push(batchIn(reply))
      const { id, ns } = cursorIn(reply)
      if (id === 0n) return batches.flat()
      const [$db, collection] = partsOf(ns as string)
      reply = this.must({ getMore: id, collection, $db })
    }
  }

  private start(): void {
    const { server } = this
    this.channel?.close()
    this.files = 0
    server.restore(cachedTemplate('mongodb', 'empty', () => {}))
    const args = [
      ...['--dbpath', server.data, '--bind_ip', `./${SOCKET}`, '--nounixsocket', '--quiet'],
      ...['--replSet', 'rs0', '--oplogSize', '1000', '--wiredTigerCacheSizeGB', '1'],
      ...['--wiredTigerEngineConfigString', 'log=(file_max=10MB,prealloc=false)'],
      ...Object.entries(PARAMETERS).flatMap(([name, value]) => ['--setParameter', `${name}=${value}`]),
    ]
    server.start(this.installation.program, args, {
      isReady: () => (this.channel = ServerChannel.open(server.socket)) !== undefined,
    })
    const members = [{ _id: 0, host: `./${SOCKET}` }]
    // The real files never have to survive a crash, so writes do not wait for the disk.
    const replSetInitiate = { _id: 'rs0', members, writeConcernMajorityJournalDefault: false }
    this.must({ replSetInitiate, $db: 'admin' })
    let hello: Fields = {}
    waitUntil(
      'MongoDB to become a primary',
      () => (hello = this.must({ hello: 1, $db: 'admin' })).isWritablePrimary === true,
    )
    this.limits = Object.fromEntries(
      Object.entries(hello).filter(([name]) => /^(m(ax|in)|logical)/.test(name)),
    )
    this.commands = new Set(Object.keys(this.must({ listCommands: 1, $db: 'admin' }).commands as Fields))
  }
}
