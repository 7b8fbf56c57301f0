/** A line needs so many intervals to count. A goroutine that is active at so many instants is a loop. */
const FEWEST = 4
/** The number of intervals that are kept for each line. */
const MOST = 1000

interface Life {
  readonly start: string
  last: number
  instants: number
  hasEnded?: true
}

/** Observes a run without delays: the interval at which timers drive the program, and which goroutines live only for one task. */
export class Rhythm {
  private readonly lines: { last: number; readonly intervals: number[] }[] = []
  private readonly lives = new Map<number, Life>()

  /** @param start - the line of the tested code that has started the goroutine, if there is one */
  passed(number: number, now: number, goroutine: number, start: string | undefined): void {
    const line = (this.lines[number] ??= { last: now, intervals: [] })
    if (now > line.last && line.intervals.length < MOST) line.intervals.push(now - line.last)
    line.last = now
    if (start === undefined) return
    const life = this.lives.get(goroutine) ?? { start, last: -1, instants: 0 }
    if (now > life.last) life.instants++
    life.last = now
    this.lives.set(goroutine, life)
  }

  ended(goroutine: number): void {
    const life = this.lives.get(goroutine)
    if (life !== undefined) life.hasEnded = true
  }

  /** The median of the usual intervals of the lines, ms. It is undefined if no line has run often enough. */
  get period(): number | undefined {
    const usual = this.lines.flatMap(({ intervals }) => (intervals.length < FEWEST ? [] : median(intervals)))
    return usual.length === 0 ? undefined : Math.round(median(usual))
  }

  /** The lines that start goroutines for one task, such as one call: most of them end soon. */
  get tasks(): string[] {
    const margins = new Map<string, number>()
    for (const { start, instants, hasEnded } of this.lives.values())
      margins.set(start, (margins.get(start) ?? 0) + (hasEnded && instants < FEWEST ? 1 : -1))
    return [...margins].flatMap(([start, margin]) => (margin > 0 ? start : []))
  }
}

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1]
