import { checkRequestId, sessionOf } from '../../../engine/kernel/request-id.js'

type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json }

/** The number and the answer of the last request in a session. */
export interface Session {
  readonly serial: number
  readonly result: Json
  /** The number of the client's session, if sessions expire. */
  readonly session?: number
  /** The time of its last use, by the clock of the log. */
  readonly time?: number
}

export type Table = Readonly<Record<string, Session>>

/** Calls `execute`, unless the table has this request or a later one of its session. @param keep - stores the new entry */
export function executeOnce<R>(
  table: Table,
  id: string,
  execute: () => R,
  keep: (name: string, session: Session) => void,
): R {
  checkRequestId('once', id)
  if (typeof execute !== 'function') throw new TypeError('once: expected a function after the id')
  const [name, serial] = sessionOf(id)
  const last = Object.hasOwn(table, name) ? table[name] : undefined
  if (last !== undefined && last.serial >= serial)
    return (last.serial === serial ? last.result : undefined) as R
  const result = execute()
  if (typeof (result as Promise<unknown> | null)?.then === 'function')
    throw new TypeError(
      'once: its function has returned a promise; expected the answer. Wait before or after once, or use Pending',
    )
  keep(name, { serial, result: result as Json })
  return result
}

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
  private latest = Object.create(null) as Record<string, Session>
  /** The clock of a ready-made log whose sessions expire: the latest time in an entry. */
  time = 0

  /**
   * Returns the result of `execute`, or the earlier result for this id. For each client of `callers`, only the last answer is kept. An older
   * request, for which that client no longer waits, is skipped and gives undefined. Any other id is kept for ever.
   *
   * @param execute - must not be async. If it throws, the request counts as not executed
   */
  once<R>(id: string, execute: () => R): R {
    return executeOnce(this.latest, id, execute, (name, session) => this.record(name, session))
  }

  /** Returns the last request of a client. Only ready-made logs need this method, `record` and `expire`. */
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
    return { time: this.time, latest: Object.entries(this.latest) as unknown as Json }
  }

  /** Replaces the table by the result of `snapshot`. */
  restore(snapshot: Json): void {
    const { time, latest } = snapshot as unknown as {
      readonly time: number
      readonly latest: [string, Session][]
    }
    this.time = time
    this.latest = Object.create(null) as Record<string, Session>
    for (const [name, session] of latest) this.record(name, session)
  }
}
