import { zab } from 'seedbed/protocols/zab'
import type { ZabClass } from '../zab/zab.js'
import type { Makes, ProcessFactory } from 'seedbed'
import { readyFactory } from '../common/ready-factory.js'
import type { ZooKeeperMessage } from './messages.js'
import { ZooKeeperServer } from './zookeeper-server.js'
import { type ZooKeeperOptions, sessionSettings, ZOOKEEPER_RULES } from './options.js'

/**
 * Creates ZooKeeper servers.
 *
 * @param server - a subclass of `ZooKeeperServer` with a changed rule
 * @throws InputError for invalid options
 *
 * @example
 * ```ts
 * import { zookeeper } from 'seedbed/protocols/zookeeper'
 * const server = zookeeper({ tickTime: 50, snapshotThreshold: 100 })
 * typeof server // => 'function'
 * ```
 * @public
 */
export const zookeeper = readyFactory(
  'zookeeper',
  (
    options: ZooKeeperOptions = {},
    server: typeof ZooKeeperServer = ZooKeeperServer,
  ): ProcessFactory<ZooKeeperMessage> & Makes<ZooKeeperServer> =>
    zab(sessionSettings(options), server as unknown as ZabClass),
  { options: ZOOKEEPER_RULES },
)
