import { parseOption } from '../../engine/input/parse-options.js'
import { formatValue } from '../../engine/input/index.js'
import type { Parameters, Scenario } from '../../runs/scenario/index.js'
import { afresh, describePlan, runAlone, summarize } from '../../runs/search/index.js'
import { pre, toStringMethod } from 'fast-check'
import type { Plan, RunResult } from '../../runs/run/index.js'
import { hasMethod, requiredRule } from '../../runs/run/option-rules.js'
import { run, type RunOptions } from '../../runs/run/run.js'
import { runReviewed } from './reviewed-runs.js'
import { reviewTrial, toPropertyError } from './property.js'
import type { TrialVerdict } from './review-trial.js'
import { sanitizeText } from '../report/text/safe-text.js'

/**
 * Checks that all checks of a scenario pass. Use it as the property of `fc.asyncProperty`. Like a test, it is undecided if
 * the scenario has a gap, such as a check that cannot fail or a `sometimes` state that no run reaches. A gap that further trials could close
 * makes `fc.assert` and `fc.check` reject after the last trial.
 *
 * @throws (rejects) Error with the violated check and its message, also when the run is undecided
 *
 * @example
 * ```ts
 * import * as fc from 'fast-check'
 * import { holds, planFor } from 'seedbed/fast-check'
 * import { shop } from 'seedbed/scenarios'
 * await fc.assert(fc.asyncProperty(planFor(shop), holds), { numRuns: 2 })
 * ```
 * @public
 */
export async function holds(trial: Trial): Promise<void> {
  const result = await evaluateTrial(trial)
  if (result.verdict !== 'pass') throw toPropertyError(result)
}

/**
 * Returns whether all checks of a scenario pass. An undecided run does not pass.
 *
 * @example
 * ```ts
 * import * as fc from 'fast-check'
 * import { passes, workloadFor } from 'seedbed/fast-check'
 * import { shop } from 'seedbed/scenarios'
 * await passes(fc.sample(workloadFor(shop), 1)[0]) // => true
 * ```
 * @public
 */
export async function passes(trial: Trial): Promise<boolean> {
  return (await evaluateTrial(trial)).verdict === 'pass'
}

/** The scenarios whose runs are known to mutate no module or closure variables. Their failures need no rerun in isolation. */
const sideEffectFreeScenarios = new WeakSet<Scenario>()

const trialRule = requiredRule('a trial from planFor, workloadFor or runOf', (found) =>
  hasMethod(found, 'run'),
)

/** Runs a trial. A failure is rerun with the side effects of earlier runs undone, because those could be its only cause. */
async function evaluateTrial(trial: Trial): Promise<TrialVerdict> {
  parseOption(trialRule, trial, 'trial')
  const found = await trial.run()
  pre(found.discarded === undefined)
  const reviewed = await reviewTrial(trial, found)
  if (found.verdict === 'pass') return reviewed
  const { scenario, seed, parameters, plan } = trial
  if (found.verdict !== 'fail' || sideEffectFreeScenarios.has(scenario)) return found
  const { result, outliving, alone } = await runAlone(scenario, { seed, parameters, plan })
  if (outliving.length > 0 || !alone)
    return afresh(summarize(found), alone ? summarize(result) : undefined, outliving)
  sideEffectFreeScenarios.add(scenario)
  return found
}

/** A test case: the scenario, seed and plan that fast-check generates, prints and shrinks. @public */
export class Trial {
  constructor(
    readonly scenario: Scenario,
    readonly seed: number,
    readonly parameters: Parameters,
    readonly plan: Plan,
  ) {}

  /**
   * Runs the scenario with this seed and plan.
   *
   * @throws InputError when the seed or a parameter is invalid
   */
  run(options: Pick<RunOptions, 'trace' | 'guard'> = {}): Promise<RunResult> {
    const { scenario, seed, parameters, plan } = this
    return runReviewed(scenario, (recorded) => run(recorded, { ...options, seed, parameters, plan }))
  }

  /** Returns the text that fast-check prints for a counterexample. */
  [toStringMethod](): string {
    const lines = describePlan(this.plan, { byTime: true })
    const shownLines = lines.length === 0 ? ['no faults and no operations'] : lines
    return sanitizeText([formatTrialHeading(this), ...shownLines].join('\n  '))
  }
}

/** Returns the scenario, seed and parameters of a trial, as in `raft, seed 7, replicas=5`. */
export function formatTrialHeading({ scenario, seed, parameters }: Trial): string {
  const values = Object.entries(parameters).map(([name, value]) => `${name}=${formatValue(value)}`)
  return [scenario.name, `seed ${seed}`, ...values].join(', ')
}
