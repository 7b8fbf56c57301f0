export { type Block, type Committed, type Submit } from './block-replica.js'
export { BlockClient } from './client.js'
export { HotStuff, hotStuff, type HotStuffOptions } from './hotstuff.js'
export { hotStuffInvariants } from './hotstuff-invariants.js'
export type {
  ChainedBlock,
  HotStuffMessage,
  QuorumCertificate,
  TimeoutCertificate,
} from './hotstuff-messages.js'
export { agreement, transactionsCommitOnce } from './invariants.js'
export { Tendermint, tendermint } from './tendermint.js'
export type { TendermintOptions } from './tendermint-options.js'
export type { Proposal, Signed, TendermintMessage, Vote } from './tendermint-messages.js'
