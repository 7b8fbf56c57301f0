import type { Micros } from './time.js'

/** The result of `Transport.route` for a message that will not arrive. @internal */
export const DROPPED = -1
/** The result of `Transport.route` if the transport takes over the delivery, as for a message held back by a fault. @internal */
export const KEPT = -2

/** Carries messages between nodes, which are identified by index. @internal */
export interface Transport {
  /** Called once, before any message is sent. */
  attach(carrier: Carrier): void
  /** Returns a message's arrival time (microseconds), or DROPPED or KEPT. `sent` is the id of its send event. */
  route(from: number, to: number, message: unknown, now: Micros, sent: number): Micros
  /** Returns the arrival time of a message that a node sends to itself with network latency. Such a message is never lost. */
  routeToItself?(node: number, now: Micros): Micros
  /** Consumes a link's next message number and latency without sending. Used when the `twins` fault diverts a message from this link. */
  skip?(from: number, to: number): void
  /** Returns whether a message that has now reached the end of its link may be delivered. */
  admits(from: number, to: number): boolean
  /** Returns whether a fault may lose messages that are sent now. Default: false. */
  impedes?(from: number, to: number): boolean
  /** Why the last dropped message was dropped, such as "cut off". Read it after `route` has returned DROPPED, or `admits` false. */
  readonly reason: string
}

/** The simulator functions with which a `Transport` (network model) schedules deliveries. @internal */
export interface Carrier {
  readonly now: Micros
  readonly nodeIds: readonly string[]
  /** Schedules the delivery of a message for the time `at`. `cause` is the id of its send event. */
  deliver(from: number, to: number, message: unknown, at: Micros, cause: number): void
  /**
   * Changes the times of arrival of messages in transit. Calls `arrivalOf` for each. Messages that then arrive at the same time keep the
   * order in which they were passed to `deliver`.
   */
  reschedule?(arrivalOf: (from: number, to: number, arrival: Micros) => Micros): void
  /** Tells the simulator that the network has duplicated a message. */
  copied?(from: number, message: unknown): void
  /** Runs `action` at the virtual time `at`. */
  schedule(at: Micros, action: () => void): void
}
