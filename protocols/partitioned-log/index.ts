export { partitionedLog, type PartitionedLogClasses } from './partitioned-log.js'
export { Controller, EligibleLeaders, type Elect } from './controller.js'
export { Broker, type ReplicaClasses } from './broker.js'
export { PartitionReplica } from './partition-replica.js'
export { TableReader, Consumer, type Table } from './consumer.js'
export {
  GroupCoordinator,
  type Assigned,
  type CommittedOffset,
  type Generation,
} from './group-coordinator.js'
export { partitionClient, type PartitionClientOptions, type PartitionOperation } from './client.js'
export type { PartitionedLogOptions, PartitionedLogSettings } from './options.js'
export { acknowledgedMessagesSurvive, partitionedLogInvariants } from './invariants/index.js'
export type {
  LogEntry,
  Transaction,
  PartitionState,
  ClusterView,
  BrokerPing,
  ChangeInSync,
  Fetch,
  Fetched,
  Diverged,
  ReplicaMessage,
  AskOutcomes,
  PartitionedLogMessage,
  LogRequest,
  LogAnswer,
  Polled,
  ReadResult,
} from './messages.js'
