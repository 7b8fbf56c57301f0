import { type OptionRule, parseOption } from '../../engine/input/parse-options.js'
import type { RunResult } from '../run/index.js'
import type { Mutant, Scenario } from '../scenario/index.js'
import {
  functionRule,
  applyOptionRules,
  VARIANT_OPTION_RULES,
  mutantRule,
  runCountRule,
  signalRule,
  integerRule,
} from '../run/option-rules.js'
import { checkScenario } from '../scenario/scenario.js'
import { StrategyRunner } from '../run/run.js'
import { chosen, type Strategy } from '../run/strategies/index.js'
import { instantiateScenario } from '../run/scenario-instance.js'

/** The result of running seeds until a check detects a mutant (a deliberately broken protocol). @public */
export interface Hunt {
  readonly mutant: Mutant
  /** The first run in which the check that should detect the mutant (`mutant.caughtBy`) failed; undefined if it never did. */
  readonly caught?: RunResult
  /** The number of runs until the mutant was caught, or else the total. */
  readonly runs: number
  /** The number of runs that another check ended first, by the name of the check. Undecided runs are counted as `undecided`. */
  readonly others: Readonly<Record<string, number>>
}

/** @public */
export interface HuntOptions {
  /** The largest number of seeds. */
  readonly runs: number
  /** The first seed. Default: 0. */
  readonly from?: number
  /** The strategy that generates faults and message order. Default: `portfolio`, which alternates between strategies. */
  readonly strategy?: Strategy | string
  readonly onRun?: (runs: number) => void
  readonly signal?: { readonly aborted: boolean }
}

const HUNT_OPTION_RULES: Record<keyof HuntOptions, OptionRule> = {
  runs: runCountRule(1),
  from: integerRule(0),
  strategy: VARIANT_OPTION_RULES.strategy,
  onRun: functionRule,
  signal: signalRule,
}

/**
 * Runs a mutant (a deliberately broken protocol) with consecutive seeds, until the check named in its `caughtBy` fails.
 *
 * @throws InputError for an unknown or invalid option
 * @public
 */
export async function hunt(scenario: Scenario, mutant: Mutant, options: HuntOptions): Promise<Hunt> {
  checkScenario(scenario)
  parseOption(mutantRule, mutant, 'mutant')
  const {
    runs: most,
    from = 0,
    strategy,
    onRun,
    signal,
  } = applyOptionRules('hunt', options, HUNT_OPTION_RULES)
  const others: Record<string, number> = {}
  const runner = new StrategyRunner(() => instantiateScenario(scenario, { mutant }), chosen(strategy), true)
  let runs = 0
  while (runs < most && !signal?.aborted) {
    const result = await runner.run(from + runs, { quiet: true })
    runs++
    onRun?.(runs)
    if (result.violations.some(({ check }) => check === mutant.caughtBy))
      return { mutant, caught: result, runs, others }
    for (const { check } of result.violations) others[check] = (others[check] ?? 0) + 1
    if (result.verdict === 'undecided') others['undecided'] = (others['undecided'] ?? 0) + 1
  }
  return { mutant, runs, others }
}
