export { zab, Zab } from './zab.js'
export {
  type Ack,
  type AckEpoch,
  type AckNewLeader,
  type Commit,
  type ElectionVote,
  type FollowerInfo,
  type FollowerMessage,
  type LeaderMessage,
  type NewEpoch,
  type NewLeader,
  type Notification,
  type ProposalMessage,
  type Synchronisation,
  type UpToDate,
  type ZabMessage,
  type ZabOptions,
  type ZabPing,
  type ZabSettings,
} from './messages.js'
export { type Transaction, type ZabSnapshot } from './history.js'
export { Channel, type ChannelEnd, type Numbered, type OnChannel } from './channel.js'
export { zabInvariants } from './invariants.js'
