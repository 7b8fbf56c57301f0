import type { Micros } from './time.js'

/** The result of `Transport.route` for a message that will not arrive. @internal */
export const DROPPED = -1
/** The result of `Transport.route` for a message that the transport keeps. The transport may deliver it later. @internal */
export const KEPT = -2

/** Carries messages between nodes, which are identified by index. @internal */
export interface Transport {
  /** Called once, before any message is sent. */
  attach(carrier: Carrier): void
  /** Returns the time of arrival (microseconds), DROPPED or KEPT. `sent` identifies the event of the sending. */
  route(from: number, to: number, message: unknown, now: Micros, sent: number): Micros
  /** Returns the arrival time of a message that a node sends to itself with network latency. Such a message is never lost. */
  $routeToItself?(node: number, now: Micros): Micros
  /** Advances a link's message count without sending, because only the receiver's twin gets the message. */
  skip?(from: number, to: number): void
  /** Returns whether a message that has now reached the end of its link may be delivered. */
  admits(from: number, to: number): boolean
  /** Returns whether a fault may lose messages that are sent now. Default: false. */
  impedes?(from: number, to: number): boolean
  /** A human-readable reason why the last message was not routed or not admitted. */
  readonly reason: string
}

/** The functions that a world offers to its transport. @internal */
export interface Carrier {
  readonly now: Micros
  readonly nodeIds: readonly string[]
  /** Delivers a message at a time that the transport chooses. `cause` identifies the event of its sending. */
  deliver(from: number, to: number, message: unknown, at: Micros, cause: number): void
  /**
   * Changes the times of arrival of messages in transit. Calls `arrivalOf` for each. Messages that then arrive at the same time keep the
   * order in which they were passed to `deliver`.
   */
  reschedule?(arrivalOf: (from: number, to: number, arrival: Micros) => Micros): void
  /** Reports that a message arrives more than once, if it arrives. */
  copied?(from: number, message: unknown): void
  /** Calls back at that time. */
  schedule(at: Micros, action: () => void): void
}
