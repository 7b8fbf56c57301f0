/** Runs the seeds of Go tests in worker threads. The results do not depend on the number of threads. */
import type { Parameters } from 'seedbed'
import type { Kept } from '../../campaign/kept.js'
import { keepFailure, keepShrunk } from '../files/keep-failures.js'
import { startThreads, type Threads } from '../threads/pool.js'
import type { Selected } from './select-tests.js'
import { Turns } from './turns.js'
import type { GoTestTask, TestedSeed } from './worker-tasks.js'

/** The period of a program without periodic timers, ms. */
const USUAL_PERIOD = 20
/** The longest delay, in periods. Protocols suspect a peer after several periods, and a delay must be able to span that. */
const PERIODS = 6

export interface CampaignOptions {
  readonly parameters: Parameters
  readonly from: number
  readonly seeds: number
  readonly workers: number
  readonly bail: boolean
  readonly failfast: boolean
  /** Whether the log of a run that passes is wanted. */
  readonly logs: boolean
  readonly longestDelay: number | undefined
  /** Limits of real time, ms. */
  readonly budget: number | undefined
  readonly shrinkFor: number | undefined
  readonly shrink: boolean
  readonly out: string
}

export interface GoTest extends Selected {
  readonly folder: string
  /** The import path of its package. */
  readonly package: string
}

/** The seeds of one test so far. */
export interface Outcome {
  readonly test: GoTest
  /** The runs, in the order of their seeds. */
  runs: TestedSeed[]
  /** The first failure. */
  kept?: Kept
}

export class TestCampaign {
  private readonly threads: Threads
  private readonly turns: Turns
  private begun: number | undefined
  /** The position of the first test that has failed. */
  private firstFailed = Infinity

  /** @param onProgress - is called after each run, and after each failure that was saved */
  constructor(
    private readonly options: CampaignOptions,
    private readonly onProgress: (outcome: Outcome, shrinkingRuns?: number) => void,
  ) {
    this.threads = startThreads(options.workers, (seed) => `run the test alone with --seed ${seed}`)
    this.turns = new Turns(options.workers)
  }

  run(task: GoTestTask): Promise<TestedSeed> {
    return this.threads.ask('runGoTest', task)
  }

  /** Runs the seeds of a test, and shrinks its first failure. Tests with a lower position come first. With a budget, all tests take turns. */
  async complete(outcome: Outcome, position: number): Promise<void> {
    const { from, seeds, workers, bail, budget, logs, longestDelay } = this.options
    const { folder, run } = outcome.test
    let end = from + seeds
    const inTurn = (seed: number, scale: Parameters): Promise<TestedSeed | undefined> =>
      this.turns.take(budget === undefined ? [position, seed] : [seed, position], async () => {
        if (seed >= end || this.isOver(position)) return undefined
        return this.run({ folder, seed, logs, parameters: { ...this.options.parameters, run, ...scale } })
      })
    const add = (one: TestedSeed): void => {
      outcome.runs.splice(outcome.runs.findLastIndex(({ seed }) => seed < one.seed) + 1, 0, one)
      if (one.end === 'failed') this.firstFailed = Math.min(this.firstFailed, position)
      if (bail && (one.end === 'failed' || one.end === 'undecided')) end = Math.min(end, one.seed + 1)
      this.onProgress(outcome)
    }
    const trial = await inTurn(0, {})
    if (trial === undefined) return
    if (trial.end === 'skipped' || trial.end === 'absent') return add(trial)
    if (from === 0) add(trial)
    const period = Math.max(1, trial.period ?? USUAL_PERIOD)
    const scale = { period, longest: longestDelay ?? PERIODS * period, tasks: JSON.stringify(trial.tasks) }
    let next = Math.max(1, from)
    const work = async (): Promise<void> => {
      for (let one; next < end && (one = await inTurn(next++, scale));) add(one)
    }
    await Promise.all(Array.from({ length: workers }, work))
    // Other threads may have run later seeds.
    outcome.runs = outcome.runs.filter(({ seed }) => seed < end)
    await this.keepFirstFailure(outcome)
  }

  private isOver(position: number): boolean {
    const { budget = Infinity, failfast } = this.options
    const elapsed = performance.now() - (this.begun ??= performance.now())
    const isAfterFailure = budget === Infinity ? position > this.firstFailed : this.firstFailed < Infinity
    return elapsed >= budget || (failfast && isAfterFailure)
  }

  private async keepFirstFailure(outcome: Outcome): Promise<void> {
    const { out, shrink, shrinkFor } = this.options
    const recorded = outcome.runs.find(({ end }) => end === 'failed')?.recorded
    if (recorded === undefined) return
    const reference = { goPackage: outcome.test.folder }
    const failure = { ...recorded.failure, scenario: outcome.test.name }
    const kept = (outcome.kept = { ...recorded, failure, file: keepFailure(failure, reference, out) })
    this.onProgress(outcome)
    if (!shrink || failure.plan.faults.length === 0) return
    const task = { reference, failure, limits: { ...(shrinkFor !== undefined && { time: shrinkFor }) } }
    const shrunk = await this.turns.take([-1, 0], () =>
      this.threads.ask('shrink', task, { onNews: ({ runs }) => this.onProgress(outcome, runs) }),
    )
    if (shrunk !== null) outcome.kept = { ...kept, shrunk: keepShrunk(shrunk, kept, reference) }
  }

  dismiss(): Promise<void> {
    return this.threads.destroy()
  }
}
