/** The part of `Hosting` that the campaigns of the command and of tests use. */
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
  /** Returns whether a shrunk failure has lost its cause, and shows only these other ones. */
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
  /** Does a run, and finds out whether one package takes most of it. */
  sampled<T>(run: () => Promise<T>): Promise<Measured<T>>
  /** Does the same for one of many runs, but only after a slow one. */
  sampledIfSlow<T>(run: () => Promise<T>): Promise<Measured<T>>
  /** Lists what the project's own files have imported in the programs of this thread. */
  imports(): Promise<ProgramImport[]>
  /** Returns the function of Node behind a stand-in. The bundle of a worker thread has its own kernel, which does not know them. */
  readonly unwrapped: (value: unknown) => unknown
}

export interface ProgramImport {
  readonly from: string
  readonly id: string
  /** The file that was loaded, and then those that `import` and `require` would load. */
  readonly files: readonly string[]
}

/** The fields of a `CampaignJob` that its outages use. */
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
  /** Its part of the run, from 0.5 to 1. It includes Node's functions that the package has called. */
  readonly share: number
}

export type Measured<T> = readonly [result: T, costly?: CostlyPackage | undefined]

/** Returns the hooks of a scenario with programs. */
export const hooksOf = (code: { scenario: Scenario; parameters: Parameters }): CampaignHooks | undefined =>
  hostingOf(code.scenario.options(code.parameters)).forTools as CampaignHooks | undefined
