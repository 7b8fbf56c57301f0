export {
  FastPaxos,
  type FastPaxosMessage,
  fastPaxosRegisters,
  fastQuorumOf,
  type Propose,
  type Voted,
} from './fast-paxos.js'
export { fastPaxosInvariants } from './invariants.js'
