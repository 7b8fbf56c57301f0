/**
 * The interface through which hosted programs take part in runs and campaigns. `src/hosting/plug-in.ts` implements it. The process of each
 * program carries that object, so the core finds it in the scenario and imports nothing.
 */
import type { Check, Recovery } from '../../checks/check/index.js'
import type { HistoryRecorder } from '../../checks/history/index.js'
import type { SimNode, World, WorldListener } from '../../engine/kernel/index.js'
import { findHostingPlugIn } from '../../engine/kernel/process.js'
import type { Trace } from '../../engine/trace/index.js'
import type { Mutant, Scenario, ScenarioOptions } from '../scenario/index.js'
import type { RunComponents } from './recovery-phase.js'
import type { RunOutcome } from './run-outcome.js'
import type { Plan } from './plan.js'
import type { RunResult, SmokeResult } from './run-result.js'
import type { SimulationOptions } from './simulation-options.js'
import type { Strategy } from './strategies/strategy.js'
import type { ScenarioInstance } from './scenario-instance.js'

/** The properties of a scenario's processes to which the search adapts. */
interface HostingTraits {
  /** Whether a run may take seconds. The search then makes few runs, and records details at once instead of rerunning. */
  readonly isCostly: boolean
  /** Whether each node has its own modules and options. Nodes then share no variables, expose no state, and are not interchangeable. */
  readonly isIsolated: boolean
  /** Whether incidents may last longer than the scenario. */
  readonly hasLongIncidents: boolean
  /** The largest number of restarts that are drawn during one run. */
  readonly mostRestarts: number
}

export interface HostingPlugIn extends HostingTraits {
  /** Starts observing the programs of a run, before the simulation starts. */
  watch(site: ProgramWatchContext): ProgramWatch
  /** Adds to a trace the data that reports need to decode the programs' messages. */
  inspect(trace: Trace, parts: ScenarioOptions): void
  /** Returns the outcome for users. It may repeat the run to find the lines that explain a violation. */
  explain(
    outcome: RunOutcome,
    parts: ScenarioOptions,
    options: SimulationOptions,
    again: (changes: SimulationOptions) => Promise<RunOutcome>,
  ): Promise<RunOutcome>

  /** Returns the default strategy. */
  portfolio(parts: ScenarioOptions): Strategy
  /** The strategy with the name `incidents`. */
  readonly incidents: Strategy
  readonly smokeTest: SmokeTesting
  /** Returns the plans of the standard outages. */
  outages(subject: ScenarioInstance): Promise<readonly { outage: string; node: string; plan: Plan }[]>
  /**
   * Returns the database groups that a campaign must reach, and a message that suggests additional incident kinds.
   *
   * @param strategies - the names of the strategies that have planned its runs
   */
  conclude(parts: ScenarioOptions, strategies: readonly string[]): { databases: string[][]; offer?: string }

  /** Has the type `CampaignHooks` of `src/tools/campaign/hooks.ts`, which this layer cannot name. */
  readonly forTools: object
}

/** The functions of `src/runs/search/smoke-test.ts`, for a scenario with programs. */
export interface SmokeTesting {
  run(subject: ScenarioInstance): Promise<SmokeResult | undefined>
  looksEmpty(scenario: Scenario, result: RunResult): 'wholly' | 'partly' | undefined
  worksAsScripted(code: { scenario: Scenario; mutant?: Mutant }, result: RunResult): Promise<boolean>
}

export interface ProgramWatchContext {
  readonly world: World
  readonly parts: ScenarioOptions
  readonly plan: Plan
  readonly history: HistoryRecorder
  readonly options: SimulationOptions
}

/** Watches the programs of one run. */
export interface ProgramWatch extends Pick<WorldListener, 'sent' | 'noted'> {
  /** Set if this observer decides the run's verdict. Only these checks then apply, and `settle` replaces the recovery phase. */
  readonly judge?: { readonly checks: readonly Check[]; settle(site: RunComponents): Promise<void> }
  /** Called in a run with a trace, after each event of a node. */
  looked(node: SimNode, trace: Trace, events: number): void
  /** Called before the end-of-run checks, because those may end the programs' transactions. */
  beforeChecks(): void
  /** Returns the observations of the run, and may add violations to the monitors. */
  end(site: RunComponents, recovery: Recovery | undefined): Pick<RunOutcome, 'traffic' | 'observed'>
}

export const DEFAULT_HOSTING_TRAITS: HostingTraits = {
  isCostly: false,
  isIsolated: false,
  hasLongIncidents: false,
  mostRestarts: Infinity,
}

/** Returns a scenario's plug-in for hosted programs. Processes that use `Env` need no plug-in, so their scenario gets only the default traits. */
export const getHosting = ({ servers, clients }: ScenarioOptions): HostingTraits & Partial<HostingPlugIn> =>
  (findHostingPlugIn([servers.process, clients?.process]) as HostingPlugIn | undefined) ??
  DEFAULT_HOSTING_TRAITS
