import { InputError, invalidValue, isObject } from '../../../engine/input/index.js'
import type { Parameters, Scenario } from '../../scenario/index.js'
import { checkScenario } from '../../scenario/scenario.js'
import type { ParameterOverrides } from '../../scenario/types.js'
import { story } from '../../scenario/story.js'
import { readBarePlan } from '../../../stored/plan.js'
import { anyValueRule, applyOptionRules, checkSeed, optionalRule } from '../option-rules.js'
import type { Plan } from '../plan.js'
import { rejectUnknownPlanFields } from '../plan-schema.js'
import type { RunResult } from '../run-result.js'
import { run, RUN_OPTION_RULES, type RunOptions, seedPlanner } from '../run.js'
import { instantiateScenario } from '../scenario-instance.js'
import { ExternalState } from './external-state.js'
import { RecordingSim } from './live-sim.js'
import { type Move, parseMoves } from './moves.js'
import type { LiveSim } from './types.js'

/** Options of `createSim`. @public */
export interface SimOptions<G = Parameters> extends Pick<
  RunOptions<G>,
  'parameters' | 'mutant' | 'outsideModel' | 'guard' | 'quiet'
> {
  /** A non-negative integer that decides all timings. Default: that of `failure`, or 0. */
  readonly seed?: number
  /** The faults and requests that run beside your calls: those of a plan, or with `true` those of the seed. Default: none. */
  readonly plan?: Plan | boolean
  /** A stored failure, or the result of a run. It supplies the seed, the plan and the parameters. */
  readonly failure?: Pick<RunResult, 'seed' | 'plan' | 'parameters' | 'mutant'>
  /** The `moves` of an earlier simulation with the same options. They are repeated first. Default: none. */
  readonly moves?: readonly Move[]
}

const { parameters, mutant, outsideModel, guard, quiet } = RUN_OPTION_RULES
const SIM_OPTION_RULES = {
  ...{ parameters, mutant, outsideModel, guard, quiet },
  seed: anyValueRule,
  plan: optionalRule(
    'true, false or a plan',
    (found) => typeof found === 'boolean' || typeof found === 'object',
  ),
  failure: anyValueRule,
  moves: anyValueRule,
}

/**
 * Starts a simulation that you drive from outside, in a REPL, a page or a game loop. It has the methods of a story's `sim`, and can go back
 * and branch.
 *
 * @throws (rejects) InputError for an unknown or invalid option
 *
 * @example
 * ```ts
 * import { createSim } from 'seedbed'
 * import { raftKv } from 'seedbed/scenarios'
 * const sim = await createSim(raftKv, { seed: 1 })
 * await sim.ask('c1', { f: 'put', key: 'x', value: 'old' })
 * const moment = sim.moves
 * await sim.ask('c1', { f: 'put', key: 'x', value: 'new' })
 * await sim.rewind(moment)
 * await sim.ask('c2', { f: 'get', key: 'x' }) // => 'old'
 * const { verdict } = await sim.end()
 * verdict // => 'pass'
 * ```
 * @public
 */
export function createSim<P = Parameters, N = unknown, C = unknown, const G extends Parameters = Parameters>(
  scenario: Scenario<P, N, C>,
  options?: SimOptions<ParameterOverrides<P, G>>,
): Promise<LiveSim<Scenario<P, N, C>>>
export async function createSim(given: Scenario, options: SimOptions = {}): Promise<LiveSim> {
  checkScenario(given, 'createSim')
  const { failure, ...own } = applyOptionRules('createSim', options, SIM_OPTION_RULES)
  if (failure !== undefined) checkFailure(failure)
  const {
    seed = failure?.seed ?? 0,
    plan = failure?.plan ?? false,
    parameters = failure?.parameters ?? {},
    moves = [],
    mutant,
    ...rest
  } = own
  checkSeed(seed)
  if (failure?.mutant !== undefined && mutant === undefined)
    throw new InputError(
      'createSim.mutant',
      `the failure has the mutant "${failure.mutant}". Pass it as this option`,
    )
  const code = { parameters, ...(mutant && { mutant }) }
  const { parts } = instantiateScenario(given, code)
  const hasStory = parts.story !== undefined
  if (plan === false && hasStory)
    throw new InputError('createSim', `"${given.name}" has a story. Pass plan: true to watch it`)
  if (typeof plan === 'object') rejectUnknownPlanFields(plan)
  if (failure?.plan.storyEnd !== undefined && !hasStory)
    throw new InputError('createSim.failure', 'it is from a story. Pass that story as the scenario')
  const externals = await ExternalState.of(parts)
  // A generator draws its faults during a run, so only a run shows the whole plan of a seed.
  const complete =
    plan === true
      ? (await run(given, { ...code, ...rest, seed, quiet: true })).plan
      : plan === false
        ? await seedPlanner(
            story(given, () => undefined),
            code,
          )(seed)
        : readBarePlan(plan)
  const subject = {
    ...code,
    scenario: withoutTimeLimit(given),
    seed,
    plan: complete,
    isBeside: plan !== false,
    externals,
  }
  return RecordingSim.start({ ...subject, options: rest }, parseMoves(moves))
}

function checkFailure(found: unknown): void {
  if (isObject(found) && isObject(found.plan) && 'seed' in found) return
  const remedy =
    typeof found === 'string'
      ? 'Pass parseFailure(text) of seedbed/search.'
      : 'For a finding, pass finding.failure; for the summary of a run, await recordFailure(scenario, summary).'
  throw invalidValue('createSim.failure', 'a failure or the result of a run, with its plan', found, remedy)
}

/** A caller decides how long its simulation runs. */
const withoutTimeLimit = (scenario: Scenario): Scenario => ({
  ...scenario,
  options(parameters) {
    const parts = scenario.options(parameters)
    return { ...parts, limits: { ...parts.limits, virtualMs: Infinity } }
  },
})
