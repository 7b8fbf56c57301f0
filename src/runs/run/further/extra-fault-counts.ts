import { formatCount, formatThousands } from '../../../engine/input/format-count.js'

/** Counts of the additional faults that have been tried. @internal */
export interface ExtraFaultCounts {
  readonly steps: number
  /** The number of possible single faults at all steps. */
  readonly listed: number
  /** The number of single faults that have been run. */
  readonly singles: number
  readonly pairs: number
  /** The number of steps that got no additional faults, because they repeat others or exceed a limit. Absent in journals of 1.1.0. */
  readonly skippedSteps?: number
  /** The number of runs in which an assertion of the story has failed. Journals of 1.1.0 lack it. */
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

/** Describes the additional faults with which a story has passed. */
export function describeTriedFaults(tried: ExtraFaultCounts): string {
  const { failedAssertions = 0 } = tried
  const broken = failedAssertions === 0 ? '' : `; ${formatThousands(failedAssertions)} broke an assertion`
  return `tried ${formatExtraFaultCounts(tried).join(' and ')}${broken}`
}
