import type { Env, Process, ProcessFactory } from 'seedbed'
import { kv } from 'seedbed/protocols/state-machines'
import { asTestMistake, InputError } from '../../src/engine/input/input-error.js'
import { allServers, readyFactory, withInputErrors } from '../common/ready-factory.js'
import { ControllerServer } from './controller-server.js'
import type { ShardMessage } from './messages.js'
import {
  SHARDS_RULES,
  CONTROLLER,
  replicaGroups,
  type ShardsOptions,
  shardsSettings,
} from './configuration.js'
import { ShardServer, type ShardStoreClass } from './shard-server.js'
import { ShardStore } from './shard-store.js'

/** Replacements for the classes of a sharded store, for mutants. @internal */
export interface ShardsClasses {
  readonly controller?: typeof ControllerServer
  readonly server?: typeof ShardServer
  readonly store?: ShardStoreClass
}

/**
 * Makes the servers of a sharded store. The first group is the shard controller, the others have the shards.
 *
 * @throws InputError when an option is invalid
 *
 * @example
 * ```ts
 * import { shards } from 'seedbed/protocols/shards'
 * import { kv } from 'seedbed/protocols/state-machines'
 * const server = shards({ stateMachine: kv, shards: 10, replicas: 3 })
 * ```
 * @public
 */
export const shards = readyFactory(
  'shards',
  (
    options: ShardsOptions,
    { controller = ControllerServer, server = ShardServer, store = ShardStore }: ShardsClasses = {},
  ): ProcessFactory<ShardMessage> => {
    const settings = shardsSettings(options)
    return (env: Env<ShardMessage>): Process<ShardMessage> => {
      const groups = withInputErrors('shards', () => replicaGroups(env.nodes('server'), settings.replicas))
      const { length: others } = Object.keys(groups).slice(1)
      if (others < settings.joined)
        throw asTestMistake(
          new InputError(
            'shards.joined',
            `shards: joined is ${settings.joined}, but there are only servers for the controller and ${others} groups of ${settings.replicas}`,
            '',
          ),
        )
      const group = Object.keys(groups).find((name) => groups[name].includes(env.id))!
      return group === CONTROLLER ? new controller(env, settings) : new server(env, settings, group, store)
    }
  },
  {
    options: SHARDS_RULES,
    quorum: allServers,
    usual: { stateMachine: kv },
    classes: ['controller', 'server', 'store'],
  },
)
