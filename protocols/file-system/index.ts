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
  type ReplicaEntry,
  type ReplicaState,
  type Written,
} from './data-node.js'
export { FileClient, fileClient, type FileOperation } from './client.js'
export {
  appendsAreComplete,
  closedFilesAreReadable,
  pipelinesAreKnown,
  readsSeeConfirmed,
  writersRenewLeases,
} from './invariants.js'
export { leasesHold, stampsAreStored } from './lease-invariants.js'
export {
  blocksAreCopied,
  confirmedValuesSurvive,
  replicasAreCounted,
  replicasAreFenced,
} from './replica-invariants.js'
export { fileSystemSometimes } from './sometimes.js'
export { fileSystemMutants } from './mutants.js'
