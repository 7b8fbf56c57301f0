import type { CampaignResult, Failure, RunSummary, Shard, ShrinkProgress, Signal } from 'seedbed/search'
import type { Executor } from './executor.js'
import type { FailureFiles, Kept } from './kept.js'
import type { Source } from './source.js'
import type { Accepted } from './findings.js'
import type { Code } from './code.js'
import { DEFAULT_SEEDS, type Settings } from './declared-options.js'

/** Callbacks for the progress of a campaign. */
export interface Listener {
  /** The smoke test begins with this seed, or has ended. */
  readonly onSmokeTest?: (seed: number | null) => void
  readonly onOutage?: (of: { readonly outage: string; readonly node: string }) => void
  readonly onRun?: (summary: RunSummary, sofar: CampaignResult) => void
  /** A run has failed. It is recorded later. */
  readonly onFound?: (found: Pick<Failure, 'scenario' | 'seed' | 'violation'>) => void
  /** A failure has been recorded or has become smaller. Without a failure, the time limit for shrinking has begun. */
  readonly onKept?: (kept?: Kept) => void
  readonly onShrinking?: (partial: ShrinkProgress) => void
  /** All seeds have run. The failures are confirmed afterwards. */
  readonly afterRuns?: () => Promise<void>
}

/** The code to test, the means to run it, and the treatment of its failures. */
export interface Examination extends Settings {
  readonly code: Code
  readonly source: Source
  readonly executor: Executor
  /** Default: no files are written. */
  readonly files?: FailureFiles
  /** The accepted failures. A campaign of programs always has them, and groups its failures by their causes. */
  readonly accepted?: Accepted | undefined
  /** The first run after which no seed counts: one that fails by a new cause, or one that does not pass. Default: all seeds run. */
  readonly stopsAt?: 'failure' | 'any' | undefined
  /** The most runs for shrinking a failure. 0 turns it off. Default: a limit of work. */
  readonly shrink?: number | undefined
  /** Whether every failure with a file gets a story. Default: only the example of each kind does. */
  readonly explainsAll?: boolean
  /** Ends the runs, and ends shrinking with the smallest plan so far. */
  readonly signal: Signal
  readonly listener: Listener
  /** Whether the scenario is one of this package. */
  readonly isListed?: boolean
}

/** A campaign whose input has been checked. */
export interface CampaignJob extends Examination {
  /** The seeds of all shards together. Default: as many as the budget allows. */
  readonly seeds?: number | 'auto' | undefined
  readonly from: number
  readonly shard?: Shard | undefined
  /** The time limit for runs, ms of real time. */
  readonly budget?: number | undefined
  /** Whether to run the standard outages first. */
  readonly outages: boolean
  /** Earlier runs. They count, and are not repeated. */
  readonly known?: readonly RunSummary[] | undefined
  /** Whether this version of seedbed has made the earlier runs. Otherwise their digests may differ from today's. */
  readonly knownAreCurrent?: boolean | undefined
  /** Stores the ids of new causes as accepted ones. Returns whether it could. */
  readonly accept?: ((ids: readonly string[], frequencies: Accepted['frequencies']) => boolean) | undefined
}

/** Returns whether a campaign has the standard outages by default. A short one is a quick look, and one with later seeds continues another. */
export const hasOutages = ({ seeds, from }: Pick<CampaignJob, 'seeds' | 'from'>): boolean =>
  from === 0 && (typeof seeds !== 'number' || seeds >= DEFAULT_SEEDS)
