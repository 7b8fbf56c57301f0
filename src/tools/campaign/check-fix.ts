/** Tests a fix against a stored failure. The test adapters and `seedbed replay --nearby` display the result. */
import { pickStrategies } from '../../runs/run/run-result.js'
import { configure, type Mutant, type Parameters, type Scenario, type Violation } from 'seedbed'
import type { Failure } from 'seedbed/search'
import type { Nearby, NearbyOptions } from '../../runs/search/nearby/search.js'
import { searchNearby } from '../../runs/search/internal.js'
import { formatCount, formatThousands } from '../../engine/input/format-count.js'
import { formatExtraFaultCounts } from '../../runs/run/further/extra-fault-counts.js'
import { withIgnoredChecks } from '../../runs/run/plan.js'
import type { Review } from '../../runs/search/review-record.js'
import type { RunReviewer } from './run-reviewer.js'

/**
 * Returns whether a stored failure belongs to the current test: it must have the same mutant and parameters, except for those that shrinking
 * may have reduced.
 */
export function isSameConfiguration(
  failure: Failure,
  scenario: Scenario,
  { parameters, mutant }: { readonly parameters?: Parameters; readonly mutant?: Mutant | undefined },
): boolean {
  const current = withTestParameters(failure, scenario, parameters).parameters
  return (
    failure.mutant === mutant?.name &&
    Object.entries(failure.parameters).every(([name, value]) => value === current[name])
  )
}

/** Gives a stored failure the parameters of a test, except for those that shrinking may have reduced. */
export function withTestParameters(failure: Failure, scenario: Scenario, given: Parameters = {}): Failure {
  const now = configure(scenario, given)
  const { shrinks = {} } = scenario
  const reduced = Object.entries(failure.parameters).filter(
    ([name, value]) => Object.hasOwn(shrinks, name) && value < now[name],
  )
  return { ...failure, parameters: { ...now, ...Object.fromEntries(reduced) } }
}

/** Tries plans similar to a stored failure that now passes. A failure in the result was confirmed in isolation. */
export async function checkFix(
  failure: Failure,
  reviewer: RunReviewer,
  options: NearbyOptions,
): Promise<Nearby & Review> {
  const { scenario, known, mutant } = reviewer
  // Similar plans would end at the same known failures as the stored one, so they ignore these from the start.
  const plan = withIgnoredChecks(failure.plan, (await known?.listIgnoredChecks(failure)) ?? [])
  const findNewFailure = known?.findNewFailure.bind(known)
  const nearby = await searchNearby({ ...failure, plan }, scenario, mutant, { ...options, findNewFailure })
  const confirmed = nearby.failed && (await reviewer.confirm(nearby.failed))
  const { failed, warnings } = confirmed ? { failed: confirmed, warnings: [] } : await reviewer.review()
  if (failed === undefined) return { ...nearby, warnings }
  // No seed generates a similar plan, so it has no `strategy`.
  const names = pickStrategies({
    plannedBy: failure.plannedBy,
    ...(nearby.failed && pickStrategies(nearby.failed)),
  })
  return {
    runs: nearby.runs,
    answer: 'fails',
    failed: { ...failed, ...names },
    warnings,
  }
}

/** Describes the result of a search for similar failing plans. */
export function describeNearbyResult(nearby: Nearby, failure: Failure): string {
  const { answer, failed } = nearby
  const { violation, situation } = failure
  if (answer === 'fails')
    return `${hasSameCheck(failed, violation) ? 'still fails: ' : ''}${describeFailedAttempt(nearby, violation)}`
  if (answer === 'unchecked')
    return `is not tested: the scenario has no check "${violation.check}". If the check has a new name, write it into the field "violation"`
  const passes = `passes "${violation.check}" with ${describeAttempts(nearby)}`
  const doubt = describeDoubt(nearby, failure)
  if (doubt !== undefined) return `your code ${passes}, and ${doubt}`
  if (situation === undefined)
    return `${passes}. It has no stored steps that show whether its situation still occurs`
  return `${answer === 'survived' ? 'its situation occurred again, and ' : ''}your code ${passes}. This does not prove the fix`
}

/** Describes how the runs of a stored failure differ from the stored one; undefined if nothing is missing. */
export function describeDoubt(
  { idle, missing, compared = 0 }: Nearby,
  { situation }: Failure,
): string | undefined {
  if (idle !== undefined) return `the stored plan is undecided: ${idle}`
  if (missing === undefined) return undefined
  const step = situation!.steps[missing].text.replace(/ late$/, '').replace(/ again$/, '$& in one operation')
  return `the failure had the step "${step}", which occurs neither with its plan nor with ${formatCount(compared - 1, 'similar plan')}. That is expected if your fix prevents this step`
}

const hasSameCheck = (failed: Nearby['failed'], { check }: Violation): boolean =>
  failed?.violations.some((one) => one.check === check) ?? true

/** Describes the run that has ended a search. */
export function describeFailedAttempt({ failed, runs }: Nearby, stored: Violation): string {
  const attempt = `(attempt ${formatThousands(runs)})`
  if (hasSameCheck(failed, stored)) return `a similar plan fails ${attempt}`
  return failed!.verdict === 'fail'
    ? `a run of the search violates another check ${attempt}`
    : `a run of the search is undecided ${attempt}: ${failed!.undecided[0].split('\n')[0]}`
}

function describeAttempts({ runs, tried, seeds = 0 }: Nearby): string {
  const similar = runs - seeds - (tried?.singles ?? 0) - (tried?.pairs ?? 0)
  const all = [
    ...(tried ? formatExtraFaultCounts(tried) : []),
    formatCount(similar, 'similar plan'),
    ...(seeds > 0 ? [formatCount(seeds, 'fresh seed')] : []),
  ]
  return `${new Intl.ListFormat('en-GB').format(all)}${tried ? '' : ', but no further fault was tried'}`
}
