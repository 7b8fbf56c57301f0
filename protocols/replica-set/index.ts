export {
  type OpTime,
  type ReadConcern,
  replicaSet,
  type ReplicaSetCommand,
  ReplicaSetMember,
  type ReplicaSetOptions,
  type WriteConcern,
} from './member.js'
export { Driver, driver, type ReplicaSetOperation } from './driver.js'
export { causalSessions, majorityDataSurvive, majorityLinearizable } from './invariants.js'
