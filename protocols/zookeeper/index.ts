export { zookeeper } from './zookeeper.js'
export { ZooKeeperServer } from './zookeeper-server.js'
export type { ZooKeeperOptions, ZooKeeperSettings } from './options.js'
export { type NodeEvent, type Stat } from './data-tree.js'
export {
  isError,
  ZooKeeperError,
  type NodeChange,
  type Outcome,
  type ReadOperation,
  type ZooKeeperCommand,
  type ZooKeeperErrorCode,
} from './operations.js'
export type {
  Connect,
  ConnectionMessage,
  FromLeader,
  Revalidate,
  Revalidated,
  SetWatches,
  Submit,
  Sync,
  ToLeader,
  ToServer,
  Watch,
  ZooKeeperMessage,
  ZooKeeperRequest,
} from './messages.js'
export {
  ZooKeeper,
  type CreateOptions,
  type Watcher,
  type ZooKeeperHandleOptions,
} from './zookeeper-client.js'
export { ZooKeeperProcess, type ZooKeeperClientOptions } from './zookeeper-process.js'
export { zookeeperStore, type ZooKeeperStoreOptions } from './store-client.js'
export { DoubleBarrier, Lock, LeaderElection, Membership, ZooKeeperQueue } from './recipes.js'
export { zookeeperInvariants } from './invariants.js'
