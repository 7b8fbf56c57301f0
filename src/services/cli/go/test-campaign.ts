/** Runs the seeds of Go tests in worker threads. The results do not depend on the number of threads. */
import { existsSync, rmSync } from 'node:fs'
import type { Parameters } from 'seedbed'
import { PARALLEL, TEST_DEFAULTS } from '../../../hosting/go/tests/parameters.js'
import type { SavedFailure } from '../../../tools/campaign/saved-failure.js'
import type { FailureRecord } from '../../../tools/campaign/failure-record.js'
import { saveFailureAs, saveShrunkFailure } from '../../../tools/cli/files/keep-failures.js'
import { failurePath } from '../../../tools/files/failure-files.js'
import { startThreads, type ThreadPool } from '../../../tools/cli/threads/pool.js'
import type { Selected } from './select-tests.js'
import { MAX_TRIES, type NeedsSpeed, SpeedExperiment } from './speed-experiment.js'
import { Turns } from './turns.js'
import type { GoTestTask, TestedSeed } from './worker-tasks.js'
import type { ServiceTasks } from '../worker.js'

/** The period of a program without periodic timers, ms. */
const USUAL_PERIOD = 20
/** The longest delay, in periods. Protocols suspect a peer after several periods, and a delay must be able to span that. */
const PERIODS = 6
/** The steps for shrinking a failure or for one series of an experiment, and those that the start of a run counts as. */
const [WORK, WORK_OF_START] = [10e9, 20e6]
/** The runs that this work always allows. */
const FEWEST_RUNS = 10

/** Returns the number of runs with these steps that the limit of work allows. */
export const runsWithin = (steps: number): number =>
  Math.max(FEWEST_RUNS, Math.floor(WORK / (steps + WORK_OF_START)))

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
  /** Present if it stands for the parallel tests of its package: their names. */
  readonly together?: readonly string[]
}

/** A run. With `needsSpeed`, it has failed but counts as undecided. */
export type JudgedSeed = TestedSeed & { readonly needsSpeed?: NeedsSpeed }

/** The seeds of one test so far. */
export interface Outcome {
  test: GoTest
  /** The runs, in the order of their seeds. */
  runs: JudgedSeed[]
  /** The failed runs whose experiment has not ended. */
  open: JudgedSeed[]
  /** The failure of the decisive run. */
  kept?: SavedFailure | undefined
}

/** Returns the run that decides the verdict of a test. */
export function decisive({ runs, open }: Outcome): JudgedSeed | undefined {
  const all = [...open, ...runs]
  return (['failed', 'undecided', 'passed', 'skipped'] as const)
    .map((wanted) => all.find(({ end }) => end === wanted))
    .find((one) => one !== undefined)
}

export class TestCampaign {
  private readonly threads: ThreadPool<ServiceTasks>
  private readonly turns: Turns
  /** The runs with seed 0. */
  private readonly trials = new Map<GoTest, Promise<TestedSeed | undefined>>()
  /** The failure files that did not exist before this campaign. */
  private readonly created = new Set<string>()
  private begun: number | undefined
  /** The position of the first test that has failed. */
  private firstFailed = Infinity

  /** @param onProgress - is called after each run, and when the failure of a test has changed */
  constructor(
    private readonly options: CampaignOptions,
    private readonly onProgress: (outcome: Outcome, shrinkingRuns?: number) => void,
  ) {
    this.threads = startThreads(
      options.workers,
      (seed) => `run the test alone with --seed ${seed}`,
      'cli/services-worker.js',
    )
    this.turns = new Turns(options.workers)
  }

  run(task: GoTestTask): Promise<TestedSeed> {
    return this.threads.ask('runGoTest', task)
  }

  /** Runs the seeds of a test, and shrinks its first failure. Tests with a lower position come first. With a budget, all tests take turns. */
  async complete(outcome: Outcome, position: number): Promise<void> {
    const { from, seeds, workers, bail, budget, longestDelay } = this.options
    if (outcome.test.together !== undefined) outcome.test = await this.withParallelTests(outcome.test)
    if (outcome.test.together?.length === 0) return
    const runWith = this.runnerOf(outcome.test)
    let end = from + seeds
    const inTurn = (
      seed: number,
      scale: Parameters,
      experiment?: SpeedExperiment,
    ): Promise<JudgedSeed | undefined> =>
      this.turns.take(budget === undefined ? [position, seed] : [seed, position], async () => {
        if (seed >= end || this.isOver(position)) return undefined
        const one = await runWith(seed, scale)
        return experiment && one.end === 'failed' ? this.judge(outcome, one, experiment) : one
      })
    const add = (one: JudgedSeed): void => {
      outcome.runs.splice(outcome.runs.findLastIndex(({ seed }) => seed < one.seed) + 1, 0, one)
      if (one.end === 'failed') this.firstFailed = Math.min(this.firstFailed, position)
      if (bail && !one.needsSpeed && (one.end === 'failed' || one.end === 'undecided'))
        end = Math.min(end, one.seed + 1)
      this.keepDecisive(outcome)
    }
    this.trials.set(outcome.test, inTurn(0, {}))
    const trial = await this.trials.get(outcome.test)
    if (trial === undefined) return
    if (trial.end === 'skipped' || trial.end === 'absent') return add(trial)
    if (from === 0) add(trial)
    const period = Math.max(1, trial.period ?? USUAL_PERIOD)
    const scale = { period, longest: longestDelay ?? PERIODS * period, tasks: JSON.stringify(trial.tasks) }
    const experiment = new SpeedExperiment(
      (seed, changes) => runWith(seed, { ...scale, ...changes }),
      scale.longest,
      Math.min(MAX_TRIES, runsWithin(trial.steps)),
    )
    let next = Math.max(1, from)
    const work = async (): Promise<void> => {
      for (let one; next < end && (one = await inTurn(next++, scale, experiment));) add(one)
    }
    await Promise.all(Array.from({ length: workers }, work))
    // Other threads may have run later seeds.
    outcome.runs = outcome.runs.filter(({ seed }) => seed < end)
    this.keepDecisive(outcome)
    await this.shrink(outcome, trial)
  }

  /** Runs the experiment for a failed run. Until it ends, the run is undecided and has a file. */
  private async judge(outcome: Outcome, one: TestedSeed, experiment: SpeedExperiment): Promise<JudgedSeed> {
    const open: JudgedSeed = { ...one, end: 'undecided' }
    outcome.open.push(open)
    this.keepDecisive(outcome)
    const needsSpeed = await experiment.explain(one)
    outcome.open.splice(outcome.open.indexOf(open), 1)
    return needsSpeed === undefined ? one : { ...open, needsSpeed }
  }

  /** Returns the function that runs a seed of a test. Seed 0 must come first. */
  private runnerOf({
    folder,
    run,
    together,
  }: GoTest): (seed: number, changes: Parameters) => Promise<TestedSeed> {
    const { logs, parameters: given } = this.options
    const steps = Number(given.steps ?? TEST_DEFAULTS.steps) * (together?.length ?? 1)
    let { args } = given
    const runWith = (seed: number, changes: Parameters): Promise<TestedSeed> =>
      this.run({ folder, seed, logs, parameters: { ...given, run, steps, args, ...changes } })
    return async (seed, changes) => {
      const one = await runWith(seed, changes)
      if (one.parallel.length < 2) return one
      // Any flag changes the runs, so only tests that need this one get it. A later flag of the user overrides it.
      args = JSON.stringify([`-test.parallel=${PARALLEL}`, ...(JSON.parse(String(args)) as string[])])
      return runWith(seed, changes)
    }
  }

  /** Selects the tests of a package that call `t.Parallel` and pass seed 0 alone, if there are several. */
  private async withParallelTests(group: GoTest): Promise<GoTest> {
    const tests: GoTest[] = []
    for (const [test, trial] of this.trials) {
      const one = test.folder === group.folder ? await trial : undefined
      if (one?.parallel.includes(test.name) && one.end === 'passed') tests.push(test)
    }
    if (tests.length < 2) return group
    return { ...group, run: tests.map(({ run }) => run).join('|'), together: tests.map(({ name }) => name) }
  }

  private isOver(position: number): boolean {
    const { budget = Infinity, failfast } = this.options
    const elapsed = performance.now() - (this.begun ??= performance.now())
    const isAfterFailure = budget === Infinity ? position > this.firstFailed : this.firstFailed < Infinity
    return elapsed >= budget || (failfast && isAfterFailure)
  }

  /** Writes the failure of the run that is decisive so far, so that Ctrl-C cannot lose it. Removes the file that it replaces. */
  private keepDecisive(outcome: Outcome): void {
    const { recorded } = decisive(outcome) ?? {}
    const { kept: before, test } = outcome
    if (recorded?.failure.seed !== before?.failure.seed) {
      outcome.kept = recorded && this.write(recorded, test)
      if (before?.file !== undefined && this.created.delete(before.file)) rmSync(before.file, { force: true })
    }
    this.onProgress(outcome)
  }

  private write(recorded: FailureRecord, { name, folder }: GoTest): SavedFailure {
    const failure = { ...recorded.failure, scenario: name }
    const reference = { goPackage: folder }
    const path = failurePath(failure, reference, this.options.out)
    if (!existsSync(path)) this.created.add(path)
    return { ...recorded, failure, file: saveFailureAs(path, failure, reference) }
  }

  private async shrink(outcome: Outcome, trial: TestedSeed): Promise<void> {
    const { shrink, shrinkFor } = this.options
    const { needsSpeed, steps = 0 } = decisive(outcome) ?? {}
    const { kept } = outcome
    if (!shrink || needsSpeed || kept === undefined || kept.failure.plan.faults.length === 0) return
    const { failure } = kept
    const reference = { goPackage: outcome.test.folder }
    // Most runs of shrinking pass, and so take longer than a failure that comes early.
    const runs = runsWithin(Math.max(steps, trial.steps))
    const task = { reference, failure, limits: shrinkFor === undefined ? { runs } : { time: shrinkFor } }
    const shrunk = await this.turns.take([-1, 0], () =>
      this.threads.ask('shrink', task, { onNews: (news) => this.onProgress(outcome, news.runs) }),
    )
    if (shrunk !== null) outcome.kept = { ...kept, shrunk: saveShrunkFailure(shrunk, kept, reference) }
  }

  dismiss(): Promise<void> {
    return this.threads.destroy()
  }
}
