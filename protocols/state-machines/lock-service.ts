import { decodeSnapshot, encodeSnapshot } from '../../src/engine/kernel/internal.js'
import { type Forms, type Json, NAME, NUMBER, refuseUnless, type StateMachine } from './machines.js'

/**
 * The commands of the lock service. `time` is the time of the caller, ms: the service has no other clock.
 *
 * | command | result |
 * |---|---|
 * | `open` | the session's number; it lasts `lease` ms from its last `keepAlive` |
 * | `keepAlive` | whether the session is still open |
 * | `acquire` | the sequencer, a growing number, if the lock is free or belongs to the session; otherwise null |
 * | `release` | whether the session held the lock |
 * | `check` | whether a sequencer belongs to the current holder |
 *
 * With `wait`, a session that does not get the lock joins its queue, and no session that comes later can get the lock first. With `lockDelay`, the
 * locks of an expired session stay locked for so many ms.
 * @public
 */
export type LockCommand =
  | { readonly f: 'open'; readonly lease: number; readonly time: number; readonly lockDelay?: number }
  | { readonly f: 'keepAlive' | 'close'; readonly session: number; readonly time: number }
  | {
      readonly f: 'acquire' | 'release'
      readonly session: number
      readonly lock: string
      readonly time: number
      readonly wait?: boolean
    }
  | { readonly f: 'check'; readonly lock: string; readonly sequencer: number }

const FORMS: Forms = {
  open: { lease: NUMBER, time: NUMBER, lockDelay: [...NUMBER, 'undefined'] },
  keepAlive: { time: NUMBER },
  close: { time: NUMBER },
  acquire: { lock: NAME, time: NUMBER },
  release: { lock: NAME, time: NUMBER },
  // Without this rule, a missing sequencer would equal that of a free lock.
  check: { sequencer: [...NUMBER, 'object'] },
}

/** A session of the lock service. @internal */
export interface LockSession {
  readonly lease: number
  readonly lockDelay: number
  expires: number
}

interface Holder {
  readonly session: number
  readonly sequencer: number
}

/**
 * A lock service with sessions and sequencers (Burrows, The Chubby lock service, OSDI 2006, §2.4 and §2.8). A lock is
 * released when the session of its holder ends. Resources can check the sequencer, and refuse a client that has lost
 * the lock without knowing it.
 *
 * @example
 * ```ts
 * import { lockService } from 'seedbed/protocols/state-machines'
 * const locks = lockService()
 * const session = locks.apply({ f: 'open', lease: 1_000, time: 0 }) as number
 * locks.apply({ f: 'acquire', session, lock: 'a', time: 10 }) // => 1
 * ```
 * @public
 */
export function lockService(): StateMachine<LockCommand> {
  return new LockService()
}

/** The class of `lockService`. Subclasses can change a rule. @public */
export class LockService implements StateMachine<LockCommand> {
  /** The latest time in a command. */
  time = 0
  private lastSession = 0
  private lastSequencer = 0
  private sessions = new Map<number, LockSession>()
  private holders = new Map<string, Holder>()
  /** The sessions that wait for each lock, in the order of their arrival. */
  private queues = new Map<string, readonly number[]>()
  /** Locks of expired sessions, and the time until which they stay locked. */
  private delayed = new Map<string, number>()

  apply(command: LockCommand): Json {
    refuseUnless(FORMS, command)
    if (command.f === 'check') return this.holders.get(command.lock)?.sequencer === command.sequencer
    this.advance(command.time)
    switch (command.f) {
      case 'open':
        return this.open(command.lease, command.lockDelay)
      case 'keepAlive':
        return this.keepAlive(command.session)
      case 'close':
        return this.close(command.session)
      case 'acquire':
        return this.acquire(command.session, command.lock, command.wait)
      case 'release':
        return this.release(command.session, command.lock)
    }
  }

  isRead(command: LockCommand): boolean {
    return command?.f === 'check'
  }

  snapshot(): Json {
    const { time, lastSession, lastSequencer, sessions, holders, queues, delayed } = this
    return {
      time,
      lastSession,
      lastSequencer,
      sessions: plain(sessions),
      holders: plain(holders),
      queues: plain(queues),
      delayed: plain(delayed),
    }
  }

  restore(snapshot: Json): void {
    const { time, lastSession, lastSequencer, sessions, holders, queues, delayed } =
      snapshot as unknown as Snapshot
    Object.assign(this, { time, lastSession, lastSequencer })
    this.sessions = new Map(sessions.map(([id, session]) => [id, { ...session }]))
    this.holders = new Map(holders)
    this.queues = new Map(queues)
    this.delayed = new Map(delayed)
  }

  /** Ends expired sessions by the latest time in a command, which is the same for all replicas. */
  private advance(time: number): void {
    this.time = Math.max(this.time, time)
    for (const [id, session] of this.sessions) if (session.expires < this.time) this.expire(id, session)
  }

  /**
   * Ends a session. Its locks stay locked for a while, because the holder may still run and its last messages may still
   * be on their way. A release needs no delay.
   */
  protected expire(id: number, { expires, lockDelay }: LockSession): void {
    if (lockDelay > 0)
      for (const [lock, { session }] of this.holders)
        if (session === id) this.delayed.set(lock, expires + lockDelay)
    this.close(id)
  }

  private open(lease: number, lockDelay = 0): number {
    this.sessions.set(++this.lastSession, { lease, lockDelay, expires: this.time + lease })
    return this.lastSession
  }

  private keepAlive(id: number): boolean {
    const session = this.sessions.get(id)
    if (session !== undefined) session.expires = this.time + session.lease
    return session !== undefined
  }

  protected close(id: number): boolean {
    for (const [lock, { session }] of this.holders) if (session === id) this.holders.delete(lock)
    for (const lock of this.queues.keys()) this.leaveQueue(id, lock)
    return this.sessions.delete(id)
  }

  private acquire(session: number, lock: string, wait = false): number | null {
    const holder = this.holders.get(lock)
    if (!this.sessions.has(session)) return null
    if (holder?.session === session) return holder.sequencer
    if (wait) this.enterQueue(session, lock)
    if (holder !== undefined || this.isDelayed(lock) || !this.isNext(session, lock)) return null
    this.leaveQueue(session, lock)
    this.holders.set(lock, { session, sequencer: ++this.lastSequencer })
    return this.lastSequencer
  }

  private release(session: number, lock: string): boolean {
    this.leaveQueue(session, lock)
    return this.holders.get(lock)?.session === session && this.holders.delete(lock)
  }

  private isDelayed(lock: string): boolean {
    if ((this.delayed.get(lock) ?? 0) > this.time) return true
    this.delayed.delete(lock)
    return false
  }

  protected isNext(session: number, lock: string): boolean {
    return (this.queues.get(lock)?.[0] ?? session) === session
  }

  private enterQueue(session: number, lock: string): void {
    const queue = this.queues.get(lock) ?? []
    if (!queue.includes(session)) this.queues.set(lock, [...queue, session])
  }

  private leaveQueue(session: number, lock: string): void {
    const queue = (this.queues.get(lock) ?? []).filter((id) => id !== session)
    if (queue.length > 0) this.queues.set(lock, queue)
    else this.queues.delete(lock)
  }
}

interface Snapshot {
  readonly time: number
  readonly lastSession: number
  readonly lastSequencer: number
  readonly sessions: readonly [number, LockSession][]
  readonly holders: readonly [string, Holder][]
  readonly queues: readonly [string, readonly number[]][]
  readonly delayed: readonly [string, number][]
}

const plain = (map: ReadonlyMap<unknown, unknown>): Json => decodeSnapshot(encodeSnapshot([...map])) as Json
