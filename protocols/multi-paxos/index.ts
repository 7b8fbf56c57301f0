export { multiPaxos, MultiPaxos } from './multi-paxos.js'
export { type MultiPaxosOptions, type MultiPaxosSettings, type Quorums, quorumsOf } from './options.js'
export type { MembershipChange } from './configurations.js'
export type { Snapshot, Value, Vote } from './storage.js'
export { multiPaxosInvariants } from './invariants.js'
export type {
  Accept,
  Accepted,
  CatchUp,
  Chosen,
  Heartbeat,
  MultiPaxosMessage,
  Prepare,
  PromiseMessage,
  Refused,
} from './messages.js'
