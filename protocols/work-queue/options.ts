import type { KvCommand } from 'seedbed/protocols/state-machines'
import { finiteInteger, positiveTime, positiveTimeOrInfinity, timeRange } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import type { Acknowledge } from './messages.js'

/** Options of `queueBroker`. Times in ms. @public */
export interface QueueBrokerOptions {
  /** The number of redeliveries before a message becomes a dead letter. Default: 20. */
  readonly deliveryLimit?: number
  /** The time without a heartbeat after which a worker loses its messages. Default: 200. */
  readonly silence?: number
  /** The time after which a worker loses an unacknowledged message, even if it is alive. Default: 1000. */
  readonly ackTimeout?: number
}

export const QUEUE_BROKER_RULES: rule.OptionRules<QueueBrokerOptions> = {
  deliveryLimit: finiteInteger(0),
  silence: positiveTime,
  ackTimeout: positiveTimeOrInfinity,
}

/** Options with all defaults filled in. @internal */
export type QueueBrokerSettings = Required<QueueBrokerOptions>

/** Options of `queueWorker`. Times in ms. @public */
export interface QueueWorkerOptions {
  /** The node of the broker. Default: `broker`. */
  readonly broker?: string
  /** The node of the result store. Default: `store`. */
  readonly store?: string
  /** Default: `after-work`. */
  readonly acknowledge?: Acknowledge
  /** The number of unacknowledged messages that it may have. It works on all of them at the same time. Default: 2. */
  readonly prefetch?: number
  /** The interval of heartbeats. Default: 50. */
  readonly heartbeat?: number
  /** The minimum and maximum duration of a job. Default: 10 and 200. */
  readonly work?: readonly [number, number]
  /** The timeout for an answer of the store. Default: 100. */
  readonly timeout?: number
  /** Returns whether a job always fails (poison message). Default: never. */
  readonly failsAt?: (command: KvCommand) => boolean
}

export const QUEUE_WORKER_RULES: rule.OptionRules<QueueWorkerOptions> = {
  broker: rule.string,
  store: rule.string,
  acknowledge: rule.oneOf('after-work', 'automatic'),
  prefetch: finiteInteger(1),
  heartbeat: positiveTime,
  work: timeRange,
  timeout: positiveTime,
  failsAt: rule.func,
}

/** Options with all defaults filled in. @internal */
export type QueueWorkerSettings = Required<QueueWorkerOptions>

/** Returns the options with their defaults. */
export function queueBrokerSettings(options: QueueBrokerOptions): QueueBrokerSettings {
  return { deliveryLimit: 20, silence: 200, ackTimeout: 1_000, ...options }
}

/** Returns the options with their defaults. */
export function queueWorkerSettings(options: QueueWorkerOptions): QueueWorkerSettings {
  return {
    broker: 'broker',
    store: 'store',
    acknowledge: 'after-work',
    prefetch: 2,
    heartbeat: 50,
    work: [10, 200],
    timeout: 100,
    failsAt: () => false,
    ...options,
  }
}
