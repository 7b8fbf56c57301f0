export { primaryBackup, Replica } from './primary-backup.js'
export { type ConfigurationRecord, ViewService } from './view-service.js'
export {
  type Answer,
  AppliedState,
  type CatchUp,
  type Entry,
  type Failover,
  type Held,
  type Ping,
  type Position,
  type PrimaryBackupMessage,
  type PrimaryBackupOptions,
  type PrimaryBackupSettings,
  type ReplicationMessage,
  type Snapshot,
  type Transfer,
  type Update,
  type View,
} from './messages.js'
export { primaryBackupInvariants, replicationInvariants } from './invariants/index.js'
