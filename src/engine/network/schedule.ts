import type { Micros, RandomStreams } from '../kernel/index.js'
import { toMicros } from '../kernel/time.js'

/** The additional delay of the n-th message (from 0) on a link, ms. @public */
export interface Delay {
  /** The link, such as `n1>n2`. */
  readonly link: string
  readonly n: number
  readonly ms: number
}

/** Identifies a message to drop: the n-th (from 0) on a link. @public */
export interface Loss {
  /** The link, such as `n1>n2`. */
  readonly link: string
  readonly n: number
}

/**
 * Generates delays for all messages. These make orders of delivery likely that rarely result from latencies alone. The delay of a message
 * depends only on the seed, its link, its number on that link, and the time at which it is sent.
 *
 * - `pct`: each link has a priority that determines the delay of its messages. Messages of the lowest priority wait for the whole window. At
 *   `depth` − 1 times, a link changes to the lowest priority (Burckhardt et al., A Randomized Scheduler with Probabilistic Guarantees of
 *   Finding Bugs, ASPLOS 2010; links as chains: Ozkan et al., Randomized Testing of Distributed Systems with Probabilistic Guarantees,
 *   OOPSLA 2018).
 * - `pos`: each message has its own priority (Yuan et al., Partial Order Aware Concurrency Sampling, CAV 2018).
 * @public
 */
export type Schedule =
  | {
      readonly kind: 'pct'
      /** The maximum delay, ms. */
      readonly window: number
      readonly depth: number
      /** The period over which PCT's priority change points are spread, ms. Default: until fault injection ends. */
      readonly until?: number
    }
  | { readonly kind: 'pos'; /** ms */ readonly window: number }

/** Returns the extra delay of the n-th message on one link, if it is sent at the time `now`. */
export type DelayFunction = (n: number, now: Micros) => Micros

/**
 * Implements a message schedule (PCT or POS): returns a function that creates a link's delay function, so unused links cost nothing.
 *
 * @param until - the end of the schedule
 */
export function createDelayFunctions(
  schedule: Schedule,
  streams: RandomStreams,
  nodes: readonly string[],
  until: Micros,
): (link: string) => DelayFunction {
  const window = toMicros(schedule.window)
  if (schedule.kind === 'pos')
    return (link) => {
      const stream = streams.get(`schedule/pos/${link}`)
      return (n) => Math.floor(window * stream.nth(n))
    }
  const end = schedule.until === undefined ? until : toMicros(schedule.until)
  const falls = new PriorityChangePoints(streams, nodes, schedule.depth - 1, end)
  return (link) => {
    const waits = Math.floor(window * streams.get(`schedule/pct/${link}`).next())
    const falling = falls.timeOf(link)
    return (_n, now) => (now < falling ? waits : window)
  }
}

/**
 * The priority change points of PCT, at which a link drops to the lowest priority. For each point, every link draws a random number, and the
 * highest wins. The result for a link therefore does not depend on which other links are used.
 *
 * The winner is found lazily: other links draw only until one beats the queried link. In a large cluster, most of them never draw.
 */
class PriorityChangePoints {
  private readonly changes: { readonly time: Micros; highest: number; winner: string }[]
  /** The links that have not yet entered the lottery for PCT's priority change points, in a fixed order. */
  private readonly others: Iterator<string, undefined>
  /** The links that entered the lottery for priority changes when `timeOf` was called for them. They are skipped in `others`. */
  private readonly early = new Set<string>()

  constructor(
    private readonly streams: RandomStreams,
    nodes: readonly string[],
    count: number,
    until: Micros,
  ) {
    const times = streams.get('schedule/pct/times')
    const change = () => ({ time: Math.floor(until * times.next()), highest: -1, winner: '' })
    this.changes = Array.from({ length: count }, change)
    this.others = enumerateLinks(nodes)
  }

  /** Returns the first time at which a link drops to the lowest priority; Infinity if it never does. Call it once for each link. */
  timeOf(link: string): Micros {
    const { changes } = this
    if (changes.length === 0) return Infinity
    this.early.add(link)
    this.draw(link)
    const leads = ({ winner }: (typeof changes)[number]): boolean => winner === link
    while (changes.some(leads)) {
      const { value: other } = this.others.next()
      if (other === undefined) break
      if (!this.early.has(other)) this.draw(other)
    }
    return Math.min(...changes.filter(leads).map(({ time }) => time))
  }

  /** Enters a link in the lottery for each PCT priority change point: the highest random number wins. Calling it again changes nothing. */
  private draw(link: string): void {
    const lots = this.streams.once(`schedule/pct/${link}/lots`)
    for (const change of this.changes) {
      const lot = lots.next()
      if (lot <= change.highest) continue
      change.highest = lot
      change.winner = link
    }
  }
}

function* enumerateLinks(nodes: readonly string[]): Generator<string, undefined> {
  for (const from of nodes) for (const to of nodes) if (to !== from) yield `${from}>${to}`
}
