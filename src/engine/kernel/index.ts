export { MissingHandlerError } from './missing-handler.js'
export {
  CallTimeoutError,
  RemoteError,
  type CallOptions,
  type ClientEnv,
  type Env,
  type NodeId,
} from './env.js'
export { actingHost, actingTurn, COUNTER, counter } from './active-turn.js'
export { EndlessError } from './steps.js'
export { isCallMessage } from './calls.js'
export { Refusal, refusalIn, rejectionOf, type Rejection } from './refusal.js'
export { decodeSnapshot, encodedSize, encodeSnapshot, fitsIn, LARGEST_MESSAGE } from './encoding.js'
export { CRASH_SIGNAL } from './host-env.js'
export { hosting, isHosting } from './process.js'
export { queued, type TurnTaken } from './env.js'
export type {
  ConnectionFaults,
  ExitOptions,
  HostEnv,
  HostHooks,
  NodeDefaults,
  ProgramStatus,
} from './host-env.js'
export {
  createProcess,
  type ClientFactory,
  type ClientProcess,
  type Process,
  type ProcessFactory,
} from './process.js'
export {
  CorruptRecordError,
  DiskError,
  DiskFullError,
  type Disk,
  type DiskDevice,
  type HostDisk,
  type LostWrite,
} from './disk.js'
export { RandomStream, RandomStreams, type Override, type Steer } from './random.js'
export { minutes, seconds, toMicros, toMillis, type Micros } from './time.js'
export { defaultLimits, LimitError, type Limits } from './limits.js'
export { EventKind, eventKindNames, NONE, type Observer } from './observer.js'
export { DROPPED, KEPT, type Carrier, type Transport } from './transport.js'
export { hashNumber, hashString, mix } from './hash.js'
export { seal } from './seal.js'
export { NodeClock } from './time.js'
export { Scheduler } from './scheduler.js'
export { EventQueue } from './event-queue.js'
export type { SimNode } from './sim-node.js'
export { World, type WorldOptions } from './world.js'
export type { Watch } from './guard/index.js'
export type { WorldListener } from './sim-node.js'
export { damaged } from './seal.js'
export { twinOf, withoutTwin } from './twins.js'
export { rarely, setting, type SettingValue } from './settings.js'
export type { View } from './process.js'
