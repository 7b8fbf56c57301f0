export {
  type OpTime,
  type ReadConcern,
  replicaSet,
  type ReplicaSetAnswer,
  type ReplicaSetCommand,
  ReplicaSetMember,
  type ReplicaSetOptions,
  type WriteConcern,
} from './member.js'
export { Driver, driver, type ReplicaSetOperation } from './driver.js'
export { answersMatchOplog, readsCarrySessionTime, requestsDoNotWait } from './answer-invariants.js'
export {
  causalSessions,
  confirmedByEnoughMembers,
  confirmedByMajority,
  majorityDataSurvive,
  majorityLinearizable,
  preferredMemberLeads,
  readsAskAMajority,
  rollsBackAtMost,
  takeoversNeedPriority,
  writesHappenOnce,
} from './invariants.js'
export { confirmedWriteRolledBack, twoPrimaries } from './sometimes.js'
export { replicaSetMutants } from './mutants.js'
