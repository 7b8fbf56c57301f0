import type { Env, NodeId } from 'seedbed'
import type { Rejection } from '../../src/engine/kernel/refusal.js'
import type { Json } from 'seedbed/protocols/state-machines'
import type { ClientRequest, NotLeader } from './messages.js'

/** A command in a replicated log, with the numbers that identify a retry. @internal */
export interface LogCommand {
  readonly client: NodeId
  readonly serial: number
  readonly input: Json
}

/**
 * The state that a server of a replicated log shows to checks, for every protocol: the committed entries of Raft, the
 * slots of Multi-Paxos with a chosen value, or the delivered transactions of ZAB. Indexes count from 1.
 * @public
 */
export interface ReplicatedLog {
  /** The last index up to which this server knows all entries to be chosen. */
  readonly chosenIndex: number
  /** The last applied index. */
  readonly appliedIndex: number
  /** The servers that should have the log, as far as this server knows. Undefined: all servers. */
  readonly members?: readonly NodeId[] | undefined
  /**
   * Returns the chosen command at an index: null for an entry without a client's command; undefined if this server does
   * not know it, or no longer has it.
   */
  chosen(index: number): LogCommand | null | undefined
  /** The replicated state: the state machine, and the sessions. */
  readonly stateMachine: { snapshot(): Json }
  readonly sessions: { snapshot(): Json }
}

/** The last applied command of a client, with its result. @internal */
export interface Session {
  readonly serial: number
  readonly result: Json
  /** Present if the state machine has rejected the command. */
  readonly rejection?: Rejection
  /** The number of the client's session, if sessions expire. */
  readonly session?: number
  /** The time of its last use, by the clock of the log. */
  readonly time?: number
}

/** The timeouts of a log with a leader, ms. @internal */
export interface LeaderTimes {
  /** The range from which each server draws the time that it waits for a leader. */
  readonly electionTimeout: readonly [min: number, max: number]
  /** How often a leader sends heartbeats. */
  readonly heartbeat: number
}

/** Checks that a leader sends heartbeats before others replace it. @internal */
export function checkLeaderTimes({ electionTimeout: [min, max], heartbeat }: LeaderTimes): void {
  if (!(min > 0 && max >= min)) {
    throw new RangeError(
      `electionTimeout is [${min}, ${max}]; it must be [min, max] in ms with 0 < min <= max`,
    )
  }
  if (!(heartbeat > 0 && heartbeat < min)) {
    throw new RangeError(
      `heartbeat is ${heartbeat} ms; it must be above 0 and below the shortest election timeout, ${min} ms`,
    )
  }
}

/** @throws RangeError when an option that counts something is no whole number, or less than the least. @internal */
export function checkWholeNumber(name: string, value: number, least: number): void {
  if (Number.isInteger(value) && value >= least) return
  throw new RangeError(`${name} is ${value}; it must be a whole number from ${least} on`)
}

/**
 * Forwards a request to the leader, but only once, because the next server may also be wrong about the leader.
 * @public
 */
export function redirect(
  env: Pick<Env<ClientRequest | NotLeader>, 'send'>,
  request: ClientRequest,
  leader: NodeId | null,
): void {
  if (leader !== null && !request.forwarded) env.send(leader, { ...request, forwarded: true })
  else env.send(request.client, { type: 'notLeader', serial: request.serial, leader })
}
