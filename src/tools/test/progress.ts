import { performance } from 'node:perf_hooks'
import type { CampaignResult } from 'seedbed/search'
import { escapeUnprintable } from '../report/text/safe-text.js'
import { appendWarningCode, formatDuration } from '../../engine/input/index.js'
import { formatCount, formatThousands } from '../../engine/input/format-count.js'
import { mergeGaps, toUntestedEntry } from '../../engine/input/gap.js'
import { findSkippedGuarantees } from '../../runs/search/coverage-gaps.js'
import { formatOutageProgress } from '../campaign/outage-progress.js'
import { formatHeadline } from '../campaign/headline.js'
import type { CampaignListener } from '../campaign/job.js'
import type { TimeLimit } from './time-limit.js'
import { concealSecrets } from '../../runs/secrets/conceal.js'

const PROGRESS_INTERVAL_MS = 5000
/** How often a running test prints its number of finished seeds. A typical passing test ends sooner, and so prints no progress. */
const SEEDS_INTERVAL_MS = 15_000
/** Some CI services end a job that prints nothing for ten minutes. */
const MAX_INTERVAL_MS = 300_000

/** The number of seeds before the first estimate. The first ones can take six times as long as later ones. */
const MIN_SAMPLE_SEEDS = 12
/** The time for which seeds run before their pace can cause a warning. */
const MIN_SAMPLE_MS = 5000
/** Seeds become faster as the engine optimizes them, so a warning needs an estimate this many times the time that is left. */
const TIMEOUT_WARNING_RATIO = 1.5

const formatEstimate = (ms: number): string => `about ${formatDuration(Math.max(2000, ms))}`

/** Measures the time per seed. It ignores the first seeds, which load and compile the code. */
class SeedPace {
  private start: { readonly runs: number; readonly at: number } | undefined
  private nextStart: SeedPace['start']

  /** Returns the milliseconds per seed in at least the latest half of the seeds; undefined after only a few. */
  measure(runs: number): number | undefined {
    const at = performance.now()
    if (runs >= 2 * (this.nextStart?.runs ?? 0)) [this.start, this.nextStart] = [this.nextStart, { runs, at }]
    if (runs < MIN_SAMPLE_SEEDS) return undefined
    return this.start && (at - this.start.at) / (runs - this.start.runs)
  }
}

/** Prints a slow test's progress. It writes whole lines to stderr, because test runners buffer `console`, and reporters own stdout. */
export class TestProgress {
  private lastAt = performance.now()
  /** The factor for the interval. It doubles with each line, so that long work prints few lines. */
  private backoff = 1
  private replayCommand: string | undefined
  private readonly begun = performance.now()
  private slowHint: string | undefined
  private mayWarn = true
  private showSeeds: ((result: CampaignResult) => void) | undefined

  constructor(
    private readonly test: string,
    private readonly limit: Pick<TimeLimit, 'remaining' | 'advice'>,
  ) {}

  /** @param searchesAfterwards - whether a first search near a fix follows */
  beginSeeds(estimateTotal: () => number | undefined, searchesAfterwards: boolean): void {
    const pace = new SeedPace()
    let firstAt: number | undefined
    this.showSeeds = (result) => {
      this.showSlowHint()
      const { runs } = result
      const total = estimateTotal()
      if (total === undefined)
        return this.update(() => `${formatCount(runs, 'seed')} so far`, SEEDS_INTERVAL_MS)
      firstAt ??= performance.now()
      const perSeed = pace.measure(runs)
      if (runs >= total) return
      const done = (): string => `${formatThousands(runs)} of ${formatCount(total, 'seed')}`
      if (perSeed === undefined) return this.update(done, SEEDS_INTERVAL_MS)
      const left = perSeed * (total - runs)
      const next = searchesAfterwards ? ', then the search near the fix' : ''
      this.update(() => `${done()}, ${formatEstimate(left)} left${next}`, SEEDS_INTERVAL_MS)
      if (performance.now() - firstAt >= MIN_SAMPLE_MS) this.warnOfTimeout(left)
    }
  }

  /** Returns a function that shows the progress of the search near one of `count` fixes. `part` is the spent fraction of its budget. */
  beginSearch(seeds: number, count: number): (index: number, part: number) => void {
    const head = `${formatCount(seeds, 'seed')} passed; searching near ${formatCount(count, 'stored failure')}`
    if (this.isSlow) this.announce(head)
    this.backoff = 1
    let current = { index: 0, since: (this.lastAt = performance.now()) }
    return (index, part) => {
      if (index !== current.index) current = { index, since: performance.now() }
      const spent = performance.now() - current.since
      // The remaining searches have the same budget as the current one.
      const left = (spent / part) * (count - index - part)
      if (spent > 0)
        this.update(
          () => `${head}: ${Math.round((100 * (index + part)) / count)} %, ${formatEstimate(left)} left`,
        )
      if (spent >= MIN_SAMPLE_MS) this.warnOfTimeout(left)
    }
  }

  private warnOfTimeout(needed: number): void {
    const { limit } = this
    if (!this.mayWarn || needed <= TIMEOUT_WARNING_RATIO * limit.remaining) return
    this.mayWarn = false
    const text = `at this pace, the test needs ${formatEstimate(needed)} more, but times out in ${formatEstimate(limit.remaining)}. ${limit.advice}`
    this.announce(appendWarningCode('timeout-expected', text))
  }

  private get isSlow(): boolean {
    return performance.now() - this.begun >= PROGRESS_INTERVAL_MS
  }

  private showSlowHint(): void {
    if (!this.isSlow) return
    this.hint(this.slowHint)
    this.slowHint = undefined
  }

  /** Prints a hint once the test has run for a few seconds. */
  hintIfSlow(text: string): void {
    this.slowHint = text
  }

  /** @param untested - the scenario's entries */
  listener(untested: readonly string[] = []): CampaignListener {
    const known = [...untested]
    let further = 0
    return {
      onOutage: (of) => this.update(() => formatOutageProgress(of), SEEDS_INTERVAL_MS),
      onFurtherSeed: () => {
        further++
        this.update(() => `${formatCount(further, 'further seed')} so far`, SEEDS_INTERVAL_MS)
      },
      onRun: (_, result) => {
        this.showSeeds?.(result)
        // A single run proves these gaps. The seeds go on, because a violation matters more.
        for (const gap of this.isSlow ? mergeGaps([result.gaps, findSkippedGuarantees(result)], known) : []) {
          known.push(toUntestedEntry(gap))
          this.announce(`this test cannot pass: ${gap.message.split('\n', 1)[0]}`)
        }
      },
      onFound: ({ seed, violation }) => {
        this.backoff = 1
        this.mayWarn = false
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
    process.stderr.write(`${escapeUnprintable(concealSecrets(`seedbed: "${this.test}": ${text}`))}\n`)
  }

  /** Prints a progress line, unless one was printed recently. @param interval - the time before the first line, ms */
  update(text: () => string, interval = PROGRESS_INTERVAL_MS): void {
    if (performance.now() - this.lastAt < Math.min(MAX_INTERVAL_MS, this.backoff * interval)) return
    this.backoff *= 2
    this.announce(text())
  }
}
