import type { CallHandler } from './calls.js'
import type { WorldGuard } from './guard/index.js'
import type { HostEnv } from './host-env.js'
import type { RandomStreams } from './random.js'
import type { OperatorCommand, SimNode, WorldListener } from './sim-node.js'
import type { Micros } from './time.js'
import type { NodeRegistry } from './node-registry.js'
import type { SoftwareVersions } from './software.js'
import type { TimerScheduler } from './timers.js'
import type { MessageRouter } from './message-router.js'
import type { Turn } from './turn.js'

/** The members of `World` that a node's environment uses. */
export interface WorldServices {
  readonly streams: RandomStreams
  readonly turn: Turn
  readonly roster: NodeRegistry
  readonly traffic: MessageRouter
  readonly timers: TimerScheduler
  readonly calls: CallHandler
  readonly listener: WorldListener
  readonly guard: WorldGuard
  /** Whether to capture a stack trace at each `env.call`, `send` and `setTimer`, so that later errors can point to the calling line. */
  readonly placesOfCalls: boolean
  readonly software: SoftwareVersions
  readonly startDate: string
  readonly splits: HostEnv['splits']
  readonly nodeDefaults: HostEnv['nodeDefaults']
  readonly legacy: HostEnv['legacy']
  readonly now: Micros
  /** Ends the process of a node, with this reason. */
  exit(node: SimNode, reason: string): void
  /** Ends the process like `exit`, but the machine keeps running, so everything written to the disk stays. */
  leave(node: SimNode, reason: string): void
  /** Runs work of a node's simulated operating system, such as acknowledging TCP data, without calling a handler of its process. */
  actInBackground(node: SimNode, act: () => void): void
  /** Stops a node for a simulated deployment: SIGTERM, then a kill after `grace`. It stays down until `launch` is called. */
  withdraw(node: SimNode, grace: Micros): void
  launch(node: SimNode, version?: string): void
  suspend(node: SimNode, time: Micros): void
  operate(node: SimNode, command: OperatorCommand): void
  stop(): void
  /** Restarts a node after a delay. */
  restartAfter(node: SimNode, delay: Micros): void
  /** Advances a node's crash countdowns after a send, write or flush, and crashes it if one reaches 0. Returns whether it has crashed. */
  burnFuses(node: SimNode, isWrite?: boolean): boolean
}
