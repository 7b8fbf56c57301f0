import { performance } from 'node:perf_hooks'
import { escapeUnprintable } from '../report/text/safe-text.js'
import { formatCount } from '../../engine/input/format-count.js'
import { formatHeadline } from '../campaign/headline.js'
import type { CampaignListener } from '../campaign/job.js'

const PROGRESS_INTERVAL_MS = 5000
/** How often a running test prints its number of finished seeds. A typical passing test ends sooner, and so prints no progress. */
const SEEDS_INTERVAL_MS = 30_000
/** Some CI services end a job that prints nothing for ten minutes. */
const MAX_INTERVAL_MS = 300_000

/** Prints a slow test's progress. It writes whole lines to stderr, because test runners buffer `console`, and reporters own stdout. */
export class TestProgress {
  private lastAt = performance.now()
  /** The factor for the interval. It doubles with each line, so that long work prints few lines. */
  private backoff = 1
  private replayCommand: string | undefined

  constructor(private readonly test: string) {}

  listener(): CampaignListener {
    return {
      onRun: (_, { runs }) => this.update(() => `${formatCount(runs, 'seed')} so far`, SEEDS_INTERVAL_MS),
      onFound: ({ seed, violation }) => {
        this.backoff = 1
        this.announce(`seed ${seed} violates ${violation.check}: ${formatHeadline(violation)}`)
      },
      onShrinking: ({ runs, size }) =>
        this.update(() => `shrinking: ${formatCount(runs, 'run')} so far, faults left: ${size.faults}`),
    }
  }

  /** Prints how to replay the failure that is being shrunk, unless that is unchanged. */
  showReplay(command: string): void {
    if (command !== this.replayCommand) this.announce(`shrinking the failure. To replay it: ${command}`)
    this.replayCommand = command
  }

  hint(text: string | undefined): void {
    if (text !== undefined) this.announce(`hint: ${text}`)
  }

  private announce(text: string): void {
    this.lastAt = performance.now()
    process.stderr.write(`${escapeUnprintable(`seedbed: "${this.test}": ${text}`)}\n`)
  }

  /** Prints a progress line, unless one was printed recently. @param interval - the time before the first line, ms */
  update(text: () => string, interval = PROGRESS_INTERVAL_MS): void {
    if (performance.now() - this.lastAt < Math.min(MAX_INTERVAL_MS, this.backoff * interval)) return
    this.backoff *= 2
    this.announce(text())
  }
}
