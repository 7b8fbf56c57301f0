/** The hooks through which campaigns use the features of hosted programs. `Hosting` provides them. */
import type { Mutant, Parameters, RunResult, Scenario } from 'seedbed'
import type { CampaignResult, Failure, Shard, Signal } from 'seedbed/search'
import { hostingOf } from '../../runs/run/hosting.js'
import type {
  Accepted,
  Explained,
  FailedOutage,
  FailedSeed,
  Finding,
  Findings,
  KeptOutage,
  RunCause,
} from './findings.js'
import type { Code } from './code.js'
import type { FailureFiles } from './kept.js'

export interface CampaignHooks {
  /** Returns whether the standard outages count for the verdict. */
  countsOutages(job: Pick<OutageJob, 'code' | 'accepted'>): boolean
  /** Runs the standard outages, and stores those that fail. */
  keepOutages(job: OutageJob): Promise<{ outages: KeptOutage[]; endsCampaign: boolean }>
  /** Returns the causes of a failed run with a trace. */
  causesIn(result: RunResult, scenario: Scenario, mutant?: Mutant): Promise<RunCause[]>
  /** Returns whether shrinking has replaced a failure's original cause with causes from `others`. */
  showsOthers(
    failure: Pick<Failure, 'seed' | 'parameters' | 'plan'>,
    others: readonly string[],
    code: Code,
  ): Promise<boolean>
  /** Returns whether a run has failed, and all its causes are accepted. */
  isAccepted(run: Explained, accepted: readonly string[]): boolean
  /** Returns the distinct causes, the worst first. */
  findingsOf(
    seeds: readonly FailedSeed[],
    outages: readonly FailedOutage[],
    accepted: readonly string[],
  ): Finding[]
  /** Returns the causes of a campaign, and its result without the failures that are accepted. */
  judged(
    whole: CampaignResult,
    outages: readonly FailedOutage[],
    accepted: Accepted,
  ): { result: CampaignResult; findings: Findings }
  /** Profiles a run, and reports a package that takes most of its time. */
  sampled<T>(run: () => Promise<T>): Promise<Measured<T>>
  /** Performs a run, and profiles it only if an earlier run was slow. */
  sampledIfSlow<T>(run: () => Promise<T>): Promise<Measured<T>>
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
  readonly code: Code
  readonly accepted?: Accepted
  readonly stopsAt?: 'failure' | 'any'
  readonly shard?: Shard
  readonly signal: Signal
  readonly files?: FailureFiles
  readonly listener: { readonly onOutage?: (of: Pick<KeptOutage, 'outage' | 'node'>) => void }
}

export interface CostlyPackage {
  readonly name: string
  /** The package's share of the run time, from 0.5 to 1, including the Node functions that it called. */
  readonly share: number
}

export type Measured<T> = readonly [result: T, costly?: CostlyPackage | undefined]

/** Returns a scenario's campaign hooks, or undefined if the scenario hosts no programs. */
export const hooksOf = (code: { scenario: Scenario; parameters: Parameters }): CampaignHooks | undefined =>
  hostingOf(code.scenario.options(code.parameters)).forTools as CampaignHooks | undefined
