export { tcc } from './tcc.js'
export { TccCoordinator } from './coordinator.js'
export { TccParticipant } from './participant.js'
export { stock, type TccResource, type FenceRecord, type FenceStatus, type Stock } from './resource.js'
export { type TccOptions, type TccSettings } from './options.js'
export { tccClient, type TccClientOptions } from './client.js'
export type {
  Begin,
  Branch,
  BranchReply,
  BranchRequest,
  BranchRequestType,
  Decision,
  LogEntry,
  Outcome,
  TccMessage,
  TccTransaction,
} from './messages.js'
export { tccInvariants } from './invariants.js'
