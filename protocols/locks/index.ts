export {
  type Lease,
  type LockKeeper,
  type LockKeeperClass,
  type LockClientOptions,
  type LockClientSettings,
} from './lease.js'
export { LeaseServer, leaseServer, type LeaseServerOptions } from './lease-server.js'
export { LeaseLock } from './lease-lock.js'
export { lockCell, LockCellServer, SessionLock, type LockCellOptions } from './session-lock.js'
export { LockClient, lockClient } from './lock-client.js'
export { LeaseLeader, leaseLeader } from './lease-leader.js'
export { FencedStorage, fencedStorage, type FencedStorageOptions } from './fenced-storage.js'
export * from './messages.js'
export { oneHolder, oldHoldersRefused } from './invariants.js'
