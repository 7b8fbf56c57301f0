import { waitUntil } from 'seedbed/server'
import type { Answer } from '../protocol.js'
import type { Cluster } from './cluster.js'
import type { Connection } from './connection.js'
import { connected, DATABASE } from './template.js'
import { positionOf } from './write-ahead-log.js'

/** The longest real time for replaying a part of a log, ms. */
const LONGEST_REPLAY = 30_000

/** The gate's own connection to a server. It controls the processes that serve no client, and the replication. */
export class Control {
  readonly connection: Connection
  /** Whether the server replays the log of another one. It rejects writes. */
  isReplica: boolean
  /** Processes of the server that serve no client. */
  helpers: readonly number[] = []

  /** @param pids - the connections by real process id */
  constructor(
    private readonly cluster: Cluster,
    pids: Map<number, Connection>,
  ) {
    this.connection = connected(cluster, DATABASE, pids)
    // The queries of checks may use random numbers.
    this.rows('SELECT pg_catalog.seedbed_setseed(-1)')
    const [{ answer }] = this.rows('SELECT pg_catalog.pg_is_in_recovery() AS answer')
    this.isReplica = answer === 't'
    this.holdWriters()
  }

  rows(sql: string): Answer['rows'] {
    return this.connection.rows(sql)
  }

  /** Stops the processes that write by the real clock. They must not be in the middle of their work. */
  holdWriters(): void {
    for (const type of this.isReplica ? ['background writer'] : ['background writer', 'walwriter'])
      waitUntil(`the ${type} of PostgreSQL to become idle`, () =>
        this.stopIf(`backend_type = '${type}' AND wait_event ~* 'writer(Main|Hibernate)$'`),
      )
    const helpers = this.rows(
      `SELECT pid FROM pg_catalog.seedbed_pg_stat_get_activity(NULL) WHERE backend_type <> 'client backend'`,
    )
    this.helpers = helpers.map(({ pid }) => Number(pid))
  }

  /** Stops a backend if it sleeps in the queue of a lock. Returns whether it does. */
  stopIfWaiting(pid: number): boolean {
    return this.stopIf(`pid = ${pid} AND wait_event_type = 'Lock'`)
  }

  /**
   * Stops the process that fulfils a condition before and after the signal, and returns whether there is one. At any other point it may hold an internal lock, for
   * which all other processes would wait forever.
   */
  private stopIf(condition: string): boolean {
    // A view would need locks of catalogs, which a client may hold.
    const find = (): string | null | undefined =>
      this.rows(`SELECT pid FROM pg_catalog.seedbed_pg_stat_get_activity(NULL) WHERE ${condition}`)[0]?.pid
    const pid = find()
    if (pid === undefined) return false
    this.cluster.signal(Number(pid), 'SIGSTOP')
    if (find() !== undefined) return true
    this.cluster.signal(Number(pid), 'SIGCONT')
    return false
  }

  /** The end of the log. Undefined while a part of it is not flushed. */
  get flushed(): number | undefined {
    const [{ inserted, flushed }] = this.rows(
      'SELECT pg_catalog.pg_current_wal_insert_lsn() AS inserted, pg_catalog.pg_current_wal_flush_lsn() AS flushed',
    )
    return inserted === flushed ? positionOf(flushed!) : undefined
  }

  /** The position up to which a replica has replayed the log. */
  get replayed(): number {
    return positionOf(this.rows('SELECT pg_catalog.pg_last_wal_replay_lsn() AS position')[0].position!)
  }

  /** Replays a part of a primary's log. */
  replay(from: number, bytes: Uint8Array): void {
    this.cluster.log.write(from, bytes)
    waitUntil(
      'a replica to replay the log of its primary',
      () => this.replayed >= from + bytes.length,
      LONGEST_REPLAY,
    )
  }

  /** Makes a replica a primary. */
  promote(): void {
    this.rows('SELECT pg_catalog.pg_promote()')
    this.isReplica = false
    this.holdWriters()
  }

  /** Lets all processes run until `holdWriters` is called. */
  releaseWriters(): void {
    for (const pid of this.helpers) this.cluster.signal(pid, 'SIGCONT')
  }

  /** Flushes all commits, as the stopped log writer would. */
  flush(): void {
    this.rows(`SET synchronous_commit = on; SELECT pg_catalog.pg_logical_emit_message(true, 'seedbed', '')`)
  }
}
