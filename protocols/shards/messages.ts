import type { ClientMessage } from '../replicated-log/messages.js'
import type { Json } from 'seedbed/protocols/state-machines'
import type { ShardConfiguration } from './configuration.js'

/**
 * Asks for the configuration with this number, or for the newest one. Any server of the controller answers if it knows the
 * configuration.
 * @internal
 */
export interface ConfigurationQuery {
  readonly type: 'configurationQuery'
  readonly number?: number
}

/** A configuration that the controller has decided. @internal */
export interface ConfigurationReply {
  readonly type: 'configuration'
  readonly configuration: ShardConfiguration
}

/** Sends a shard to its new group. The old group repeats it until the new one has the shard. @internal */
export interface GiveShard {
  readonly type: 'shard'
  /** The number of the configuration that moves the shard. */
  readonly number: number
  readonly shard: number
  readonly content: Json
}

/** Confirms that the new group has the shard in its log, so that the old one may remove it. @internal */
export interface ShardTaken {
  readonly type: 'shardTaken'
  readonly number: number
  readonly shard: number
}

/** All messages between groups, and to the controller. The logs of the groups have their own messages. @internal */
export type ShardMessage = ConfigurationQuery | ConfigurationReply | GiveShard | ShardTaken | ClientMessage
