import { formatCount, formatThousands } from '../../../engine/input/format-count.js'

/** Statistics of the reruns of a passing test in which one or two additional faults were injected. @internal */
export interface ExtraFaultCounts {
  readonly steps: number
  /** The number of candidate faults, summed over all injection points. */
  readonly listed: number
  /** The number of reruns with exactly one additional fault. */
  readonly singles: number
  readonly pairs: number
  /** The number of injection points that were skipped, because they repeat others or exceed a limit. A journal may lack it. */
  readonly skippedSteps?: number
  /** The number of reruns in which an assertion of the scripted test failed. A journal may lack it. */
  readonly failedAssertions?: number
}

export const addExtraFaultCounts = (a: ExtraFaultCounts | undefined, b: ExtraFaultCounts): ExtraFaultCounts =>
  a === undefined
    ? b
    : {
        steps: a.steps + b.steps,
        listed: a.listed + b.listed,
        singles: a.singles + b.singles,
        pairs: a.pairs + b.pairs,
        skippedSteps: (a.skippedSteps ?? 0) + (b.skippedSteps ?? 0),
        failedAssertions: (a.failedAssertions ?? 0) + (b.failedAssertions ?? 0),
      }

/** Returns words such as `853 further faults at 40 steps (137 faults and 12 steps skipped)` and `1,200 pairs`. */
export function formatExtraFaultCounts({
  steps,
  listed,
  singles,
  pairs,
  skippedSteps = 0,
}: ExtraFaultCounts): string[] {
  const skipped = [
    ...(listed > singles ? [formatCount(listed - singles, 'fault')] : []),
    ...(skippedSteps > 0 ? [formatCount(skippedSteps, 'step')] : []),
  ].join(' and ')
  return [
    `${formatCount(singles, 'further fault')} at ${formatCount(steps, 'step')}${skipped && ` (${skipped} skipped)`}`,
    ...(pairs === 0 ? [] : [formatCount(pairs, 'pair')]),
  ]
}

/** Describes the additional faults with which a scripted test has passed. */
export function describeTriedFaults(tried: ExtraFaultCounts): string {
  const { failedAssertions = 0 } = tried
  const broken = failedAssertions === 0 ? '' : `; ${formatThousands(failedAssertions)} broke an assertion`
  return `tried ${formatExtraFaultCounts(tried).join(' and ')}${broken}`
}
