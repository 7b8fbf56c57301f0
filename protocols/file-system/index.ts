export {
  type FileRecord,
  type NameMessage,
  NameNode,
  nameNode,
  type NameNodeOptions,
  type NameRequest,
} from './name-node.js'
export {
  DataNode,
  dataNode,
  type DataRequest,
  type Recovered,
  type Replica,
  type ReplicaState,
  type Written,
} from './data-node.js'
export { FileClient, fileClient, type FileOperation } from './client.js'
export { readsSeeConfirmed } from './invariants.js'
export { confirmedValuesSurvive } from './replica-invariants.js'
