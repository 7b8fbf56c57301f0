/** Shrinks the plan of a long run under the warp, where runs are cheap, and confirms the result at its own pace. */
import type { Plan } from '../../run/index.js'
import { run } from '../../run/run.js'
import { findStretches } from '../../run/stretches.js'
import { pickStrategies } from '../../run/run-result.js'
import type { Scenario } from '../../scenario/index.js'
import { type Failure, failureOf } from '../failure.js'
import { planSize } from './plan-size.js'
import { createFailureMatcher } from './same-violation.js'
import type { Failing, TracedShrinkOptions, TracedShrunk } from './types.js'

/** The number of plans from the warp that are tried at the failure's pace. */
const MAX_CONFIRMATIONS = 4

type Shrinker = (
  failing: Failing,
  scenario: Scenario,
  options: TracedShrinkOptions,
) => Promise<TracedShrunk | null>

/** Returns null if the warp hides the violation, as it does if the code counts ticks, or if the violation no longer occurs. */
export async function shrinkUnderWarp(
  failing: Failing,
  scenario: Scenario,
  options: TracedShrinkOptions,
  shrink: Shrinker,
): Promise<TracedShrunk | null> {
  const { seed, parameters, plan, violation } = failing
  const { stretch } = plan
  const first = { seed, parameters, plan }
  /** The plans that have failed, from the largest to the smallest. */
  const steps: (typeof first)[] = []
  const warped = await shrink(
    { ...first, violation, plan: { ...plan, stretch: { ...stretch!, pauses: 'warp' } } },
    scenario,
    {
      ...options,
      detail: 'events',
      share: (options.share ?? 1) / 2,
      onRun(progress) {
        if (progress.smallest!.plan !== steps.at(-1)?.plan) steps.push(progress.smallest!)
        return options.onRun?.({ ...progress, smallest: first }, () => Promise.resolve(undefined))
      },
    },
  )
  if (warped === null) return null
  const isSame = createFailureMatcher(violation, plan.operations)
  const trace = options.detail === 'trace' || options.detail
  const all = [first, ...steps.slice(1), warped.result]
  // Try the smallest plan, then ever larger ones, and at last the given one.
  for (
    let index = all.length - 1, tries = 1;
    ;
    index = tries++ < MAX_CONFIRMATIONS ? Math.floor(0.7 * index) : 0
  ) {
    const paced = { ...all[index], plan: withPace(all[index].plan, stretch) }
    const input = { seed: paced.seed, parameters: paced.parameters, plan: paced.plan, mutant: options.mutant }
    const traced = await run(scenario, { ...input, trace, outsideModel: true, quiet: true })
    const own = traced.violations.find(isSame)
    if (own === undefined && index === 0) return null
    if (own === undefined) continue
    const result = { ...traced, ...pickStrategies(failing as Partial<Failure>), violations: [own] }
    const ending = tries > 1 && { minimal: false, exhausted: true }
    const failure = failureOf(result, scenario.name)
    // A failure under the warp proves nothing.
    const { other: _, ...shrunk } = warped.shrunk
    return { shrunk: { ...shrunk, ...ending, failure, after: planSize(result.plan) }, result }
  }
}

function withPace({ stretch: _, ...plan }: Plan, stretch: Plan['stretch']): Plan {
  const paced = { ...plan, ...(stretch && { stretch }) }
  return stretch?.grace || findStretches(paced).length > 0 ? paced : plan
}
