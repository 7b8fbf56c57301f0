import type { RandomStream } from '../../kernel/index.js'
import { drawLogUniform } from '../kinds/kind.js'
import type { LinkUsage } from '../link-usage.js'

/** Statistics of the timers whose durations have the same order of magnitude. */
interface TimerBucket {
  count: number
  /** The sum of the timers' durations, ms. */
  sum: number
}

/**
 * Learns the time scale of a protocol from the timers that its processes set. Faults that are much shorter go unnoticed, and faults that are
 * much longer leave time for only a few of them.
 */
export class TimeScaleEstimator {
  /** The longest timer of any process that leaves room for a series of faults, ms. */
  longestTimer = 0
  readonly roundTrip: number
  /** The servers' measured failure detection time, or 0 if this run does not use it. It exceeds their timer durations if they count ticks. */
  private readonly patience: number = 0
  /** The servers' timers, bucketed by the bit length of their duration in ms. */
  private readonly serverTimers: (TimerBucket | undefined)[] = []
  private readonly clientTimers: (TimerBucket | undefined)[] = []
  /** The longest time scale that leaves room for a series of faults, ms. */
  private readonly most: number
  /** The ratio of the fault time scale to the longest timer: `perTick` if all timers have similar durations, otherwise `perTimeout`. */
  private readonly factors: { readonly perTick: number; readonly perTimeout: number }
  /** The number of non-empty buckets in `serverTimers`. */
  private magnitudes = 0

  /**
   * @param latency - the usual latency of a message, ms
   * @param duration - the time during which faults are injected, ms
   */
  constructor(
    readonly latency: number,
    private readonly duration: number,
    random: RandomStream,
    usage?: LinkUsage,
  ) {
    this.most = duration / 8
    this.roundTrip = usage?.roundTrip ?? 2 * latency
    this.factors = {
      // Some protocols count the ticks of one short timer.
      perTick: random.chance(0.4) ? 1 : drawLogUniform(random, 1, 16),
      // The longest timer is not always the one that matters.
      perTimeout: random.chance(0.8) ? 1 : drawLogUniform(random, 1 / 8, 2),
    }
    // The measurement is too low: the first server to react has the shortest timeout, and its last message came before the partition.
    if (usage?.patience !== undefined && random.chance(0.8)) this.patience = 1.25 * usage.patience
  }

  /** Whether a server has set a timer. */
  get isKnown(): boolean {
    return this.magnitudes > 0
  }

  /** Records that a process waits for this many ms. */
  waits(isServer: boolean, ms: number): void {
    if (ms < 2 * this.latency || ms > this.most) return
    if (ms > this.longestTimer) this.longestTimer = ms
    const timers = ((isServer ? this.serverTimers : this.clientTimers)[32 - Math.clz32(ms)] ??= {
      count: 0,
      sum: 0,
    })
    if (timers.count++ === 0 && isServer) this.magnitudes++
    timers.sum += ms
  }

  /** The time scale of the run's faults, ms. It derives from server timers, or else from client timers, or else from the run's duration. */
  get timeout(): number {
    const longest = this.serverTimers.at(-1) ?? this.clientTimers.at(-1)
    const length = longest === undefined ? this.duration / 128 : longest.sum / longest.count
    if (this.patience > length) return Math.min(this.most, this.patience * this.factors.perTimeout)
    return Math.min(
      this.most,
      length * (this.magnitudes > 1 ? this.factors.perTimeout : this.factors.perTick),
    )
  }
}
