import type { DiagramData } from '../html/story-data.js'

/** The maximum width of the gap between two steps, in units of the median message latency. */
const MAX_SCALED_GAP = 3

/** A non-linear time axis that compresses long gaps between the steps that explain a violation. */
export class TimeScale {
  private readonly times = [0, 1]
  private readonly positions = [0, 1]
  /** The periods that are shortened most. */
  readonly quiet: (readonly [from: number, to: number])[] = []

  /** @param story - absent for a linear scale */
  constructor(story?: DiagramData) {
    if (story?.violation === undefined || story.decisive.length === 0) return
    const listed = new Set(story.steps.map(({ at }) => at))
    // Ignore messages of the causal chain whose steps are not listed.
    const messages = story.decisive
      .map((index) => story.messages[index])
      .filter(([sent, , , arrived]) => listed.has(sent) || listed.has(arrived))
    const ways = messages.map(([sent, , , arrived]) => arrived - sent).filter((way) => way > 0)
    const usual = ways.sort((a, b) => a - b).at(ways.length >> 1) ?? 1
    const moments = [
      ...[0, story.violation.at, story.end, ...listed],
      ...messages.flatMap(([sent, , , arrived]) => [sent, arrived]),
    ]
    this.times = [...new Set(moments)].sort((a, b) => a - b)
    this.positions = [0]
    for (const [i, to] of this.times.slice(1).entries()) {
      const share = (to - this.times[i]) / usual
      this.positions.push(this.positions[i] + Math.min(MAX_SCALED_GAP, Math.log2(1 + share)))
      if (share > 8 * MAX_SCALED_GAP) this.quiet.push([this.times[i], to])
    }
    // Extend the scale linearly beyond the end of the run.
    this.times.push(this.times.at(-1)! + usual)
    this.positions.push(this.positions.at(-1)! + 1)
  }

  get isEven(): boolean {
    return this.times.length === 2
  }

  position(at: number): number {
    return interpolate(at, this.times, this.positions)
  }

  time(position: number): number {
    return interpolate(position, this.positions, this.times)
  }
}

/** Maps a value from one ascending list to the other. */
function interpolate(value: number, from: readonly number[], to: readonly number[]): number {
  let low = 0
  let high = from.length - 1
  while (high - low > 1) {
    const middle = (low + high) >> 1
    if (from[middle] <= value) low = middle
    else high = middle
  }
  return to[low] + ((value - from[low]) / (from[high] - from[low])) * (to[high] - to[low])
}
