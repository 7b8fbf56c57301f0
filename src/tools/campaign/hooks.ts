/** The hooks through which campaigns use the features of hosted programs. `Hosting` provides them. */
import type { Mutant, Parameters, RunResult, Scenario } from 'seedbed'
import type { CampaignResult, Failure, Shard, Signal } from 'seedbed/search'
import { getHosting } from '../../runs/run/hosting.js'
import type {
  AcceptedFailures,
  ViolationsWithCauses,
  FailedOutage,
  FailedSeed,
  CauseFinding,
  CauseFindings,
  SavedOutage,
  RunCause,
} from './findings.js'
import type { CodeUnderTest } from './code-under-test.js'
import type { FailureFiles } from './saved-failure.js'

export interface CampaignHooks {
  /** Returns whether the standard outages count for the verdict. */
  countsOutages(job: Pick<OutageJob, 'code' | 'accepted'>): boolean
  /** Runs the standard outages, and stores those that fail. */
  keepOutages(job: OutageJob): Promise<{ outages: SavedOutage[]; endsCampaign: boolean }>
  /** Returns the causes of a failed run with a trace. */
  causesIn(result: RunResult, scenario: Scenario, mutant?: Mutant): Promise<RunCause[]>
  /** Returns whether shrinking has replaced a failure's original cause with causes from `others`. */
  showsOthers(
    failure: Pick<Failure, 'seed' | 'parameters' | 'plan'>,
    others: readonly string[],
    code: CodeUnderTest,
  ): Promise<boolean>
  /** Returns whether a run has failed, and all its causes are accepted. */
  isAccepted(run: ViolationsWithCauses, accepted: readonly string[]): boolean
  /** Returns the distinct causes, the worst first. */
  findingsOf(
    seeds: readonly FailedSeed[],
    outages: readonly FailedOutage[],
    accepted: readonly string[],
  ): CauseFinding[]
  /** Returns the causes of a campaign, and its result without the failures that are accepted. */
  judged(
    whole: CampaignResult,
    outages: readonly FailedOutage[],
    accepted: AcceptedFailures,
  ): { result: CampaignResult; findings: CauseFindings }
  /** Profiles a run, and reports a package that takes most of its time. */
  sampled<T>(run: () => Promise<T>): Promise<ProfiledResult<T>>
  /** Performs a run, and profiles it only if an earlier run was slow. */
  sampledIfSlow<T>(run: () => Promise<T>): Promise<ProfiledResult<T>>
  /** Lists the imports that project files have made in this thread's hosted programs. */
  imports(): Promise<ProgramImport[]>
  /** Returns the original Node function behind a simulated replacement. A worker's bundle has its own kernel copy, which cannot unwrap these. */
  readonly unwrapped: (value: unknown) => unknown
}

export interface ProgramImport {
  readonly from: string
  readonly id: string
  /** The file that was loaded, and then those that `import` and `require` would load. */
  readonly files: readonly string[]
}

/** The `CampaignJob` fields that are needed to run the standard outages. */
export interface OutageJob {
  readonly code: CodeUnderTest
  readonly accepted?: AcceptedFailures
  readonly stopsAt?: 'failure' | 'any'
  readonly shard?: Shard
  readonly signal: Signal
  readonly files?: FailureFiles
  readonly listener: { readonly onOutage?: (of: Pick<SavedOutage, 'outage' | 'node'>) => void }
}

export interface CostlyPackage {
  readonly name: string
  /** The package's share of the run time, from 0.5 to 1, including the Node functions that it called. */
  readonly share: number
}

export type ProfiledResult<T> = readonly [result: T, costly?: CostlyPackage | undefined]

/** Returns a scenario's campaign hooks, or undefined if the scenario hosts no programs. */
export const getCampaignHooks = (code: {
  scenario: Scenario
  parameters: Parameters
}): CampaignHooks | undefined =>
  getHosting(code.scenario.options(code.parameters)).forTools as CampaignHooks | undefined
