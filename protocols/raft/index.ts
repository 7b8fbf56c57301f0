export { PlainRaft } from './plain-raft.js'
export { raft, Raft, type RaftClass } from './raft.js'
export {
  compacting,
  expiring,
  hasty,
  leasing,
  type RaftOptions,
  type RaftSettings,
  reading,
  reconfiguring,
  streaming,
  whole,
} from './options.js'
export { type AnyLog, asRaft, type RaftFields } from './as-raft.js'
export type { Configuration, ConfigurationChange } from './extensions/configuration.js'
export {
  isOperatorCommand,
  type OperatorCommand,
  raftOperator,
  RaftOperator,
  raftSessionOperator,
  RaftSessionOperator,
} from './operator.js'
export { type Command, type LogEntry, LogGapError, type TermAndVote } from './core/log.js'
export { RaftLog, RaftStorage, type Snapshot, type SnapshotContent } from './extensions/snapshots.js'
export type { Role } from './core/figure-2.js'
export { raftMutants } from './mutants/index.js'
export {
  type ClientMessage,
  type ClientReply,
  /** @deprecated Import it from `seedbed/protocols/replicated-log`. */
  type ClientRequest,
  type NotLeader,
  /** @deprecated Import `LogClient` from `seedbed/protocols/replicated-log`. */
  LogClient as RaftClient,
  logClient as raftClient,
  /** @deprecated Import `LogClientOptions` from `seedbed/protocols/replicated-log`. */
  type LogClientOptions as RaftClientOptions,
  /** @deprecated Import `LogSessionClient` from `seedbed/protocols/replicated-log`. */
  LogSessionClient as RaftSessionClient,
  /** @deprecated Import `logSessionClient` from `seedbed/protocols/replicated-log`. */
  logSessionClient as raftSessionClient,
  type RegisterClient,
  replicasAgree,
  type Session,
  type SessionExpired,
  type SessionOpened,
  /** @deprecated Import it from `seedbed/protocols/replicated-log`. */
  Sessions,
} from 'seedbed/protocols/replicated-log'
export {
  /** @deprecated Import it from `seedbed/protocols/state-machines`. */
  type Json,
  kv,
  /** @deprecated Import it from `seedbed/protocols/state-machines`. */
  type KvCommand,
  sameJson,
  /** @deprecated Import it from `seedbed/protocols/state-machines`. */
  type StateMachine,
} from 'seedbed/protocols/state-machines'
export type {
  AppendEntries,
  AppendEntriesReply,
  ChangeMembership,
  InstallSnapshot,
  InstallSnapshotReply,
  OperatorRequest,
  PeerMessage,
  PreVote,
  PreVoteReply,
  RaftMessage,
  ReadIndex,
  ReadIndexReply,
  RequestVote,
  RequestVoteReply,
  TimeoutNow,
  TransferLeadership,
} from './messages.js'
export { serverOn as raftServerOn } from './invariants/server-on.js'
export type { Place, RaftView } from './invariants/raft-view.js'
export { raftInvariants } from './invariants/index.js'
export {
  changesMade,
  handsOver,
  type HandsOverOptions,
  oneChangeAtATime,
  removedLeadersLeave,
} from './invariants/membership.js'
export { commitIndexWithinLog, commitsOwnTerm, committedOnQuorum } from './invariants/commitment.js'
export {
  appliedOther,
  type Committed,
  committedBeyond,
  type Elected,
  electedTwice,
  electionSafety,
  entriesIn,
  lacking,
  leaderAppendOnly,
  leaderCompleteness,
  type Logged,
  logMatching,
  mismatch,
  stateMachineSafety,
} from './invariants/figure-3.js'
export {
  leaderHearsMajority,
  requestsTakenUp,
  steadyLeader,
  termMonotone,
  termsObserved,
  votersWait,
  votesInOwnTerm,
} from './invariants/leaders.js'
export {
  leasedReadsConfirmed,
  readsAnswered,
  type ReadsAnsweredOptions,
  readsConfirmed,
  sessionsLast,
} from './invariants/reads.js'
export {
  electionSometimes,
  jointSometimes,
  leaseSometimes,
  membershipSometimes,
  raftSometimes,
  readSometimes,
  sessionSometimes,
  snapshotSometimes,
  streamingSometimes,
} from './sometimes.js'
