import type { ClientRequest, RegisterClient, Session } from 'seedbed/protocols/replicated-log'
import { recordedOptions } from '../../replicated-log/stored-log.js'
import { RaftReconfiguration } from './reconfiguration.js'
import type { Command, LogEntry } from '../core/log.js'
import type { RaftSettings } from '../options.js'
import type { SnapshotContent } from './snapshots.js'
import { fitsIn } from '../../../src/engine/kernel/internal.js'

/** The servers whose sessions all have a timestamp. This is a cache, so it is kept outside the server's state. */
const serversWithTimestampedSessions = new WeakSet<object>()

/**
 * Sessions that clients open, and that expire (dissertation §6.3). Each entry carries the time at which the leader
 * received it. The latest of these times is the clock of the log, by which all servers expire the same sessions. It
 * never goes back: if a leader's clock is set back, sessions last longer.
 *
 * An entry also carries the `sessionTimeout` of its leader. So its result does not depend on the options of the server that applies it.
 */
export abstract class RaftSessionExpiry extends RaftReconfiguration {
  protected get sessionsExpire(): boolean {
    return this.settings.sessionTimeout > 0
  }

  protected handleRegisterClient({ client, serial }: RegisterClient): void {
    if (!this.sessionsExpire) {
      const reason = 'the servers have no sessionTimeout, so they open no sessions; use logClient'
      return this.env.send(client, { type: 'refused', serial, reason })
    }
    if (this.role !== 'leader' || this.transfer !== null) {
      return this.env.send(client, { type: 'notLeader', serial, leader: this.transfer?.to ?? this.leaderId })
    }
    const { sessionTimeout } = this.settings
    this.appendCommand({ client, serial, input: null, registers: true, time: this.env.now(), sessionTimeout })
  }

  protected override commandOf(request: ClientRequest): Command {
    const command = super.commandOf(request)
    if (!this.sessionsExpire && !this.hasEarlierSession(request)) return command
    // A large value cannot be a session id, and might not fit into an AppendEntries.
    const session = fitsIn(request.session, 100) ? request.session : 0
    const sessionTimeout = this.sessionsExpire ? this.settings.sessionTimeout : Infinity
    return { ...command, session: session ?? 0, time: this.env.now(), sessionTimeout }
  }

  /** Returns whether a request names a session that an earlier leader may have opened. If it has expired, a retry must not be applied. */
  private hasEarlierSession({ session }: ClientRequest): boolean {
    if (typeof session !== 'number') return false
    if (this.sessions.time > 0) return true
    return this.log.from(this.lastApplied + 1, Infinity).some(({ command }) => command?.registers)
  }

  /** Returns the timeout under which a command was logged; 0 if it needs no session. Versions 1.0 and 1.1 did not log it. */
  private loggedSessionTimeoutOf({ session, registers, time, sessionTimeout }: Command): number {
    if (time === undefined || (session === undefined && !registers)) return 0
    if (sessionTimeout !== undefined) return sessionTimeout
    const all = [...recordedOptions<RaftSettings>(this.env.disk), this.settings]
    return all.find((options) => options.sessionTimeout > 0)?.sessionTimeout ?? (registers ? Infinity : 0)
  }

  protected override applyEntry(entry: LogEntry): void {
    const { command } = entry
    if (command === null) return super.applyEntry(entry)
    const timeout = this.loggedSessionTimeoutOf(command)
    if (timeout === 0) {
      serversWithTimestampedSessions.delete(this)
      return super.applyEntry(entry)
    }
    this.expireIdleSessions(this.timeOf(command), timeout)
    if (command.registers) this.openSession(command, entry)
    else if (this.isOpen(command)) super.applyEntry(entry)
    else this.refuseExpired(command, entry)
  }

  /**
   * Expires sessions. Results that were stored without a session get their timestamp now, so that retries are recognised
   * for a full timeout.
   */
  private expireIdleSessions(time: number, timeout: number): void {
    if (!serversWithTimestampedSessions.has(this)) {
      const { latest } = this.sessions.snapshot() as unknown as { latest: [string, Session][] }
      for (const [client, last] of latest)
        if (last.time === undefined)
          this.sessions.record(client, { ...last, time: Math.max(time, this.sessions.time) })
      serversWithTimestampedSessions.add(this)
    }
    this.sessions.expire(time, timeout)
  }

  protected override restoreContent(content: SnapshotContent): void {
    serversWithTimestampedSessions.delete(this)
    super.restoreContent(content)
  }

  /** Returns the time that the log gives to a command. It does not depend on this server's clock. */
  protected timeOf(command: Command): number {
    return command.time ?? 0
  }

  /** Opens a session. The index of its entry identifies it. */
  protected openSession({ client, serial }: Command, { index, term }: LogEntry): void {
    this.sessions.record(client, { serial: 0, result: null, session: index, time: this.sessions.time })
    if (this.isAnsweredHere(term)) this.env.send(client, { type: 'sessionOpened', serial, session: index })
  }

  protected isOpen({ client, session }: Command): boolean {
    return this.sessions.of(client)?.session === session
  }

  /** Rejects a command whose session has expired, because it is unknown whether the command was applied before. */
  protected refuseExpired({ client, serial }: Command, { term }: LogEntry): void {
    this.env.note('session-expired', { client })
    if (this.isAnsweredHere(term)) this.env.send(client, { type: 'sessionExpired', serial })
  }

  protected override sessionAfter(command: Command, serial: number, result: Session['result']): Session {
    const session = super.sessionAfter(command, serial, result)
    if (this.loggedSessionTimeoutOf(command) === 0) return session
    return { ...session, session: command.session ?? 0, time: this.sessions.time }
  }
}
