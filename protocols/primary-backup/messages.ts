import type { NodeId } from 'seedbed'
import type { ClientRequest } from 'seedbed/protocols/replicated-log'
import type { ClientMessage } from '../replicated-log/messages.js'
import type { Json, StateMachine } from 'seedbed/protocols/state-machines'
import * as rule from '../common/option-rules.js'
import { finiteInteger, positiveTime } from '../common/number-limits.js'
import { LOG_SERVER_RULES } from '../common/consensus-rules.js'
import { applyClientCommand } from '../common/unknown-command.js'

/**
 * The primary and the backups, as the view service has decided. A later view has a higher number, its epoch.
 * @internal
 */
export interface View {
  readonly number: number
  readonly primary: NodeId
  readonly backups: readonly NodeId[]
}

/** The end of a log: the index of its last entry, and the view in which it was written. @internal */
export interface Position {
  readonly view: number
  readonly index: number
}

/** An entry of the log: a request, or null for the first entry of a view. @internal */
export interface Entry extends Position {
  readonly request: ClientRequest | null
}

/** The last answer to a client. A retry gets the same. @internal */
export interface Answer {
  readonly serial: number
  readonly result: Json
  /** The index of the request. */
  readonly index: number
  /** Whether the request may have changed something. */
  readonly write: boolean
}

/** The whole state up to a position. @internal */
export interface Snapshot {
  readonly last: Position
  readonly state: Json
  readonly answers: readonly (readonly [client: NodeId, answer: Answer])[]
}

/** A server's periodic message to the view service, with its view. @internal */
export interface Ping {
  readonly type: 'ping'
  readonly view: number
  /** The last index of its log. */
  readonly index: number
  /** Only from a primary: whether every backup has caught up in this view. */
  readonly inSync: boolean
}

/** The current view, from the view service. @internal */
export interface NewView<V = View> {
  readonly type: 'view'
  readonly view: V
}

/** Entries from the primary, after a position. @internal */
export interface Update {
  readonly type: 'update'
  readonly view: number
  readonly after: Position
  readonly entries: readonly Entry[]
}

/** A snapshot from the primary, for a backup that needs entries which the log no longer has. @internal */
export interface Transfer {
  readonly type: 'transfer'
  readonly view: number
  readonly snapshot: Snapshot
}

/** Reports that a backup has the primary's log up to this index on disk. @internal */
export interface Held {
  readonly type: 'held'
  readonly view: number
  readonly index: number
}

/** A backup's request for the entries after the end of its log. @internal */
export interface CatchUp {
  readonly type: 'catchUp'
  readonly view: number
  readonly last: Position
}

/** The argument of the operator's command `failover`: the server that should become the primary. @internal */
export interface Failover {
  readonly to: NodeId
}

/** The messages between a primary and its backups. Each is valid in one view. @internal */
export type ReplicationMessage = Update | Transfer | Held | CatchUp

/** All messages of servers and clients. @public */
export type PrimaryBackupMessage = Ping | NewView | ReplicationMessage | ClientMessage

/** The state after the entries up to a position. @internal */
export class AppliedState {
  /** The last answer to each client, so that a retried request is applied once. */
  answers = new Map<NodeId, Answer>()
  last: Position = { view: 0, index: 0 }

  constructor(readonly machine: StateMachine) {}

  apply({ view, index, request }: Entry): void {
    this.last = { view, index }
    if (request === null) return
    const { client, serial, command } = request
    const write = !(this.machine.isRead?.(command) ?? false)
    this.answers.set(client, {
      serial,
      result: applyClientCommand(this.machine, client, command),
      index,
      write,
    })
  }

  snapshot(): Snapshot {
    return { last: this.last, state: this.machine.snapshot(), answers: [...this.answers] }
  }

  restore({ last, state, answers }: Snapshot): void {
    this.last = last
    this.machine.restore(state)
    this.answers = new Map(answers)
  }
}

/** Options of `primaryBackup`. Times in ms. @public */
export interface PrimaryBackupOptions {
  /** Creates the state machine that is replicated. */
  readonly stateMachine: () => StateMachine
  /** The backups for which the primary waits before it answers: all, one, or none. Default: `synchronous`. */
  readonly replication?: 'synchronous' | 'semi-synchronous' | 'asynchronous'
  /** Whether the view service replaces a silent primary, or only an operator does. Default: `automatic`. */
  readonly failover?: 'automatic' | 'operator'
  /** How often servers send messages to the view service, and backups to their primary. Default: 30. */
  readonly ping?: number
  /** The time without a message after which a server counts as dead. Default: 150. */
  readonly silence?: number
  /** How many entries the log may have before a snapshot replaces them. Default: 40. */
  readonly logLength?: number
}

export const PRIMARY_BACKUP_RULES: rule.OptionRules<PrimaryBackupOptions> = {
  stateMachine: LOG_SERVER_RULES.stateMachine,
  replication: rule.oneOf('synchronous', 'semi-synchronous', 'asynchronous'),
  failover: rule.oneOf('automatic', 'operator'),
  ping: positiveTime,
  silence: positiveTime,
  logLength: finiteInteger(1),
}

/** Options with every default filled in. @internal */
export type PrimaryBackupSettings = Required<PrimaryBackupOptions>

/** Fills in the defaults. @throws RangeError if options contradict each other. */
export function primaryBackupSettings(options: PrimaryBackupOptions): PrimaryBackupSettings {
  const filled: PrimaryBackupSettings = {
    replication: 'synchronous',
    failover: 'automatic',
    ping: 30,
    silence: 150,
    logLength: 40,
    ...options,
  }
  const { ping, silence } = filled
  if (ping >= silence)
    throw new RangeError(
      `ping is ${ping} ms and silence ${silence} ms; ping must be above 0 and below silence, or every server counts as dead`,
    )
  return filled
}
