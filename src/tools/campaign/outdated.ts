/** Recognises a stored plan whose requests, nodes or faults the scenario no longer has. Correct code may fail such a plan. */
import { configure, type Plan, type Scenario } from 'seedbed'
import { drawPlan, type Failure, replay, validateFailure } from 'seedbed/search'
import { harmOf, kindOf } from '../../engine/faults/fault.js'
import type { Fault } from '../../engine/faults/index.js'
import { isObject } from '../../engine/input/index.js'
import { redrawn } from '../../runs/search/nearby/follow-scenario.js'
import { isInputError } from '../files/bad-input.js'
import type { Regression } from '../files/regressions.js'
import type { Played } from './with-states.js'

/** A plan trait is common if `least` of the first `seeds` plans have it, and gone if none of `untilGone` plans has it. Chance alone does not cause both. */
const SAMPLES = { seeds: 40, least: 4, untilGone: 400 }
const LOSSES = 'lost messages'

const fieldsOf = (value: unknown): string =>
  isObject(value)
    ? `{${Object.keys(value)
        .sort()
        .map((key) => key + fieldsOf(value[key]))
        .join(', ')}}`
    : ''

/** Returns a short word such as `"put"` in quotes, and the type name for any other value. */
const wordOrType = (value: unknown): string =>
  typeof value === 'string' && /^\D{1,30}$/.test(value) ? `"${value}"` : typeof value

const formOf = (input: unknown): string => `requests ${fieldsOf(input) || wordOrType(input)}`

function traitsOfRequest(input: unknown): string[] {
  const fields = isObject(input) ? Object.entries(input) : []
  return [formOf(input), ...fields.map(([key, value]) => `requests with ${key}: ${wordOrType(value)}`)]
}

const traitsOfFault = (fault: Fault): string[] => [
  `the fault ${kindOf(fault)}`,
  ...('node' in fault && typeof fault.node === 'string' ? [`faults of ${fault.node}`] : []),
]

function traitsOf({ faults, operations, losses = [] }: Plan): Set<string> {
  const loses = losses.length > 0 || faults.some((fault) => harmOf(fault)?.messages === 'lost')
  return new Set([
    ...faults.flatMap(traitsOfFault),
    ...(loses ? [LOSSES] : []),
    ...operations.flatMap(({ input }) => traitsOfRequest(input)),
  ])
}

/** Returns the traits (request shapes and fault kinds) that occur in fewer than `least` of the scenario's first plans. */
function rareOf(
  traits: readonly string[],
  { parameters }: Failure,
  scenario: Scenario,
  seeds: number,
  least: number,
): string[] {
  const parts = scenario.options(configure(scenario, parameters))
  const needed = new Map(traits.map((trait) => [trait, least]))
  for (let seed = 0; seed < seeds && needed.size > 0; seed++)
    for (const trait of traitsOf(drawPlan(parts, seed))) {
      const left = (needed.get(trait) ?? 0) - 1
      if (left > 0) needed.set(trait, left)
      else needed.delete(trait)
    }
  return [...needed.keys()]
}

/** Returns a plan's request shapes and fault kinds that are common in its scenario. Strategies and shrinking may have added rare ones. */
export function usesOf(failure: Failure, scenario: Scenario): string[] {
  const all = [...traitsOf(failure.plan)]
  const rare = rareOf(all, failure, scenario, SAMPLES.seeds, SAMPLES.least)
  return all.filter((trait) => !rare.includes(trait)).sort()
}

function misfitOf(failure: Failure, scenario: Scenario): string | undefined {
  try {
    return void validateFailure(failure, scenario)
  } catch (error) {
    if (isInputError(error)) return error.message
    throw error
  }
}

export interface Outdated {
  readonly reason: string
  /** The failure with its plan adapted to the current scenario. The search for the original bug starts from it. */
  readonly renewed: Failure
}

/** Returns undefined if the scenario still has everything that a stored plan uses. */
export async function outdatedLine(
  { failure, uses }: Pick<Regression, 'failure' | 'uses'>,
  { scenario, mutant }: Played,
): Promise<Outdated | undefined> {
  if (uses !== undefined || misfitOf(failure, scenario) !== undefined)
    return outdatedOf(failure, uses ?? [], scenario)
  // Entries from 1.1.0 and earlier have no `uses` field. Changed requests make them outdated only if the plan fails in a new way.
  const outdated = outdatedOf(
    failure,
    failure.plan.operations.map(({ input }) => formOf(input)),
    scenario,
  )
  if (outdated === undefined) return undefined
  const { reproduced, result } = await replay(failure, scenario, mutant)
  return reproduced || result.verdict === 'pass' ? undefined : outdated
}

function outdatedOf(failure: Failure, uses: readonly string[], scenario: Scenario): Outdated | undefined {
  const { plan, seed } = failure
  const misfit = misfitOf(failure, scenario)
  // Ignore stored traits that the plan lacks: the user may have edited it.
  const traits = traitsOf(plan)
  const used = uses.filter((trait) => traits.has(trait))
  const gone = misfit === undefined ? rareOf(used, failure, scenario, SAMPLES.untilGone, 1) : []
  if (misfit === undefined && gone.length === 0) return undefined
  const fitsEmpty = misfitOf({ ...failure, plan: { faults: [], operations: [] } }, scenario) === undefined
  const parameters = configure(scenario, fitsEmpty ? failure.parameters : {})
  const drawn = drawPlan(scenario.options(parameters), seed)
  const adapted: Plan = {
    ...plan,
    faults: plan.faults.filter((fault) => !traitsOfFault(fault).some((trait) => gone.includes(trait))),
    operations: redrawn(plan.operations, drawn.operations),
    ...(gone.includes(LOSSES) && { losses: [] }),
  }
  return {
    reason: misfit ?? `the scenario no longer has ${gone.at(-1)}`,
    renewed: { ...failure, parameters, plan: misfit === undefined ? adapted : drawn },
  }
}
