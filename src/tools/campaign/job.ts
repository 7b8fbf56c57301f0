import type { Plan } from 'seedbed'
import type { CampaignResult, Failure, RunSummary, Shard, ShrinkProgress, Signal } from 'seedbed/search'
import type { Executor } from './executor.js'
import type { FailureFiles, SavedFailure } from './saved-failure.js'
import type { ScenarioSource } from './source.js'
import type { AcceptedFailures } from './findings.js'
import type { CodeUnderTest } from './code-under-test.js'
import { DEFAULT_SEEDS, type CampaignSettings } from './declared-options.js'
import type { OutageProgress } from './outage-progress.js'
import type { SeedBudget } from '../../runs/search/work.js'

/** Callbacks for the progress of a campaign. */
export interface CampaignListener {
  /** Called with the seed when the smoke test starts, and with null when it ends. */
  readonly onSmokeTest?: (seed: number | null) => void
  readonly onOutage?: (of: OutageProgress) => void
  /** Called after each seed that runs beyond the requested ones. */
  readonly onFurtherSeed?: () => void
  /** Called before `onRun` with the plan of a run that prevents a pass. */
  readonly onPlan?: (seed: number, plan: Plan) => void
  readonly onRun?: (summary: RunSummary, sofar: CampaignResult) => void
  /** Called as soon as a run fails, before the failure is recorded. */
  readonly onFound?: (
    found: Pick<Failure, 'scenario' | 'seed' | 'violation'> & { readonly plan: Plan | undefined },
  ) => void
  /** Called when a failure is recorded or gets smaller. Called without an argument when the time limit for shrinking starts. */
  readonly onKept?: (kept?: SavedFailure) => void
  readonly onShrinking?: (partial: ShrinkProgress) => void
  /** Called after all seeds have run, before the failures are confirmed. */
  readonly afterRuns?: () => Promise<void>
}

/** The code under test, its executor, and the settings for storing and shrinking failures. */
export interface CampaignContext extends CampaignSettings {
  readonly code: CodeUnderTest
  readonly source: ScenarioSource
  readonly executor: Executor
  /** Writes the failure files. Default: no files are written. */
  readonly files?: FailureFiles
  /** The known failures to tolerate. Always set if nodes run real programs, because it also enables grouping failures by cause. */
  readonly accepted?: AcceptedFailures | undefined
  /** When to stop early: at the first unaccepted failure, or at any run that does not pass. Default: all seeds run. */
  readonly stopsAt?: 'failure' | 'any' | undefined
  /** The maximum number of runs for shrinking a failure. 0 disables shrinking. Default: a fixed amount of work. */
  readonly shrink?: number | undefined
  /** Whether every stored failure gets an explanation. Default: only one example per failure kind does. */
  readonly explainsAll?: boolean
  /** Aborts the campaign: no more seeds start, and shrinking stops with the smallest plan so far. */
  readonly signal: Signal
  readonly listener: CampaignListener
  /** Whether the scenario is one of seedbed's built-in scenarios. */
  readonly isListed?: boolean
}

/** A campaign with validated options. */
export interface CampaignJob extends CampaignContext {
  /** The total number of seeds across all shards. Default: as many as the time budget allows. */
  readonly seeds?: number | 'auto' | undefined
  readonly from: number
  readonly shard?: Shard | undefined
  /** The budget of `seeds: 'auto'`. Default: that of `seedbed run`. */
  readonly seedBudget?: SeedBudget | undefined
  /** Whether the user has selected one seed of a test. That seed need not exercise everything. */
  readonly isSingleSeed?: boolean | undefined
  /** Whether the user wants only a quick look. Gaps that further seeds could close are then listed, and do not count. */
  readonly addsNoSeeds?: boolean | undefined
  /** The time limit for runs, ms of real time. */
  readonly budget?: number | undefined
  /** Whether to run the predefined outage tests, such as killing each server in turn, before the seeds. */
  readonly outages: boolean
  /** The runs from a resumed journal. They count for the verdict, and are not repeated. */
  readonly known?: readonly RunSummary[] | undefined
  /** Whether this seedbed version produced the runs in `known`. Otherwise their digests may differ from current ones. */
  readonly knownAreCurrent?: boolean | undefined
  /** Adds failure ids to the accepted-causes file. Returns whether the file was written. */
  readonly accept?:
    | ((ids: readonly string[], frequencies: AcceptedFailures['frequencies']) => boolean)
    | undefined
}

/** Returns the options of the searches and probes that run in this thread. */
export const getProbeOptions = ({
  code,
  signal,
  source,
}: CampaignContext): CodeUnderTest & Pick<CampaignContext, 'signal'> & Pick<ScenarioSource, 'outer'> => ({
  ...code,
  signal,
  outer: source.outer,
})

/** Returns whether a campaign runs the standard outages by default. Short campaigns skip them, as do those that continue from a later seed. */
export const hasOutagesByDefault = ({ seeds, from }: Pick<CampaignJob, 'seeds' | 'from'>): boolean =>
  from === 0 && (typeof seeds !== 'number' || seeds >= DEFAULT_SEEDS)
