export { shards } from './shards.js'
export {
  type ShardsOptions,
  type ShardsSettings,
  balanced,
  type GroupId,
  type ShardConfiguration,
} from './configuration.js'
export { type ControllerCommand, ControllerServer } from './controller-server.js'
export { ShardStore, type Served, type StoreCommand, type ShardCommand } from './shard-store.js'
export { ShardServer, type ShardStoreClass } from './shard-server.js'
export { shardClient, type ShardClientOptions } from './client.js'
export * from './messages.js'
export { ofEachGroup, shardInvariants } from './invariants.js'
export {
  Accounts,
  accounts,
  type AccountCommand,
  type AccountHold,
  type AccountPrepared,
  TransferClient,
  transferClient,
  type AccountOperation,
  type TransferClientOptions,
} from './transactions.js'
