import type { NodeId } from 'seedbed'
import type { CatchUp, Ping, Transfer, Update } from 'seedbed/protocols/primary-backup'
import type { NewView } from '../primary-backup/messages.js'
import type { ClientMessage } from '../replicated-log/messages.js'
import type { StateMachine } from 'seedbed/protocols/state-machines'
import * as rule from '../common/option-rules.js'
import { finiteInteger, positiveTime } from '../common/number-limits.js'
import { LOG_SERVER_RULES } from '../common/consensus-rules.js'

/** The servers of a chain in order, as the master has decided. A later chain has a higher number. @internal */
export interface Chain {
  readonly number: number
  /** The servers from the head on. Those after the tail still catch up, and are not part of the chain yet. */
  readonly servers: readonly NodeId[]
  readonly tail: NodeId
}

/** A server's periodic message to the master, which also requests a lease. @internal */
export interface ChainPing extends Ping {
  /** The time at which it was sent, by the clock of the sender. The lease counts from then. */
  readonly at: number
  /** The number of the sender's start. Its clock begins anew with each start. */
  readonly life: number
}

/** Grants a lease: the master will not create a chain without this server before it has ended. @internal */
export interface ChainLease {
  readonly type: 'lease'
  readonly at: number
  readonly life: number
}

/**
 * Reports that the tail, and every server before it, has the log up to this index. It goes back up the chain.
 * @internal
 */
export interface ChainAcknowledgement {
  readonly type: 'acknowledgement'
  readonly view: number
  readonly index: number
}

/** CRAQ: asks the tail for the version of an object that a client may read. @internal */
export interface VersionQuery {
  readonly type: 'versionQuery'
  readonly view: number
  readonly client: NodeId
  readonly serial: number
}

/** CRAQ: the version of the tail, as the index of its last write. @internal */
export interface VersionReply {
  readonly type: 'version'
  readonly view: number
  readonly client: NodeId
  readonly serial: number
  readonly index: number
}

/** The messages between the servers of a chain. Each is valid in one chain. @internal */
export type LinkMessage = Update | Transfer | CatchUp | ChainAcknowledgement | VersionQuery | VersionReply

/** All messages of servers and clients. @internal */
export type ChainMessage = ChainPing | ChainLease | NewView<Chain> | LinkMessage | ClientMessage

/** Options of `chainReplication`. Times in ms. @public */
export interface ChainReplicationOptions {
  /**
   * Creates the state machine that is replicated. Commands with different values of `key` belong to different objects.
   */
  readonly stateMachine: () => StateMachine
  /** The servers that answer reads: the tail, or every server of the chain (CRAQ). Default: `tail`. */
  readonly reads?: 'tail' | 'anywhere'
  /** How often servers send messages to the master, and to their predecessor. Default: 25. */
  readonly ping?: number
  /** The time without a message after which a server counts as dead. Default: 200. */
  readonly silence?: number
  /**
   * How long a server may answer reads after it has requested a lease. `silence / lease` is the largest allowed ratio
   * between the speeds of two clocks. Default: 60.
   */
  readonly lease?: number
  /** How many entries the log may have before a snapshot replaces the confirmed ones. Default: 40. */
  readonly logLength?: number
}

export const CHAIN_RULES: rule.OptionRules<ChainReplicationOptions> = {
  stateMachine: LOG_SERVER_RULES.stateMachine,
  reads: rule.oneOf('tail', 'anywhere'),
  ping: positiveTime,
  silence: positiveTime,
  lease: positiveTime,
  logLength: finiteInteger(1),
}

/** Options with every default filled in. @internal */
export type ChainReplicationSettings = Required<ChainReplicationOptions>

/** Fills in the defaults. @throws RangeError if options contradict each other. */
export function chainReplicationSettings(options: ChainReplicationOptions): ChainReplicationSettings {
  const filled: ChainReplicationSettings = {
    reads: 'tail',
    ping: 25,
    silence: 200,
    lease: 60,
    logLength: 40,
    ...options,
  }
  const { ping, silence, lease } = filled
  if (!(ping < lease && lease < silence))
    throw new RangeError(
      `ping is ${ping} ms, lease ${lease} ms and silence ${silence} ms; each must be above the one before: ` +
        'a lease is renewed by pings, and must end before the server is replaced',
    )
  return filled
}
