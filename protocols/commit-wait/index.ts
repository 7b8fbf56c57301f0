export { commitWait, CommitWaitServer } from './commit-wait.js'
export {
  TrueTime,
  type TimeInterval,
  type CommitWaitOptions,
  type CommitWaitSettings,
} from './timestamp-server.js'
export {
  commitWaitTransactions,
  TimestampCoordinator,
  TimestampTransactions,
  type CommittedRecord,
  type CommitTimestamp,
  type CommitWaitTransactionsOptions,
  type CommitWaitTransactionsSettings,
  type CoordinateRequest,
  type Locked,
  type LockRequest,
  type PreparedRecord,
  type PrepareRequest,
  type ReleaseLocks,
  type TransactionBranch,
  type TransactionDecision,
  type TransactionEnd,
  type TransactionRecord,
  type TransactionRequest,
  type Writes,
} from './transactions/index.js'
export { CommitWaitClient } from './client.js'
export type { CommitRequest, Committed, SnapshotRead, TimeRequest, CommitWaitRequest } from './messages.js'
export { snapshotsComplete, timestampsFollowTime } from './invariants.js'
