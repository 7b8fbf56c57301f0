import { performance } from 'node:perf_hooks'
import { visible } from '../report/text/safe-text.js'
import type { CampaignListener } from '../campaign/job.js'

const PROGRESS_INTERVAL_MS = 5000
/** How often a running test prints its number of finished seeds. A typical passing test ends sooner, and so prints no progress. */
const SEEDS_INTERVAL_MS = 30_000

/** Prints a slow test's progress. It writes whole lines to stderr, because test runners buffer `console`, and reporters own stdout. */
export class TestProgress {
  private lastAt = performance.now()

  constructor(private readonly test: string) {}

  listener(): CampaignListener {
    return {
      onRun: (_, { runs }) => this.update(() => `${runs} seeds so far`, SEEDS_INTERVAL_MS),
      onFound: ({ seed, violation }) =>
        this.announce(`seed ${seed} has failed (${violation.check}); preparing its report`),
      onShrinking: ({ runs, size }) =>
        this.update(() => `shrinking: ${runs} runs so far, faults left: ${size.faults}`),
    }
  }

  hint(text: string | undefined): void {
    if (text !== undefined) this.announce(`hint: ${text}`)
  }

  private announce(text: string): void {
    this.lastAt = performance.now()
    process.stderr.write(`${visible(`seedbed: "${this.test}": ${text}`)}\n`)
  }

  /** Prints a progress line, unless one was printed within the last `interval` ms. */
  update(text: () => string, interval = PROGRESS_INTERVAL_MS): void {
    if (performance.now() - this.lastAt >= interval) this.announce(text())
  }
}
