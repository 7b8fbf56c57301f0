import { formatRemainingTime } from '../../../engine/input/short-text.js'
import { formatThousands } from '../output/table.js'

/** The rate is measured over the last minute, so that it adapts when workers join or leave. */
const WINDOW_MS = 60_000

/** Estimates the rate of a campaign and the time that it still needs. */
export class ProgressEstimator {
  private samples: { readonly done: number; readonly at: number }[] = []

  /** Adds a sample at a time in ms. Returns the rate and the remaining time as texts; none while no run ends. */
  describe(done: number, all: number, at: number): string[] {
    // After a restart, Redis may have fewer results than before.
    this.samples = this.samples.filter((sample) => at - sample.at <= WINDOW_MS && sample.done <= done)
    this.samples.push({ done, at })
    const [first] = this.samples
    if (first.done === done) return []
    const perSecond = (1_000 * (done - first.done)) / (at - first.at)
    const rate = perSecond < 10 ? perSecond.toFixed(1) : formatThousands(Math.round(perSecond))
    return [`${rate} runs/s`, `${formatRemainingTime((all - done) / perSecond)} left`]
  }
}
