import type { Env, NodeId } from 'seedbed'
import {
  checkTimes,
  type FailureDetector,
  type FixedTimeoutOptions,
  type HeartbeatOptions,
  type PhiAccrualOptions,
} from './failure-detector.js'
import exp from '@stdlib/math-base-special-exp'
import ln from '@stdlib/math-base-special-ln'

/** Shows that its sender is up. @internal */
export interface Heartbeat {
  readonly type: 'heartbeat'
  /** The number of the heartbeat, counted from the start of its sender. */
  readonly number: number
}

/** The state of a watched node. */
interface WatchedNode {
  /** The time of the last sign of life, or of the beginning of the watch. */
  heard: number
  /** Whether there has been a sign of life. */
  known: boolean
  up: boolean
}

const SEND = 'detector: heartbeat'
const LOOK = 'detector: look'

/** Sends heartbeats, and watches those of other nodes. Subclasses decide which silence is too long. @internal */
export abstract class HeartbeatDetector implements FailureDetector {
  protected readonly watched = new Map<NodeId, WatchedNode>()
  protected readonly settings: Required<HeartbeatOptions>
  private lastLook = 0
  private sent = 0

  constructor(
    protected readonly env: Env,
    { watches = env.peers, ...options }: HeartbeatOptions = {},
  ) {
    this.settings = { watches, tells: watches, interval: 1_000, look: 200, onChange: () => {}, ...options }
    const { interval, look } = this.settings
    checkTimes({ interval, look }, 'above 0')
  }

  /** Returns whether a node that has been silent for `silence` ms counts as down. */
  protected abstract isOverdue(node: NodeId, silence: number): boolean

  /** Records the time between two signs of life of a node. */
  protected learn(_node: NodeId, _interval: number): void {}

  get nodes(): readonly NodeId[] {
    return [...this.watched.keys()]
  }

  start(): void {
    this.lastLook = this.env.uptime()
    for (const node of this.settings.watches) this.watch(node)
    this.sendHeartbeats()
    this.env.setTimer(LOOK, this.settings.look)
  }

  timeout(timer: string): boolean {
    if (timer === SEND) this.sendHeartbeats()
    else if (timer === LOOK) this.look()
    else return false
    return true
  }

  receive(message: { readonly type?: unknown }, from: NodeId): boolean {
    if (message.type !== 'heartbeat') return false
    this.env.note('heard', { node: from, number: (message as Heartbeat).number })
    this.heard(from)
    return true
  }

  isUp(node: NodeId): boolean {
    return this.watched.get(node)?.up ?? false
  }

  /** Watches a node. It gets as much time as a node that has just been heard. */
  watch(node: NodeId): void {
    this.watched.set(node, { heard: this.clock(), known: false, up: true })
  }

  /** Stops watching a node. */
  forget(node: NodeId): void {
    this.watched.delete(node)
  }

  heard(node: NodeId): void {
    if (!this.watched.has(node)) this.watch(node)
    const watched = this.watched.get(node)!
    const now = this.clock()
    if (watched.known) this.learn(node, now - watched.heard)
    watched.heard = now
    watched.known = true
    this.change(node, true)
  }

  /** Returns the time for measuring silence. Changes of the wall clock do not affect it. */
  protected clock(): number {
    return this.env.uptime()
  }

  private sendHeartbeats(): void {
    const { tells, interval } = this.settings
    const number = ++this.sent
    this.env.note('heartbeat', { number })
    for (const node of tells) this.env.send(node, { type: 'heartbeat', number })
    if (tells.length > 0) this.env.setTimer(SEND, interval)
  }

  /** Searches for nodes that have been silent for too long. */
  private look(): void {
    const now = this.clock()
    const stoodStill = this.stoodStill(this.env.uptime() - this.lastLook)
    this.lastLook = this.env.uptime()
    for (const [node, watched] of this.watched) {
      watched.heard = Math.min(now, watched.heard + stoodStill)
      if (watched.up && this.isOverdue(node, now - watched.heard)) this.change(node, false)
    }
    this.env.setTimer(LOOK, this.settings.look)
  }

  /**
   * Returns for how long this process itself has been paused, from the time since the last search. That time does not count as
   * silence, because heartbeats wait to be read.
   */
  protected stoodStill(sinceLook: number): number {
    return sinceLook > 2 * this.settings.look ? sinceLook : 0
  }

  private change(node: NodeId, up: boolean): void {
    const watched = this.watched.get(node)!
    if (watched.up === up) return
    watched.up = up
    this.env.note(up ? 'trusted' : 'suspected', { node })
    this.settings.onChange(node, up)
  }
}

/**
 * Considers a node down when it has been silent for a fixed time.
 *
 * @throws RangeError when a time makes no sense
 *
 * @example
 * ```ts
 * import type { Env } from 'seedbed'
 * import { FixedTimeout } from 'seedbed/protocols/failure-detection'
 * const detector = (env: Env) => new FixedTimeout(env, { interval: 1_000, timeout: 4_000 })
 * ```
 * @public
 */
export class FixedTimeout extends HeartbeatDetector {
  private readonly longest: number

  constructor(env: Env, { timeout = 4_000, ...options }: FixedTimeoutOptions = {}) {
    super(env, options)
    checkTimes({ timeout }, 'above 0')
    this.longest = timeout
  }

  protected isOverdue(_node: NodeId, silence: number): boolean {
    return silence >= this.longest
  }
}

/** The latest intervals between the heartbeats of a node, ms. @public */
export class IntervalHistory {
  private readonly intervals: number[] = []
  private sum = 0
  private squares = 0

  /** @param most - the number of remembered intervals */
  constructor(private readonly most: number) {}

  add(interval: number): void {
    if (this.intervals.length === this.most) this.forget(this.intervals.shift()!)
    this.intervals.push(interval)
    this.count(interval, 1)
  }

  /** Removes an old interval from the sums. */
  protected forget(interval: number): void {
    this.count(interval, -1)
  }

  private count(interval: number, times: 1 | -1): void {
    this.sum += times * interval
    this.squares += times * interval * interval
  }

  get mean(): number {
    return this.sum / this.intervals.length
  }

  get deviation(): number {
    return Math.sqrt(Math.max(0, this.squares / this.intervals.length - this.mean * this.mean))
  }
}

/**
 * Returns how unlikely it is that a silent node is up: −log₁₀ of the probability that a heartbeat still arrives, for normally
 * distributed intervals. It uses the same logistic approximation as Akka. It computes the tail of the distribution directly,
 * because 1 minus the rest would be rounded to 0, and φ would be infinite.
 *
 * @example
 * ```ts
 * import { phi } from './heartbeats.js'
 * phi(1_000, 1_000, 100).toFixed(2) // => '0.30'
 * phi(1_523, 1_000, 100).toFixed(1) // => '8.0'
 * ```
 * @internal
 */
export function phi(silence: number, mean: number, deviation: number): number {
  const y = (silence - mean) / deviation
  // The tail is 1 / (1 + e^x).
  const x = y * (1.5976 + 0.070566 * y * y)
  return (x > 0 ? x + ln(1 + exp(-x)) : ln(1 + exp(x))) / Math.LN10
}

/**
 * Learns how regular the heartbeats of each node are, and considers it down when its silence has become improbable (N.
 * Hayashibara et al., "The φ Accrual Failure Detector", 2004), as Akka does.
 *
 * @throws RangeError when an option makes no sense
 *
 * @example
 * ```ts
 * import type { Env } from 'seedbed'
 * import { PhiAccrual } from 'seedbed/protocols/failure-detection'
 * const detector = (env: Env) => new PhiAccrual(env, { threshold: 12 })
 * ```
 * @public
 */
export class PhiAccrual extends HeartbeatDetector {
  private readonly histories = new Map<NodeId, IntervalHistory>()
  private readonly threshold: number
  protected readonly samples: number
  private readonly minDeviation: number
  private readonly pause: number

  constructor(
    env: Env,
    { threshold = 8, samples = 1_000, minDeviation = 100, pause = 3_000, ...options }: PhiAccrualOptions = {},
  ) {
    super(env, options)
    if (!(threshold > 0 && threshold < Infinity))
      throw new RangeError(`threshold is ${threshold}; it must be above 0`)
    if (!(Number.isInteger(samples) && samples > 1))
      throw new RangeError(`samples is ${samples}; it must be a whole number from 2 on`)
    checkTimes({ minDeviation }, 'above 0')
    checkTimes({ pause }, '0 or more')
    this.threshold = threshold
    this.samples = samples
    this.minDeviation = minDeviation
    this.pause = pause
  }

  /** How surprising the silence of a node is now. */
  phi(node: NodeId): number {
    const watched = this.watched.get(node)
    return watched === undefined ? 0 : this.phiAfter(node, this.clock() - watched.heard)
  }

  override watch(node: NodeId): void {
    super.watch(node)
    const history = this.newHistory()
    for (const interval of this.firstIntervals()) history.add(interval)
    this.histories.set(node, history)
  }

  override forget(node: NodeId): void {
    super.forget(node)
    this.histories.delete(node)
  }

  protected newHistory(): IntervalHistory {
    return new IntervalHistory(this.samples)
  }

  /** Returns first guesses with a large deviation, so that a node that sends one heartbeat or none is also found. */
  protected firstIntervals(): readonly number[] {
    const { interval } = this.settings
    return [0.75 * interval, 1.25 * interval]
  }

  protected override learn(node: NodeId, interval: number): void {
    if (!this.isOutage(node, interval)) this.histories.get(node)!.add(interval)
  }

  /** Returns whether an interval was an outage. An outage must not be learnt, or the next one would look usual. */
  protected isOutage(node: NodeId, interval: number): boolean {
    return this.isOverdue(node, interval)
  }

  protected isOverdue(node: NodeId, silence: number): boolean {
    return this.phiAfter(node, silence) >= this.threshold
  }

  private phiAfter(node: NodeId, silence: number): number {
    const { mean, deviation } = this.histories.get(node)!
    return phi(silence, mean + this.pause, Math.max(deviation, this.minDeviation))
  }
}
