export { paxosCommit } from './paxos-commit.js'
export { type AcceptorRecord, type Attempt, type Instances } from './acceptor.js'
export { CommitLeader, PaxosCommitCoordinator } from './coordinator.js'
export { PaxosCommitParticipant } from './participant.js'
export type {
  Acceptance,
  Choice,
  Choices,
  ConsensusMessage,
  PaxosCommitMessage,
  PaxosCommitOptions,
  PaxosCommitSettings,
  Phase1a,
  Phase1b,
  Phase2a,
  Phase2b,
} from './messages.js'
export { paxosCommitInvariants } from './invariants.js'
