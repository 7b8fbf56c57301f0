/** Tests a fix against a stored failure. The test adapters and `seedbed replay --nearby` display the result. */
import { configure, type Mutant, type Parameters, type RunResult, type Scenario } from 'seedbed'
import { type Failure, type Nearby, runAlone, searchNearby } from 'seedbed/search'
import { formatCount, formatThousands } from '../../engine/input/format-count.js'
import { formatExtraFaultCounts } from '../../runs/run/further/extra-fault-counts.js'
import { preventsCampaignPass } from '../../runs/run/run-result.js'
import type { NearbyOptions } from '../../runs/search/nearby/search.js'
import type { CampaignContext } from './job.js'
import { getCampaignHooks } from './hooks.js'
import type { ScenarioAndMutant } from './rerun-with-states.js'
import { hasOnlyAccepted } from './known-failures.js'

type FixCheckContext = Partial<Pick<CampaignContext, 'accepted' | 'source'>> & {
  readonly code: ScenarioAndMutant
}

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

/** Runs a plan in isolation, with a trace. Returns undefined if the run passes, is discarded, or has only accepted failures. */
export async function runForUnacceptedFailure(
  { seed, parameters, plan, strategy }: Pick<Failure, 'seed' | 'parameters' | 'plan' | 'strategy'>,
  { code: { scenario, mutant }, accepted, source }: FixCheckContext,
): Promise<RunResult | undefined> {
  const { result } = await (source?.runAlone ?? runAlone)(scenario, {
    seed,
    parameters,
    plan,
    mutant,
    trace: true,
    outsideModel: true,
    quiet: true,
  })
  if (!preventsCampaignPass(result)) return undefined
  const ids = result.verdict === 'fail' ? (accepted?.ids ?? []) : []
  const programs = ids.length > 0 ? getCampaignHooks({ scenario, parameters: result.parameters }) : undefined
  if (programs === undefined && hasOnlyAccepted(result, ids)) return undefined
  return programs?.isAccepted({ ...result, causes: await programs.causesIn(result, scenario, mutant) }, ids)
    ? undefined
    : { ...result, ...(strategy && { strategy }) }
}

/** Tries plans similar to a stored failure that now passes. A failure in the result has a trace, and was confirmed in isolation. */
export async function checkFix(
  failure: Failure,
  job: FixCheckContext,
  options: NearbyOptions,
): Promise<Nearby> {
  let traced: RunResult | undefined
  const confirms = async (failed: RunResult): Promise<boolean> => {
    traced = await runForUnacceptedFailure({ strategy: failure.strategy, ...failed }, job)
    return traced?.verdict === 'fail'
  }
  const nearby = await searchNearby(failure, job.code.scenario, job.code.mutant, { ...options, confirms })
  return nearby.failed === undefined ? nearby : { ...nearby, failed: traced }
}

/** Describes the result of a search for similar failing plans. */
export function describeNearbyResult(nearby: Nearby, { situation, violation }: Failure): string {
  const { answer, runs, missing = 0 } = nearby
  const passes = `passes "${violation.check}" with ${describeAttempts(nearby)}`
  const steps = situation?.steps ?? []
  switch (answer) {
    case 'fails':
      return `still fails: a similar plan fails (attempt ${formatThousands(runs)})`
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

function describeAttempts({ runs, tried, seeds = 0 }: Nearby): string {
  const similar = runs - seeds - (tried?.singles ?? 0) - (tried?.pairs ?? 0)
  const all = [
    ...(tried ? formatExtraFaultCounts(tried) : []),
    formatCount(similar, 'similar plan'),
    ...(seeds > 0 ? [formatCount(seeds, 'fresh seed')] : []),
  ]
  return `${new Intl.ListFormat('en-GB').format(all)}${tried ? '' : ', but no further fault was tried'}`
}
