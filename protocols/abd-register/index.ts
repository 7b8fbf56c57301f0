export { AbdRegister, abdRegister, type AbdOptions, type Querying, type Storing } from './abd-register.js'
export {
  type AbdMessage,
  type Held,
  type Query,
  type ReplicaMessage,
  type StampedValue,
  type Store,
  type Stored,
  type Timestamp,
} from './messages.js'
export { abdInvariants } from './invariants.js'
