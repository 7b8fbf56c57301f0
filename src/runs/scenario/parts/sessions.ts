import { DISPLAY_VALUE } from '../../../engine/kernel/shown-as.js'
import {
  createSessionTable,
  executeOnce,
  mergeSessions,
  type Json,
  type Session,
  copySession,
} from './session-table.js'

/**
 * A table that lets a state machine execute each request once, however often its log contains it (Ongaro and Ousterhout, section 8). The table
 * is in memory: a server that applies its log again gets the same one. For state on the disk, use the method `once` of `Durable`.
 *
 * @example
 * ```ts
 * import { Sessions } from 'seedbed'
 * const sessions = new Sessions()
 * let count = 0
 * sessions.once('order-1', () => ++count)
 * sessions.once('order-1', () => ++count) // => 1
 * ```
 * @public
 */
export class Sessions {
  private latest = createSessionTable()
  /** The latest timestamp in a log entry. The built-in replicated logs use it to expire sessions. */
  time = 0

  /**
   * Calls `execute` if the id is new, even if ids arrive out of order. Otherwise it returns a copy of the earlier result. For each client of
   * `callers`, only the last result is kept, so a copy of an older request gives undefined. The results for all other ids are kept forever.
   *
   * @param execute - must not be async. If it throws, the request counts as not executed
   */
  once<R>(id: string, execute: () => R): R {
    const keep = (name: string, session: Session): void =>
      this.record(name, mergeSessions(this.of(name), session))
    return executeOnce(() => [this.latest], id, execute, keep)
  }

  /**
   * Returns the serial number and result of a client's last request. Like `record` and `expire`, it is a low-level method for the built-in
   * protocols; use `once` instead.
   */
  of(client: string): Session | undefined {
    return this.latest[client]
  }

  /** Stores the last request of a client. */
  record(client: string, session: Session): void {
    this.latest[client] = session
  }

  /** Deletes sessions that were last used more than `timeout` ms before the latest time. */
  expire(time: number, timeout: number): void {
    this.time = Math.max(this.time, time)
    for (const [client, session] of Object.entries(this.latest))
      if ((session.time ?? 0) + timeout < this.time) delete this.latest[client]
  }

  /** Returns the table as plain data, for a snapshot of the state machine. */
  snapshot(): Json {
    const latest = Object.entries(this.latest).map(([name, session]) => [name, copySession(session)])
    return { time: this.time, latest: latest as unknown as Json }
  }

  /** Replaces the table by the result of `snapshot`. */
  restore(snapshot: Json): void {
    const { time, latest } = snapshot as unknown as {
      readonly time: number
      readonly latest: [string, Session][]
    }
    this.time = time
    this.latest = createSessionTable()
    for (const [name, session] of latest) this.record(name, copySession(session))
  }

  /** @internal */
  [DISPLAY_VALUE](): object {
    const rows = Object.entries(this.latest).map(([name, { serial, session }]) =>
      name.startsWith('id ')
        ? [name.slice(3), 'done']
        : [name, `request ${serial}${session === undefined ? '' : ` of session ${session}`}`],
    )
    return Object.fromEntries(this.time === 0 ? rows : [...rows, ['time', this.time]]) as object
  }
}
