import { readFileSync } from 'node:fs'
import { outsideHandlers, waitUntil } from 'seedbed/server'
import type { Connection } from './connection.js'
import { blockersOf, DATA_LOCKS, type Transaction, transactionsIn, transactionsWith } from './locks.js'
import type { RealServer } from './real-server.js'

/** The lock for which a statement waits. Connections are given by their real ids. */
export interface Wait {
  /** `row` stands for all locks of InnoDB, and `name` for those of `GET_LOCK`. */
  readonly kind: 'row' | 'metadata' | 'name'
  /** Stays the same as long as the statement waits for the same lock. */
  readonly key: string
  /** The connections for which it waits. Only those of `row` are known. */
  readonly blockers: readonly number[]
  /** Whether it may wait for other connections too. */
  readonly mayHaveOthers: boolean
  readonly transaction?: Transaction
}

/** MariaDB updates its tables of locks only after 100 ms of real time without a query. */
const CACHED_MS = 110

/** When these tables were last read, in real ms. The server outlives a crash of its node, and the gate does not. */
const readAt = new WeakMap<RealServer, number>()

/** Finds out which statements wait for a lock. */
export class Waits {
  private readonly threads = new WeakMap<Connection, string>()

  constructor(private readonly server: RealServer) {}

  /**
   * Returns the lock for which each connection waits, or undefined if one of them is working. A thread that has been woken may still be listed as waiting. So all
   * threads must also sleep, from before the question until after it.
   *
   * @param connections - in the order in which they began to wait
   */
  of(connections: readonly Connection[]): Wait[] | undefined {
    const before = this.sleepOf(connections)
    if (before === undefined || connections.some((one) => one.poll())) return undefined
    const all = this.transactions()
    const ids = connections.map(({ id }) => id)
    const own = ids.map((id) =>
      all.find(({ connection, wanted }) => connection === id && wanted !== undefined),
    )
    const states = own.includes(undefined) ? this.server.control.rows('SHOW PROCESSLIST') : []
    const kinds = ids.map((id, i): Wait['kind'] | undefined => {
      if (own[i] !== undefined) return 'row'
      const state = states.find(({ Id }) => Number(Id) === id)?.State ?? ''
      return state === 'User lock'
        ? 'name'
        : /^Waiting for .*(lock|flush)$/.test(state)
          ? 'metadata'
          : undefined
    })
    if (kinds.includes(undefined) || this.sleepOf(connections) !== before) return undefined
    // Only transactions that wait can be part of a deadlock.
    const waiters = own.filter((one) => one !== undefined)
    const edges = waiters.length > 1 && waiters.some(({ isComplete }) => !isComplete) ? this.edges() : []
    return own.map((transaction, i) => {
      const kind = kinds[i]!
      if (transaction === undefined) return { kind, key: kind, blockers: [], mayHaveOthers: true }
      const { table, index, mode, covers, key } = transaction.wanted!
      const listed = blockersOf(transaction, all, ids.slice(0, i))
      const unlisted = waiters
        .filter(({ connection, isComplete }) => !isComplete && edges.includes(`${ids[i]} ${connection}`))
        .map(({ connection }) => connection)
      return {
        kind,
        key: [table, index, mode, covers, key].join(' '),
        blockers: [...new Set([...listed, ...unlisted])].filter((id) => id !== ids[i]),
        mayHaveOthers: listed.length === 0 || all.some(({ isComplete }) => !isComplete),
        transaction,
      }
    })
  }

  private transactions(): Transaction[] {
    const { control, edition } = this.server
    const read = (): string => control.rows('SHOW ENGINE INNODB STATUS')[0].Status!
    let status = read()
    if (!edition.isMariaDb) return transactionsWith(control.rows(DATA_LOCKS), transactionsIn(status))
    if (!status.includes('END OF INNODB MONITOR OUTPUT') || status.includes('... truncated...')) {
      control.rows('SET GLOBAL innodb_status_output_locks = 0')
      status = read()
      control.rows('SET GLOBAL innodb_status_output_locks = 1')
    }
    return transactionsIn(status)
  }

  /** Returns each waiting connection of MariaDB with one that it waits for. This is complete, but slow. */
  private edges(): string[] {
    const { control } = this.server
    const now = (): number => outsideHandlers(() => performance.now())
    waitUntil('the tables of locks', () => now() > (readAt.get(this.server) ?? -Infinity) + CACHED_MS)
    const rows =
      control.rows(`SELECT CONCAT(a.trx_mysql_thread_id, ' ', b.trx_mysql_thread_id) AS edge FROM information_schema.innodb_lock_waits
      JOIN information_schema.innodb_trx a ON a.trx_id = requesting_trx_id AND a.trx_requested_lock_id = requested_lock_id
      JOIN information_schema.innodb_trx b ON b.trx_id = blocking_trx_id`)
    readAt.set(this.server, now())
    return rows.map(({ edge }) => edge!)
  }

  /** Returns undefined while a thread can run. Otherwise it returns a text that changes whenever one has run. */
  private sleepOf(connections: readonly Connection[]): string | undefined {
    let all = ''
    // The last one is the most likely to run.
    for (const connection of [...connections].reverse()) {
      const file = `/proc/${this.server.pid}/task/${this.threadOf(connection)}/status`
      const status = outsideHandlers(() => readFileSync(file, 'latin1'))
      if (!status.includes('State:\tS')) return undefined
      all += /^voluntary_ctxt_switches:\s*(\d+)/m.exec(status)?.[0]
    }
    return all
  }

  private threadOf(connection: Connection): string {
    if (!this.threads.has(connection)) {
      const sql = this.server.edition.isMariaDb
        ? 'tid FROM information_schema.processlist WHERE id'
        : 'thread_os_id AS tid FROM performance_schema.threads WHERE processlist_id'
      this.threads.set(connection, this.server.control.rows(`SELECT ${sql} = ${connection.id}`)[0].tid!)
    }
    return this.threads.get(connection)!
  }
}
