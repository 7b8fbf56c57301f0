import type { Env, Process, ProcessFactory } from 'seedbed'
import { allServers, readyFactory } from '../common/ready-factory.js'
import { Broker } from './broker.js'
import { CompactedReplica, ExpiringReplica } from './cleaned-replica.js'
import { Consumer, TransactionalConsumer } from './consumer.js'
import { Controller, EligibleLeaders } from './controller.js'
import { GroupCoordinator } from './group-coordinator.js'
import type { LogRequest, PartitionedLogMessage } from './messages.js'
import { PARTITIONED_LOG_RULES, partitionedLogSettings, type PartitionedLogOptions } from './options.js'
import { OutputReplica } from './output-replica.js'
import { PartitionReplica } from './partition-replica.js'

/** The classes of a partitioned log. A mutant replaces one with a subclass. @public */
export interface PartitionedLogClasses {
  /** Default: `EligibleLeaders` with the option `eligibleLeaders`, otherwise `Controller`. */
  readonly controller?: typeof Controller
  readonly broker?: typeof Broker
  /**
   * A broker's copy of one partition. Default: `PartitionReplica`, `ExpiringReplica` or `CompactedReplica`, depending on the
   * option `cleanup`.
   */
  readonly replica?: typeof PartitionReplica
  readonly coordinator?: typeof GroupCoordinator
  /**
   * The partition with the results of consumers. Default: `OutputReplica`, or the same as `replica` with the option `cleanup`.
   */
  readonly output?: typeof OutputReplica
  /** Default: `TransactionalConsumer` with `commit: 'with-output'`, otherwise `Consumer`. */
  readonly consumer?: typeof Consumer
}

const kinds = {
  none: { replica: PartitionReplica, output: OutputReplica },
  delete: { replica: ExpiringReplica, output: ExpiringReplica },
  compact: { replica: CompactedReplica, output: CompactedReplica },
} as const

/**
 * Creates the servers of a partitioned log. The first node is the controller, and the next ones are brokers. With the option
 * `brokers`, the remaining nodes are consumers of a group.
 *
 * @throws InputError when an option is invalid
 *
 * @example
 * ```ts
 * import { partitionedLog } from 'seedbed/protocols/partitioned-log'
 * const server = partitionedLog({ partitions: 3, minInSync: 1 })
 * const withConsumers = partitionedLog({ brokers: 3, commit: 'before' })
 * ```
 * @public
 */
export const partitionedLog = readyFactory(
  'partitionedLog',
  (options: PartitionedLogOptions = {}, classes: PartitionedLogClasses = {}): ProcessFactory => {
    const settings = partitionedLogSettings(options)
    const {
      controller = settings.eligibleLeaders ? EligibleLeaders : Controller,
      broker = Broker,
      replica = kinds[settings.cleanup].replica,
      coordinator = GroupCoordinator,
      output = kinds[settings.cleanup].output,
      consumer = settings.commit === 'with-output' ? TransactionalConsumer : Consumer,
    } = classes
    return (env: Env<PartitionedLogMessage & LogRequest>): Process => {
      const place = env.nodes('server').indexOf(env.id)
      if (place === 0) return new controller(env, settings)
      if (place <= settings.brokers) return new broker(env, settings, { replica, coordinator, output })
      return new consumer(env, settings)
    }
  },
  {
    options: PARTITIONED_LOG_RULES,
    quorum: allServers,
    classes: ['controller', 'broker', 'replica', 'coordinator', 'output', 'consumer'],
  },
)
