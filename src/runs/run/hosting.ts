/**
 * The interface through which hosted programs take part in runs and campaigns. `src/hosting/plug-in.ts` implements it. The process of each
 * program carries that object, so the core finds it in the scenario and imports nothing.
 */
import type { Check, Recovery } from '../../checks/check/index.js'
import type { HistoryRecorder } from '../../checks/history/index.js'
import type { SimNode, World, WorldListener } from '../../engine/kernel/index.js'
import { plugInOf } from '../../engine/kernel/process.js'
import type { Trace } from '../../engine/trace/index.js'
import type { Mutant, Scenario, ScenarioOptions } from '../scenario/index.js'
import type { RunSite } from './fair-phase.js'
import type { Outcome } from './outcome.js'
import type { Plan } from './plan.js'
import type { RunResult, SmokeResult } from './run-result.js'
import type { SimulationOptions } from './simulation-options.js'
import type { Strategy } from './strategies/strategy.js'
import type { Subject } from './subject.js'

/** The facts by which the search adapts to the processes of a scenario. */
interface Traits {
  /** Whether a run may take seconds. The search then makes few runs, and keeps what a second run would show. */
  readonly isCostly: boolean
  /** Whether each node has its own modules and options. Nodes then share no variables, show no state, and cannot take each other's place. */
  readonly isIsolated: boolean
  /** Whether incidents may last longer than the scenario. */
  readonly hasLongIncidents: boolean
  /** The largest number of restarts that are drawn during one run. */
  readonly mostRestarts: number
}

export interface Hosting extends Traits {
  /** Begins to watch a run whose world has not started. */
  watch(site: WatchSite): ProgramWatch
  /** Adds to a trace what reports need to read the messages of programs. */
  inspect(trace: Trace, parts: ScenarioOptions): void
  /** Returns the outcome for users. It may repeat the run to find the lines that explain a violation. */
  explain(
    outcome: Outcome,
    parts: ScenarioOptions,
    options: SimulationOptions,
    again: (changes: SimulationOptions) => Promise<Outcome>,
  ): Promise<Outcome>

  /** Returns the default strategy. */
  portfolio(parts: ScenarioOptions): Strategy
  /** The strategy with the name `incidents`. */
  readonly incidents: Strategy
  readonly smokeTest: SmokeTesting
  /** Returns the plans of the standard outages. */
  outages(subject: Subject): Promise<readonly { outage: string; node: string; plan: Plan }[]>
  /**
   * Returns the groups of databases that a campaign must reach, and the sentence that offers further incidents.
   *
   * @param strategies - the names of the strategies that have planned its runs
   */
  conclude(parts: ScenarioOptions, strategies: readonly string[]): { databases: string[][]; offer?: string }

  /** Has the type `CampaignHooks` of `src/tools/campaign/hooks.ts`, which this layer cannot name. */
  readonly forTools: object
}

/** The functions of `src/runs/search/smoke-test.ts`, for a scenario with programs. */
export interface SmokeTesting {
  run(subject: Subject): Promise<SmokeResult | undefined>
  looksEmpty(scenario: Scenario, result: RunResult): 'wholly' | 'partly' | undefined
  worksAsScripted(code: { scenario: Scenario; mutant?: Mutant }, result: RunResult): Promise<boolean>
}

export interface WatchSite {
  readonly world: World
  readonly parts: ScenarioOptions
  readonly plan: Plan
  readonly history: HistoryRecorder
  readonly options: SimulationOptions
}

/** Watches the programs of one run. */
export interface ProgramWatch extends Pick<WorldListener, 'sent' | 'noted'> {
  /** Set if the watch itself judges this run. Only these checks apply then, and `settle` replaces the fair phase. */
  readonly judge?: { readonly checks: readonly Check[]; settle(site: RunSite): Promise<void> }
  /** Called in a run with a trace, after each event of a node. */
  looked(node: SimNode, trace: Trace, events: number): void
  /** Called before the checks judge the end, because they may end the transactions of programs. */
  beforeChecks(): void
  /** Returns its observations. It may add violations to the monitors. */
  end(site: RunSite, recovery: Recovery | undefined): Pick<Outcome, 'traffic' | 'observed'>
}

export const WITHOUT_PROGRAMS: Traits = {
  isCostly: false,
  isIsolated: false,
  hasLongIncidents: false,
  mostRestarts: Infinity,
}

/** Returns the hosting of a scenario. Processes that use `Env` need none, so their scenario has only the traits. */
export const hostingOf = ({ servers, clients }: ScenarioOptions): Traits & Partial<Hosting> =>
  (plugInOf([servers.process, clients?.process]) as Hosting | undefined) ?? WITHOUT_PROGRAMS
