import type { Disk } from 'seedbed'
import { type HostEnv, type Installation, ServerPool, setUpOf } from 'seedbed/server'
import { Collections, type Saved } from './collections.js'
import { Cursors } from './cursors.js'
import { Journal } from './journal.js'
import { Mongod } from './mongod.js'
import { Names } from './names.js'
import { Transactions } from './transactions.js'

/** The file on the simulated disk that shows that the real server has the data of this node. */
const FILE = 'mongodb'

/** Writes that file. Each commit does so, and thus notices a slow or full disk. */
export function mark(disk: Disk): void {
  disk.replace(FILE, ['in the installed server'])
  disk.flush()
}

/** A real server, and the last user of it. */
interface Lent {
  readonly mongod: Mongod
  user?: { readonly database: Database; readonly run: object }
}

/** The servers of this thread, by the folder of their installation. */
const pools = new Map<string, ServerPool<Lent>>()

/** The data of a node in a real server, from the start of a run or the loss of its disk. */
export class Database {
  readonly names: Names
  readonly transactions: Transactions
  readonly cursors: Cursors
  readonly collections: Collections
  readonly journal: Journal
  /** Whether a TTL index may exist. */
  mayExpire = false
  /** The number of elections. */
  term = 0

  private constructor(
    readonly mongod: Mongod,
    saved: Saved | undefined,
    now: number,
  ) {
    mongod.empty()
    this.names = new Names(mongod.runs)
    this.transactions = new Transactions(mongod, this.names.ownSession())
    this.cursors = new Cursors(mongod, this.names)
    this.collections = new Collections(mongod)
    this.journal = new Journal(this.names, this.collections)
    this.restore(saved ?? new Map(), now)
  }

  /** Returns the database for a process that starts. After a crash, it has the flushed data, and neither transactions nor cursors. */
  static of(env: HostEnv, installation: Installation, now: number): Database {
    const pool =
      pools.get(installation.folder) ??
      new ServerPool<Lent>(FILE, () => ({ mongod: new Mongod(installation) }))
    pools.set(installation.folder, pool)
    const lent = pool.serverOf(env)
    const run = env.belongingsOf(env.id)
    const { mongod, user } = lent
    if (user !== undefined && mongod.isRunning) {
      user.database.transactions.abortAll()
      user.database.cursors.killAll()
      if (user.run !== run) user.database.collections.readAll()
    }
    if (user?.run === run && env.disk.recover(FILE).length > 0) return user.database.recovered(now)
    const database = new Database(mongod, setUpOf(env).saved as Saved | undefined, now)
    lent.user = { database, run }
    mark(env.disk)
    return database
  }

  /** Brings back saved data. Open transactions are aborted: they would bring their changes into it. */
  restore(saved: Saved, now: number): void {
    this.transactions.abortAll()
    this.journal.flush()
    this.collections.restore(saved)
    this.names.wrote(this.mongod.settle(), now, true)
    this.mayExpire ||= [...saved.values()].some(({ indexes }) =>
      indexes.some((one) => 'expireAfterSeconds' in one),
    )
  }

  /** Loses the unflushed writes after a crash. */
  recovered(now: number): this {
    if (this.journal.isFlushed) return this
    this.journal.lose()
    this.names.wrote(this.mongod.settle(), now, true)
    return this
  }
}
