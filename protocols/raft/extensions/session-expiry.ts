import type { ClientRequest, RegisterClient, Session } from 'seedbed/protocols/replicated-log'
import { RaftReconfiguration } from './reconfiguration.js'
import type { Command, LogEntry } from '../core/log.js'
import { fitsIn } from 'seedbed/kernel'

/**
 * Sessions that clients open, and that expire (dissertation §6.3). Each entry carries the time at which the leader
 * received it. The latest of these times is the clock of the log, by which all servers expire the same sessions. It
 * never goes back: if a leader's clock is set back, sessions last longer.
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
    this.appendCommand({ client, serial, input: null, registers: true, time: this.env.now() })
  }

  protected override commandOf(request: ClientRequest): Command {
    const command = super.commandOf(request)
    if (!this.sessionsExpire) return command
    // A large value names no session, and might fit into no message of the log.
    const session = fitsIn(request.session, 100) ? request.session : 0
    return { ...command, session: session ?? 0, time: this.env.now() }
  }

  protected override applyEntry(entry: LogEntry): void {
    const { command } = entry
    if (!this.sessionsExpire || command === null) return super.applyEntry(entry)
    this.sessions.expire(this.timeOf(command), this.settings.sessionTimeout)
    if (command.registers) this.openSession(command, entry)
    else if (this.isOpen(command)) super.applyEntry(entry)
    else this.refuseExpired(command, entry)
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

  /** Refuses a command whose session has expired, because it is unknown whether the command was applied before. */
  protected refuseExpired({ client, serial }: Command, { term }: LogEntry): void {
    this.env.note('session-expired', { client })
    if (this.isAnsweredHere(term)) this.env.send(client, { type: 'sessionExpired', serial })
  }

  protected override sessionAfter(command: Command, serial: number, result: Session['result']): Session {
    const session = super.sessionAfter(command, serial, result)
    if (!this.sessionsExpire) return session
    return { ...session, session: command.session ?? 0, time: this.sessions.time }
  }
}
