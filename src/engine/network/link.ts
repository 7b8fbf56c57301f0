import type { Micros, RandomStream, RandomStreams } from '../kernel/index.js'
import { toMicros } from '../kernel/time.js'
import type { Condition, Trouble } from './condition.js'
import { getCachedSampler, estimateMaxLatency, type Sampler } from './sampler.js'
import type { DelayFunction } from './schedule.js'

/** A message that a link fault, such as `clog`, holds back until the fault ends. */
interface HeldMessage {
  condition: Condition
  readonly message: unknown
  readonly delay: Micros
  readonly sent: number
}

/** A directed link between two nodes, with its random streams, its active faults, and the messages that these hold back. */
export class NetworkLink {
  /** The number of messages sent on this link. It indexes the random numbers for the next message. */
  messages = 0
  readonly conditions: Condition[] = []
  /** Whether the link has active faults or planned delays. The fast path of a healthy link reads only this field. */
  troubled: boolean
  readonly held: HeldMessage[] = []
  /** The latest arrival time scheduled on this link. On a FIFO link, the next message must not arrive before it. */
  lastArrival: Micros = 0
  /** The time at which a link with limited bandwidth has transmitted all queued messages. */
  lineFree: Micros = 0
  /** The link's recent messages, from which the `replay` fault picks one to send again. */
  readonly recent: unknown[] = []
  private draws: Map<string, { stream: RandomStream; n: number; value: number }> | undefined

  constructor(
    readonly from: string,
    readonly to: string,
    private readonly streams: RandomStreams,
    readonly sampler: Sampler,
    private readonly latencies: RandomStream,
    /** The delays that the plan adds to latencies on this link, if there are any. */
    readonly delays: LinkDelays | null = null,
  ) {
    this.troubled = delays !== null
  }

  /** Returns the latency of the next message. Each message uses one random number, even if it is lost. */
  nextLatency(): Micros {
    this.messages++
    return this.sampler(this.latencies.next())
  }

  /**
   * Returns the random number for one decision about the current message, such as `loss` or `duplicate`. It depends only on the seed, the link
   * and the message's sequence number, so adding or removing faults does not change it.
   */
  draw(kind: string): number {
    const n = this.messages - 1
    this.draws ??= new Map()
    let draw = this.draws.get(kind)
    if (draw === undefined) {
      draw = { stream: this.streams.get(`link/${this.from}>${this.to}/${kind}`), n: -1, value: 0 }
      this.draws.set(kind, draw)
    }
    if (draw.n !== n) {
      draw.n = n
      draw.value = draw.stream.nth(n)
    }
    return draw.value
  }

  /** Returns whether the plan's `losses` list the message that is being sent. */
  loses(now: Micros): boolean {
    return this.delays !== null && this.delays.loses(this.messages - 1, now)
  }

  /** Returns the delay of the current message in addition to its latency. */
  delay(now: Micros): Micros {
    return this.delays === null ? 0 : this.delays.of(this.messages - 1, now)
  }

  addCondition(condition: Condition): void {
    this.conditions.push(condition)
    this.troubled = true
  }

  /** Removes an active fault from this link. Returns whether the link had it. */
  removeCondition(condition: Condition): boolean {
    const at = this.conditions.indexOf(condition)
    if (at < 0) return false
    this.conditions.splice(at, 1)
    if (condition.trouble.kind === 'bandwidth') this.widen(condition.trouble.bytesPerSecond)
    this.troubled = this.conditions.length > 0 || this.delays !== null
    return true
  }

  /** Clears the transmission queue when a bandwidth limit ends, unless another limit is at least as strict. */
  private widen(bytesPerSecond: number): void {
    const narrow = this.conditions.some(
      ({ trouble }) => trouble.kind === 'bandwidth' && trouble.bytesPerSecond <= bytesPerSecond,
    )
    if (!narrow) this.lineFree = 0
  }

  /** Estimates the maximum delivery time of a message sent now: the 99.9th percentile of the latency, plus the delays of active faults. */
  longest(now: Micros): Micros {
    let longest = estimateMaxLatency(this.sampler)
    for (const { trouble } of this.conditions) {
      if (trouble.kind === 'latency') longest += estimateMaxLatency(getCachedSampler(trouble.extra))
      else if (trouble.kind === 'rule') longest += toMicros(trouble.rule.ms ?? 0)
      else if (trouble.kind === 'reorder') longest += toMicros(trouble.by)
    }
    longest += Math.max(0, this.lineFree - now)
    return this.delays?.isActive(now) ? longest + this.delays.longest : longest
  }

  /** Returns this link's first active fault of a kind, such as `cut`, if there is one. */
  has(kind: Trouble['kind']): Condition | undefined {
    for (const condition of this.conditions) if (condition.trouble.kind === kind) return condition
    return undefined
  }
}

/** The extra delays and the losses that a plan prescribes for individual messages on one link. */
export class LinkDelays {
  /** A record of the messages delayed so far, as parallel arrays: their sequence numbers on the link, and their delays. */
  readonly waited = { numbers: [] as number[], times: [] as Micros[] }
  /** The longest extra delay that any message on this link has had so far. */
  longest: Micros = 0

  /**
   * @param single - delays of single messages by their number. Each is removed when its message is sent
   * @param lost - the numbers of lost messages. Each is removed when its message is sent
   * @param waiting - returns the delays of all other messages, if there is a schedule
   * @param period - the time during which delays and losses apply: not during a scripted test, or after fault injection has ended
   */
  constructor(
    private readonly single: Map<number, Micros> | undefined,
    private readonly lost: Set<number> | undefined,
    private readonly waiting: DelayFunction | undefined,
    private readonly period: { readonly from: Micros; readonly length: Micros },
  ) {}

  /** Returns whether the n-th message, which is sent now, is lost. */
  loses(n: number, now: Micros): boolean {
    return this.isActive(now) && this.lost?.delete(n) === true
  }

  /** Returns whether messages sent now may be delayed. */
  isActive(now: Micros): boolean {
    return now >= this.period.from && now - this.period.from < this.period.length
  }

  /** Returns the delay of the n-th message, which is sent now. Call it once for each message, in order. */
  of(n: number, now: Micros): Micros {
    if (!this.isActive(now)) return 0
    const single = this.single?.get(n)
    if (single !== undefined) this.single!.delete(n)
    const wait = single ?? this.waiting?.(n, now - this.period.from) ?? 0
    if (wait > 0) {
      this.waited.numbers.push(n)
      this.waited.times.push(wait)
      this.longest = Math.max(this.longest, wait)
    }
    return wait
  }
}
