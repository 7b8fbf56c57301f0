import type { Micros, Override, RandomStream, RandomStreams } from '../kernel/index.js'
import { toMicros, toMillis } from '../kernel/time.js'
import { type NetworkLink, LinkDelays } from './link.js'
import { createDelayFunctions, type Delay, type Loss, type Schedule, type DelayFunction } from './schedule.js'

/** The parts of a plan that control message latencies, delays and losses. @public */
export interface NetworkDecisions {
  /** Whether to disable latency jitter: each message takes the median of its link's latency distribution, unless it is overridden. */
  readonly calm?: boolean | undefined
  /** Explicit extra delays for individual messages. Other messages get theirs from `schedule`, if that is set. */
  readonly delays?: readonly Delay[] | undefined
  /** The individual messages to drop, identified by link and sequence number. */
  readonly losses?: readonly Loss[] | undefined
  readonly schedule?: Schedule | undefined
  /** The time after which `delays`, `losses` and `schedule` no longer apply, ms. Default: never. */
  readonly until?: number
}

/** The latency and extra delay chosen for each message of a run. Replaying them reproduces the delivery order without randomness. @public */
export interface MessageDecisions {
  /** The random number behind each message's latency, in the form that overrides a random stream in a replay. */
  readonly latencies: readonly Override[]
  /** The delays of messages in addition to their latency. */
  readonly delays: readonly Delay[]
}

/** Applies a plan's latencies, delays and losses to each link. */
export class PlannedDeliveries {
  /** The planned delays of messages that have not been sent yet, by link and message number. `lost` does the same for planned losses. */
  private readonly single = new Map<string, Map<number, Micros>>()
  private readonly lost = new Map<string, Set<number>>()
  readonly period: { from: Micros; readonly length: Micros }
  private waitingOf: ((link: string) => DelayFunction) | undefined

  constructor(
    private readonly streams: RandomStreams,
    private readonly decisions: NetworkDecisions,
  ) {
    const { delays = [], losses = [], until = Infinity } = decisions
    this.period = { from: 0, length: toMicros(until) }
    for (const { link, n } of losses) this.lost.set(link, (this.lost.get(link) ?? new Set()).add(n))
    for (const { link, n, ms } of delays)
      this.single.set(link, (this.single.get(link) ?? new Map<number, Micros>()).set(n, toMicros(ms)))
  }

  /** The planned message delays and losses that have not been applied to any message so far. */
  get unused(): Required<Pick<NetworkDecisions, 'delays' | 'losses'>> {
    const { delays = [], losses = [] } = this.decisions
    return {
      delays: delays.filter(({ link, n }) => this.single.get(link)!.has(n)),
      losses: losses.filter(({ link, n }) => this.lost.get(link)!.has(n)),
    }
  }

  attach(nodeIds: readonly string[]): void {
    const { schedule } = this.decisions
    this.waitingOf = schedule && createDelayFunctions(schedule, this.streams, nodeIds, this.period.length)
  }

  latenciesOf(link: string): RandomStream {
    const name = `link/${link}/latency`
    return this.decisions.calm === true ? this.streams.middle(name) : this.streams.get(name)
  }

  delaysOf(link: string): LinkDelays | null {
    const single = this.single.get(link)
    const waiting = this.waitingOf?.(link)
    const lost = this.lost.get(link)
    if (single === undefined && waiting === undefined && lost === undefined) return null
    return new LinkDelays(single, lost, waiting, this.period)
  }

  messageDecisions(links: readonly NetworkLink[]): MessageDecisions {
    const latencies: Override[] = []
    const delays: Delay[] = []
    // Recompute the latencies from fresh copies of the random streams. This avoids storing one per message during the run.
    const again = new PlannedDeliveries(this.streams.again(), this.decisions)
    for (const { from, to, messages, delays: ofLink } of links) {
      const link = `${from}>${to}`
      const stream = again.latenciesOf(link)
      for (let n = 0; n < messages; n++) latencies.push({ stream: stream.name, n, value: stream.next() })
      if (ofLink === null) continue
      const { numbers, times } = ofLink.waited
      numbers.forEach((n, i) => delays.push({ link, n, ms: toMillis(times[i]) }))
    }
    return { latencies, delays }
  }
}
