/** Shrinks the failure of a Go test. Its plan lists the source lines at which goroutines are delayed to provoke races. */
import {
  GO_TEST,
  type GoTestDetails,
  toDelaySettingName,
  type SettingFault,
  getMaxTolerableDelay,
} from '../../../../engine/faults/kinds/settings.js'
import type { ShrinkAttempts } from '../attempts.js'
import type { ShrinkState } from '../shrink-state.js'

/** How many seeds to try for each candidate set of Go source lines with injected delays: while many lines remain, and once few do. */
const [SEEDS_FOR_MANY_LINES, SEEDS_FOR_FEW_LINES] = [24, 6]
const MAX_READABLE_LINES = 3
/** The number of seeds that are tried with short delays. */
const SEEDS_FOR_SHORT_DELAYS = 12
/** Shrinking a Go test gets this multiple of the usual run budget. Its simulated events are only timers, which are cheap. */
const BUDGET_FACTOR = 4

/**
 * Finds the delayed source lines that the failure needs. Removing any line changes all later events, and hides a rare failure. So this pass first finds the last
 * delay that is needed, and then tries the lines of the latest delays with other seeds.
 */
export async function shrinkGoroutineDelays(
  reduction: ShrinkState,
  attempts: ShrinkAttempts,
): Promise<{ minimal: boolean; exhausted: boolean; stopped: boolean }> {
  attempts.renew(BUDGET_FACTOR)
  await tryWithSeeds(reduction, [[]], 1)
  do await endDelaysEarly(reduction)
  while (await tryFewerLines(reduction))
  if (await tryShortDelays(reduction)) await endDelaysEarly(reduction)
  const exhausted = attempts.refused > 0
  return {
    minimal: !exhausted && reduction.plan.faults.length <= MAX_READABLE_LINES,
    exhausted,
    stopped: attempts.stopped,
  }
}

/** Returns the plan entries for the source lines at which a goroutine was actually delayed before the failure, the most recent first. */
function findDelayedLines({ plan, violation }: ShrinkState): SettingFault[] {
  const { delays } = violation.details as GoTestDetails
  const names = [...new Set(delays.toReversed().map(({ place }) => toDelaySettingName(place)))]
  return names.map(
    (name) => plan.faults.find((one) => one.fault === 'setting' && one.name === name) as SettingFault,
  )
}

/** Bisects the number of delays, which keeps the run identical up to the last delay. Then removes the source lines that had no delay. */
async function endDelaysEarly(reduction: ShrinkState): Promise<void> {
  const count = (): number => (reduction.violation.details as GoTestDetails).delays.length
  for (let passing = 0; passing + 1 < count();) {
    const { current } = reduction
    const delays = (passing + count()) >> 1
    if (!(await reduction.take({ ...current, parameters: { ...current.parameters, delays } })))
      passing = delays
  }
  const faults = findDelayedLines(reduction)
  if (faults.length < reduction.plan.faults.length) await reduction.takePlan({ faults })
}

function tryFewerLines(reduction: ShrinkState): Promise<boolean> {
  const lines = findDelayedLines(reduction)
  const isFew = lines.length <= MAX_READABLE_LINES
  const sets = isFew
    ? lines.map((left) => lines.filter((one) => one !== left)).toReversed()
    : [[lines[0]], lines.slice(0, MAX_READABLE_LINES), lines.slice(0, Math.ceil(lines.length / 2))]
  return tryWithSeeds(reduction, sets, isFew ? SEEDS_FOR_FEW_LINES : SEEDS_FOR_MANY_LINES)
}

/** Tries short delays. A failure that they cause can also occur on a busy machine. */
async function tryShortDelays(reduction: ShrinkState): Promise<boolean> {
  const value = GO_TEST.limits.findLast(
    (ms) => ms <= getMaxTolerableDelay(Number(reduction.current.parameters.period)),
  )!
  const lines = findDelayedLines(reduction)
  const shorter = lines.map((one) => ({ ...one, value: Math.min(value, Number(one.value)) }))
  const isLong = lines.some((one) => Number(one.value) > value)
  return isLong && tryWithSeeds(reduction, [shorter], SEEDS_FOR_SHORT_DELAYS)
}

/** Accepts the first set of delayed source lines that fails, with the current seed or another one. */
async function tryWithSeeds(
  reduction: ShrinkState,
  sets: readonly SettingFault[][],
  seeds: number,
): Promise<boolean> {
  const { current, plan } = reduction
  const parameters = { ...current.parameters, delays: 0 }
  for (let seed = 0; seed < seeds; seed++)
    for (const faults of sets) {
      const other = { ...plan, faults, ...(seed > 0 && { chanceOf: seed }) }
      if (await reduction.take({ ...current, parameters, plan: other })) return true
    }
  return false
}
