export { asCommit, type CommitFields } from './as-commit.js'
export type { BranchWork, Ended, Outcome, Prepare, Results, Vote, Work, WorkMessage } from './messages.js'
export {
  type Branch,
  type Executed,
  type ParticipantRecord,
  type Prepared,
  type Resource,
  ResourceManager,
  type ResourceManagerSettings,
} from './resource-manager.js'
export { Records, type RecordsWork } from './records.js'
export {
  type Transaction,
  TransactionManager,
  type TransactionManagerSettings,
} from './transaction-manager.js'
export { TransactionClient, transactionClient, type TransactionClientOptions } from './client.js'
export { commitCost, type CommitCost } from './commit-cost.js'
export { answersShowReads } from './invariants/records.js'
export { nobodyWaitsInVain } from './invariants/progress.js'
export { commitInvariants, commitSafety, recordsInvariants } from './invariants/index.js'
