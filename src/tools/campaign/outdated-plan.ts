/** Recognises a stored plan whose requests, nodes or faults the scenario no longer has. Correct code may fail such a plan. */
import { configure, type Plan, type Scenario } from 'seedbed'
import { drawPlan, type Failure, replay, validateFailure } from 'seedbed/search'
import { getMessageImpact, getFaultKind } from '../../engine/faults/fault.js'
import type { Fault } from '../../engine/faults/index.js'
import { isObject } from '../../engine/input/index.js'
import { getDetection } from '../../runs/run/late-findings.js'
import { measureStretches } from '../../runs/run/stretches.js'
import { regenerateInputs } from '../../runs/search/nearby/adapt-plan.js'
import { isInputError } from '../files/bad-input.js'
import type { Regression } from '../files/regressions.js'
import type { ScenarioAndMutant } from './rerun-with-states.js'
import { concealData } from '../../runs/secrets/conceal.js'

/**
 * Sample sizes for deciding whether a scenario still generates a fault kind or request shape (a trait). It is common if `least` of
 * `seeds` plans have it, and gone if none of `untilGone` plans has it. The wide gap makes it unlikely that a common trait looks gone by
 * chance.
 */
const TRAIT_SAMPLE_SIZES = { seeds: 40, least: 4, untilGone: 400 }
const MESSAGE_LOSS_TRAIT = 'lost messages'

const formatFieldNames = (value: unknown): string =>
  isObject(value) && !ArrayBuffer.isView(value)
    ? `{${Object.keys(value)
        .sort()
        .map((key) => key + formatFieldNames(value[key]))
        .join(', ')}}`
    : ''

/** Returns a short word such as `"put"` in quotes, and the type name for any other value. */
const formatWordOrType = (value: unknown): string =>
  typeof value === 'string' && /^\D{1,30}$/.test(value) ? `"${value}"` : typeof value

const describeRequestShape = (input: unknown): string =>
  `requests ${formatFieldNames(input) || formatWordOrType(input)}`

function listRequestTraits(input: unknown): string[] {
  const fields = isObject(input) ? Object.entries(input) : []
  return [
    describeRequestShape(input),
    ...fields.map(([key, value]) => `requests with ${key}: ${formatWordOrType(value)}`),
  ]
}

const listFaultTraits = (fault: Fault): string[] => [
  `the fault ${getFaultKind(fault)}`,
  ...('node' in fault && typeof fault.node === 'string' ? [`faults of ${fault.node}`] : []),
]

function collectPlanTraits({ faults, operations, losses = [] }: Plan): Set<string> {
  const loses = losses.length > 0 || faults.some((fault) => getMessageImpact(fault)?.messages === 'lost')
  const traits = new Set([
    ...faults.flatMap(listFaultTraits),
    ...(loses ? [MESSAGE_LOSS_TRAIT] : []),
    ...operations.flatMap(({ input }) => listRequestTraits(input)),
  ])
  return new Set(concealTraits([...traits]))
}

/** Replaces each word with a secret by its type. Traits are stored, and a plan stays current if a secret changes. */
const concealTraits = (traits: readonly string[]): string[] =>
  concealData(traits).map((trait, i) => (trait === traits[i] ? trait : trait.replace(/".*"$/s, 'string')))

/** The traits of each scenario's plans, by seed and parameters. A test needs them each time that it saves a smaller plan. */
const drawnTraits = new WeakMap<Scenario, Map<string, Set<string>>>()

/** Returns the traits (request shapes and fault kinds) that occur in fewer than `least` of the scenario's first plans. */
function findRareTraits(
  traits: readonly string[],
  { parameters }: Failure,
  scenario: Scenario,
  seeds: number,
  least: number,
): string[] {
  const parts = scenario.options(configure(scenario, parameters))
  const known = drawnTraits.get(scenario) ?? new Map<string, Set<string>>()
  drawnTraits.set(scenario, known)
  const getTraits = (seed: number): Set<string> => {
    const key = JSON.stringify([seed, parameters])
    if (!known.has(key)) known.set(key, collectPlanTraits(drawPlan(parts, seed)))
    return known.get(key)!
  }
  const needed = new Map(traits.map((trait) => [trait, least]))
  for (let seed = 0; seed < seeds && needed.size > 0; seed++)
    for (const trait of getTraits(seed)) {
      const left = (needed.get(trait) ?? 0) - 1
      if (left > 0) needed.set(trait, left)
      else needed.delete(trait)
    }
  return [...needed.keys()]
}

/** Returns a plan's request shapes and fault kinds that are common in its scenario. Strategies and shrinking may have added rare ones. */
export function listCommonPlanTraits(failure: Failure, scenario: Scenario): string[] {
  const all = [...collectPlanTraits(failure.plan)]
  const rare = findRareTraits(all, failure, scenario, TRAIT_SAMPLE_SIZES.seeds, TRAIT_SAMPLE_SIZES.least)
  return all.filter((trait) => !rare.includes(trait)).sort()
}

function findValidationError(failure: Failure, scenario: Scenario): string | undefined {
  try {
    return void validateFailure(failure, scenario)
  } catch (error) {
    if (isInputError(error)) return error.message
    throw error
  }
}

export const getScenarioDuration = ({ parameters }: Failure, scenario: Scenario): number =>
  scenario.options(configure(scenario, parameters)).duration

/** Returns the failure of a line, with the duration that it had if the scenario now has another. */
export function withStoredDuration(
  { failure, duration }: Pick<Regression, 'failure' | 'duration'>,
  scenario: Scenario,
): Failure {
  if (duration === undefined || failure.plan.duration !== undefined) return failure
  const timed = { ...failure, plan: { ...failure.plan, duration } }
  const isValid = findValidationError(timed, scenario) === undefined
  return isValid && duration !== getScenarioDuration(failure, scenario) ? timed : failure
}

export interface OutdatedFailure {
  readonly reason: string
  /** The failure with its plan adapted to the current scenario. The search for the original bug starts from it. */
  readonly renewed: Failure
}

/**
 * Checks whether a stored failure uses nodes, faults or requests that the scenario no longer has. If so, returns the reason and an
 * adapted plan.
 */
export async function detectOutdatedRegression(
  { failure, uses }: Pick<Regression, 'failure' | 'uses'>,
  { scenario, mutant }: ScenarioAndMutant,
): Promise<OutdatedFailure | undefined> {
  if (uses !== undefined || findValidationError(failure, scenario) !== undefined)
    return detectOutdatedPlan(failure, uses ?? [], scenario)
  // A line without `uses` does not say which traits were common. Treat it as outdated only if the scenario's requests have
  // changed and its replay now fails in a different way.
  const outdated = detectOutdatedPlan(
    failure,
    failure.plan.operations.map(({ input }) => describeRequestShape(input)),
    scenario,
  )
  if (outdated === undefined) return undefined
  const { reproduced, result } = await replay(failure, scenario, mutant)
  return reproduced || result.verdict === 'pass' ? undefined : outdated
}

function detectOutdatedPlan(
  failure: Failure,
  uses: readonly string[],
  scenario: Scenario,
): OutdatedFailure | undefined {
  const { plan, seed } = failure
  const misfit = findValidationError(failure, scenario)
  // Ignore listed fault kinds and request shapes that are no longer in the plan, because the user may have edited it.
  const traits = collectPlanTraits(plan)
  const used = uses.filter((trait) => traits.has(trait))
  const gone =
    misfit === undefined ? findRareTraits(used, failure, scenario, TRAIT_SAMPLE_SIZES.untilGone, 1) : []
  if (misfit === undefined && gone.length === 0) return undefined
  const fitsEmpty =
    findValidationError({ ...failure, plan: { faults: [], operations: [] } }, scenario) === undefined
  const parameters = configure(scenario, fitsEmpty ? failure.parameters : {})
  const drawn = drawPlan(scenario.options(parameters), seed)
  const adapted: Plan = {
    ...plan,
    faults: plan.faults.filter((fault) => !listFaultTraits(fault).some((trait) => gone.includes(trait))),
    operations: regenerateInputs(plan.operations, drawn.operations),
    ...(gone.includes(MESSAGE_LOSS_TRAIT) && { losses: [] }),
  }
  return {
    reason: misfit ?? `the scenario no longer has ${gone.at(-1)}`,
    renewed: { ...failure, parameters, plan: misfit === undefined ? adapted : drawn },
  }
}

/** Returns whether the failure of a long run lies beyond the limits that its scenario now states. */
export function exceedsLimits({ plan, parameters, violation }: Failure, scenario: Scenario): boolean {
  if (plan.stretch === undefined) return false
  const { mostAge = Infinity, mostOutage = Infinity } = scenario.options(configure(scenario, parameters))
  const { age, outage } = measureStretches(plan, getDetection(violation).at)
  return age > mostAge || outage > mostOutage
}
