export {
  asLogged,
  counter,
  type CounterCommand,
  type Json,
  kv,
  type KvCommand,
  markOldCommands,
  recordLog,
  type RecordLogCommand,
  sameJson,
  type StateMachine,
} from './machines.js'
export { type LockCommand, LockService, lockService, type LockSession } from './lock-service.js'
