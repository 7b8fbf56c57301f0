export {
  counter,
  type CounterCommand,
  type Json,
  kv,
  type KvCommand,
  recordLog,
  type RecordLogCommand,
  type StateMachine,
} from './machines.js'
export { type LockCommand, LockService, lockService, type LockSession } from './lock-service.js'
