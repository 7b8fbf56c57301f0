import type { Violation } from '../../../checks/check/index.js'
import type { FaultKind } from '../../../engine/faults/index.js'
import { createCachedValidator } from '../../../engine/faults/validate.js'
import { InputError } from '../../../engine/input/index.js'
import type { Plan, RunResult } from '../../run/index.js'
import { simulate } from '../../run/simulate.js'
import type { SimulationOptions } from '../../run/simulation-options.js'
import type { Mutant, Parameters, Scenario } from '../../scenario/index.js'
import type { RandomTapePlayer } from './walk/tape.js'
import { instantiateScenario } from '../../run/scenario-instance.js'

/** A run that may fail like the one that is being shrunk: all data that determines it, except the code. */
export interface ShrinkCandidate {
  readonly seed: number
  readonly parameters: Parameters
  readonly plan: Plan
}

/** A shrink candidate to run. If `player` is set, recorded random numbers replace those of the seed. */
export interface CandidateRun {
  readonly candidate: ShrinkCandidate
  readonly player?: RandomTapePlayer | undefined
}

/**
 * How much a run does besides its verdict. A `lean` run freezes and hashes no message, and its errors have no stack traces. The others are full
 * runs: `events` keeps what a failure file needs, and `trace` also what a report needs.
 */
export type RunDetailLevel = 'lean' | 'full' | 'events' | 'trace'

const OPTIONS_BY_DETAIL: Readonly<Record<RunDetailLevel, SimulationOptions>> = {
  lean: { seals: false, stacks: false },
  full: {},
  events: { events: true },
  trace: { trace: true },
}

/** The result fields that decide whether a run reproduces the failure. */
export type CandidateFindings = Pick<RunResult, 'violations' | 'undecided' | 'outsideModel'>

/** Caches single-check variants of scenarios, because the determinism guard keeps state per scenario object. */
const singleCheckScenarios = new WeakMap<Scenario, Map<string, Scenario>>()

/**
 * Returns a copy of the scenario with only the named check. Its runs skip the final fault-free recovery phase, unless that check needs
 * it.
 */
function withSingleCheck(scenario: Scenario, check: string): Scenario {
  const known = singleCheckScenarios.get(scenario) ?? new Map<string, Scenario>()
  const options: Scenario['options'] = (parameters) => {
    const parts = scenario.options(parameters)
    return { ...parts, checks: parts.checks.filter(({ name }) => name === check), sometimes: [] }
  }
  if (!known.has(check)) singleCheckScenarios.set(scenario, known.set(check, { ...scenario, options }))
  return known.get(check)!
}

/** Runs the smaller plans that shrinking proposes for one scenario. */
export class CandidateRunner {
  /** The cached results, by candidate key. */
  readonly known = new Map<string, Violation | null>()
  /** The fault kinds in the original failing plan that the protocol does not claim to tolerate. Smaller plans must not add others. */
  private outside: readonly FaultKind[] | null = null
  private readonly scenario: Scenario
  private readonly readFaults = createCachedValidator()

  /** @param only - the name of the only check to use. Default: all checks */
  constructor(
    scenario: Scenario,
    private readonly mutant: Mutant | undefined,
    readonly only?: string,
  ) {
    this.scenario = only === undefined ? scenario : withSingleCheck(scenario, only)
  }

  run(
    { candidate, player }: CandidateRun,
    detail: RunDetailLevel,
    observe?: SimulationOptions['observe'],
  ): Promise<RunResult> {
    const { scenario, mutant, readFaults } = this
    const { seed, parameters, plan } = candidate
    const options = { outsideModel: true, quiet: true, steering: player?.steering, readFaults, observe }
    return simulate(
      instantiateScenario(scenario, { parameters, mutant }),
      plan,
      seed,
      Object.assign(options, OPTIONS_BY_DETAIL[detail]),
    )
  }

  /** Does the same as `run`, but returns undefined if a simplified plan no longer fits the scenario. */
  async runIfValid(attempt: CandidateRun, detail: RunDetailLevel): Promise<RunResult | undefined> {
    try {
      return await this.run(attempt, detail)
    } catch (error) {
      if (error instanceof InputError) return undefined
      throw error
    }
  }

  /** Returns false if a run has a fault kind that the protocol does not claim to tolerate, unless the original failing run had it too. */
  allows({ outsideModel }: CandidateFindings): boolean {
    const outside = (this.outside ??= outsideModel)
    return outsideModel.every((kind) => outside.includes(kind))
  }
}
