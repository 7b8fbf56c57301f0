export type { VectorClock } from './vector-clock.js'
export {
  gCounter,
  lwwRegister,
  orMap,
  orSet,
  pnCounter,
  type Dotted,
  type LwwRegister,
  type OrSet,
  type GCounter,
  type OrMap,
  type PNCounter,
} from './crdts.js'
export { Gossip, type GossipOptions, type GossipSettings } from './gossip.js'
export { CausalBroadcast, causalBroadcast } from './causal-broadcast.js'
export {
  CrdtReplica,
  replicas,
  type Copy,
  type ReadRequest,
  type ReplicaOptions,
  type Replicated,
  account,
  shoppingList,
  type AccountRequest,
  type ShoppingList,
  type ShoppingListValue,
  type ShoppingListRequest,
} from './replica.js'
export { gossipClient, type GossipClientOptions } from './client.js'
export * from './messages.js'
export {
  accountInvariants,
  broadcastInvariants,
  gossipInvariants,
  shoppingListInvariants,
} from './invariants/index.js'
