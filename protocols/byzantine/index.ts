export { type Block, BlockReplica, type Committed, type Submit } from './block-replica.js'
export { commitsAreSigned } from './certificates.js'
export { answersMatchChain } from './chain-rules.js'
export { BlockClient } from './client.js'
export { HotStuff, hotStuff, type HotStuffOptions } from './hotstuff.js'
export { hotStuffInvariants } from './hotstuff-invariants.js'
export type {
  ChainedBlock,
  HotStuffMessage,
  QuorumCertificate,
  TimeoutCertificate,
} from './hotstuff-messages.js'
export {
  agreement,
  answersHold,
  clientsNeedEnoughAnswers,
  locksHold,
  precommitsNeedPrevotes,
  transactionsCommitOnce,
} from './invariants.js'
export { hotStuffSometimes, tendermintSometimes } from './sometimes.js'
export { type ByzantineServers, Tendermint, tendermint } from './tendermint.js'
export { votesFollowTheRules } from './tendermint-rules.js'
export { stepsKeepTheirTimeouts } from './tendermint-timeouts.js'
export type { TendermintOptions } from './tendermint-options.js'
export type { CertifiedBlock, Proposal, Signed, TendermintMessage, Vote } from './tendermint-messages.js'
export { byzantineMutants } from './mutants.js'
