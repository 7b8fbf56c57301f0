export { type AnyBallot, asPaxos, type PaxosFields } from './as-paxos.js'
export {
  type Accept,
  type Acceptance,
  type Accepted,
  type Ballot,
  type Chosen,
  compareBallots,
  LOWEST,
  type PaxosMessage,
  type PeerMessage,
  type Prepare,
  type PromiseMessage,
  type Proposal,
  type Refused,
  showBallot,
} from './messages.js'
export { Acceptor, type AcceptorState } from './acceptor.js'
export { Proposer } from './proposer.js'
export { paxos, Paxos, type PaxosClass, type PaxosOptions, type PaxosSettings, Synod } from './paxos.js'
export {
  type AboutRegister,
  paxosRegisters,
  PaxosRegisters,
  registersClient,
  RegistersClient,
  type RegistersInput,
} from './registers.js'
export { registersWorkload } from './workload.js'
export { paxosSometimes } from './sometimes.js'
export { paxosMutants } from './mutants/index.js'
export { registersOn, type RegistersView, type Vote, WrittenVotes } from './paxos-view.js'
export {
  agreement,
  type Learned,
  learnedOther,
  majoritiesAnswered,
  paxosInvariants,
  requestsPursued,
  validity,
} from './invariants.js'
export {
  acceptedOther,
  oneValuePerBallot,
  promisesKept,
  Votes,
  votesKept,
  votesSafe,
} from './acceptor-invariants.js'
