import { integer, noShrink } from 'fast-check'
import { parseOption } from '../../engine/input/parse-options.js'
import { InputError } from '../../engine/input/index.js'
import {
  applyOptionRules,
  VARIANT_OPTION_RULES,
  hasMethod,
  optionalRule,
} from '../../runs/run/option-rules.js'
import { checkScenario } from '../../runs/scenario/scenario.js'
import { drawPlan } from '../../runs/run/index.js'
import { clientIds, configure, type Parameters, type Scenario } from '../../runs/scenario/index.js'
import { pct, pos, swarm } from '../../runs/search/index.js'
import { recordServerState } from '../../runs/search/reflection/server-state.js'
import { OuterStateSnapshot } from '../../runs/search/reflection/outer-state.js'
import type { AnyVersionArbitrary, SharedArbitrary } from './either-version.js'
import type { Trial } from './holds.js'
import { MAX_SEED, type TrialPlanSource, TrialArbitrary } from './trial-arbitrary.js'

interface TrialOptions {
  /** An arbitrary for the array of client inputs. Only this arbitrary shrinks the inputs. Default: the scenario's workload. */
  readonly workload?: AnyVersionArbitrary<readonly unknown[]>
}

/**
 * Returns an arbitrary for property-based testing of a scenario. It generates plans with the strategies of `seedbed run`: faults within the fault model,
 * client operations and message orders. A plan shrinks to fewer and simpler faults and operations, at round times. Read `trial.plan` after the run:
 * a plan that is read earlier has only the faults that can be generated without running the scenario.
 *
 * @param options - `workload` is an arbitrary for the array of client inputs
 * @throws InputError when a parameter or an option is invalid
 *
 * @example
 * ```ts
 * import * as fc from 'fast-check'
 * import { holds, planFor } from 'seedbed/fast-check'
 * import { shop } from 'seedbed/scenarios'
 * await fc.assert(fc.asyncProperty(planFor(shop), holds), { numRuns: 3 })
 * ```
 * @public
 */
export function planFor(
  scenario: Scenario,
  parameters: Parameters = {},
  options: TrialOptions = {},
): SharedArbitrary<Trial> {
  return createTrialArbitrary(scenario, parameters, options, { draw: drawPlan, searches: true })
}

/**
 * Does the same as `planFor`, but without faults.
 *
 * @throws InputError when a parameter or an option is invalid
 *
 * @example
 * ```ts
 * import * as fc from 'fast-check'
 * import { workloadFor } from 'seedbed/fast-check'
 * import { raftKv } from 'seedbed/scenarios'
 * fc.sample(workloadFor(raftKv), { numRuns: 1, seed: 1 })[0].plan.faults // => []
 * ```
 * @public
 */
export function workloadFor(
  scenario: Scenario,
  parameters: Parameters = {},
  options: TrialOptions = {},
): SharedArbitrary<Trial> {
  return createTrialArbitrary(scenario, parameters, options, {
    draw: (parts, seed) => ({ ...drawPlan(parts, seed), faults: [] }),
    searches: false,
  })
}

/**
 * Works like `planFor`, but a plan that is read before its run may also have a message schedule: either changing priorities (PCT), or a
 * priority for each message (POS).
 *
 * @throws InputError when a parameter or an option is invalid
 *
 * @example
 * ```ts
 * import * as fc from 'fast-check'
 * import { runOf } from 'seedbed/fast-check'
 * import { shop } from 'seedbed/scenarios'
 * const ends = fc.asyncProperty(runOf(shop), async (trial) => (await trial.run()).virtualMs >= 1000)
 * await fc.assert(ends, { numRuns: 2 })
 * ```
 * @public
 */
export function runOf(
  scenario: Scenario,
  parameters: Parameters = {},
  options: TrialOptions = {},
): SharedArbitrary<Trial> {
  const draw: TrialPlanSource['draw'] = (parts, seed) => {
    const strategy = [swarm, pct, pos][seed % 3]
    return strategy.plan(seed, { parts, draw: (of, evenly) => drawPlan(parts, of, evenly), lessons: [] })
  }
  return createTrialArbitrary(scenario, parameters, options, { draw, searches: true })
}

/**
 * Returns an arbitrary for seeds. They do not shrink, because a smaller seed does not mean a simpler run.
 *
 * @example
 * ```ts
 * import * as fc from 'fast-check'
 * import { seeds } from 'seedbed/fast-check'
 * fc.sample(seeds(), 3).every((seed) => seed >= 0) // => true
 * ```
 * @public
 */
export function seeds(): SharedArbitrary<number> {
  return noShrink(integer({ min: 0, max: MAX_SEED }))
}

const OPTION_RULES = {
  workload: optionalRule('a fast-check arbitrary, such as fc.array(…)', (found) =>
    hasMethod(found, 'generate'),
  ),
}

function createTrialArbitrary(
  scenario: Scenario,
  given: Parameters,
  options: TrialOptions,
  source: TrialPlanSource,
): SharedArbitrary<Trial> {
  checkScenario(scenario)
  parseOption(VARIANT_OPTION_RULES.parameters, given, 'parameters')
  const parameters = configure(scenario, given)
  const parts = scenario.options(parameters)
  const { workload } = applyOptionRules('options', options, OPTION_RULES)
  if (workload !== undefined && clientIds(parts).length === 0)
    throw new InputError(
      'workload',
      `"${scenario.name}" has no clients to send the inputs. Add clients to the scenario, or remove this option`,
    )
  // Snapshot the scenario's module and closure variables before the first run can mutate them.
  OuterStateSnapshot.take(scenario, parameters)
  recordServerState(scenario, parameters)
  return new TrialArbitrary(scenario, parameters, parts, source, workload)
}
