export type { ChainMessage, ChainState, Confirmed, MinedBlock, Payment } from './blocks.js'
export { Miner, miner, type MinerClasses, type MinerOptions } from './miner.js'
export { DoubleSpender } from './double-spender.js'
export { Merchant } from './merchant.js'
export {
  chainsAgree,
  confirmationsAreDeep,
  minersExtendTheLongestChain,
  paymentsMatchChain,
  paymentsReturn,
} from './invariants.js'
export {
  blocksMatchPower,
  blocksSurviveCrashes,
  merchantsWaitForConfirmation,
  minersFollowTheSteps,
} from './miner-invariants.js'
export { chainSometimes } from './sometimes.js'
export { proofOfWorkMutants } from './mutants.js'
