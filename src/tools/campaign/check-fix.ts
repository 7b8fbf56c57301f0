/** Tests a fix against a stored failure. The test adapters and `seedbed replay --nearby` display the result. */
import { configure, type Mutant, type Parameters, type Scenario, type Violation } from 'seedbed'
import { type Failure, type Nearby, searchNearby } from 'seedbed/search'
import { formatCount, formatThousands } from '../../engine/input/format-count.js'
import { formatExtraFaultCounts } from '../../runs/run/further/extra-fault-counts.js'
import { withIgnoredChecks } from '../../runs/run/plan.js'
import type { NearbyOptions } from '../../runs/search/nearby/search.js'
import type { Review } from '../../runs/search/review-record.js'
import type { RunReviewer } from './run-reviewer.js'

/**
 * Returns whether a stored failure belongs to the current test: it must have the same mutant and parameters, except for those that shrinking
 * may have reduced.
 */
export function isSameConfiguration(
  { parameters: kept, mutant }: Failure,
  scenario: Scenario,
  {
    parameters = {},
    mutant: wanted,
  }: { readonly parameters?: Parameters; readonly mutant?: Mutant | undefined },
): boolean {
  const now = configure(scenario, parameters)
  const { shrinks = {} } = scenario
  return (
    mutant === wanted?.name &&
    Object.entries(kept).every(
      ([name, value]) => value === now[name] || (Object.hasOwn(shrinks, name) && value < now[name]),
    )
  )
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
  const strategy = nearby.failed?.strategy ?? failure.strategy
  return {
    runs: nearby.runs,
    answer: 'fails',
    failed: { ...failed, ...(strategy && { strategy }) },
    warnings,
  }
}

/** Describes the result of a search for similar failing plans. */
export function describeNearbyResult(nearby: Nearby, { situation, violation }: Failure): string {
  const { answer, missing = 0 } = nearby
  const passes = `passes "${violation.check}" with ${describeAttempts(nearby)}`
  const steps = situation?.steps ?? []
  switch (answer) {
    case 'fails':
      return `${hasSameCheck(nearby.failed, violation) ? 'still fails: ' : ''}${describeFailedAttempt(nearby, violation)}`
    case 'survived':
      return `its situation occurred again, and your code ${passes}. This does not prove the fix`
    case 'no-longer-occurs':
      return `no longer occurs: the closest run lacks step ${missing + 1} of ${steps.length}, "${steps[missing].text}". It ${passes}. A fix may prevent that step; any other change only hides the bug`
    case 'unchecked':
      return `is not tested: the scenario has no check "${violation.check}". If the check has a new name, write it into the field "violation"`
    default:
      return `${passes}. It has no stored steps that show whether its situation still occurs`
  }
}

const hasSameCheck = (failed: Nearby['failed'], { check }: Violation): boolean =>
  failed?.violations.some((one) => one.check === check) ?? true

/** Describes the run that has ended a search. */
export function describeFailedAttempt({ failed, runs }: Nearby, stored: Violation): string {
  const other = failed?.verdict === 'fail' ? 'violates another check' : 'is undecided'
  return `${hasSameCheck(failed, stored) ? 'a similar plan fails' : `a run of the search ${other}`} (attempt ${formatThousands(runs)})`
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
