export { ChainMaster, chainReplication } from './chain-replication.js'
export { ChainServer } from './chain-server.js'
export { CraqServer } from './craq-server.js'
export { chainClient, type ChainClientOptions } from './client.js'
export type {
  Chain,
  ChainAcknowledgement,
  ChainLease,
  ChainMessage,
  ChainPing,
  ChainReplicationOptions,
  ChainReplicationSettings,
  LinkMessage,
  VersionQuery,
  VersionReply,
} from './messages.js'
export { chainReplicationInvariants } from './invariants.js'
