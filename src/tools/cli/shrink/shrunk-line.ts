import { performance } from 'node:perf_hooks'
import type { PlanSize, ShrinkProgress } from 'seedbed/search'
import { formatCount, formatThousands } from '../output/table.js'
import type { ShrinkStopReason } from '../../campaign/shrink-within.js'
import { describeUnneededParts } from '../../campaign/explanation-layout.js'
import { Progress } from '../output/progress.js'

/** Returns the progress of shrinking as a line that fits a terminal. */
export function formatShrinkProgress({ runs, size }: ShrinkProgress): string {
  return `shrinking · ${formatCount(runs, 'run')} · ${formatPlanSize(size)}`
}

/** Returns the result of shrinking as one line. */
export function formatShrinkSummary(shrunk: {
  readonly before: PlanSize
  readonly after: PlanSize
  readonly minimal: boolean
  readonly keptOnPurpose?: number
  readonly exhausted: boolean
  readonly runs: number
  readonly stop?: ShrinkStopReason
}): string {
  const { before, after, runs } = shrunk
  return `shrunk from ${formatPlanSize(before)} to ${formatPlanSize(after)} in ${formatCount(runs, 'run')}; ${describeStopReason(shrunk)}`
}

function describeStopReason({
  minimal,
  keptOnPurpose,
  exhausted,
  stop,
}: Parameters<typeof formatShrinkSummary>[0]): string {
  if (stop !== undefined) {
    const seconds = Math.round(stop.afterMs / 100) / 10
    return `${stop.by === 'interrupt' ? 'interrupted' : 'stopped'} after ${formatThousands(seconds)} s`
  }
  const more = 'the budget is used up'
  if (keptOnPurpose !== undefined) return describeUnneededParts(keptOnPurpose)
  if (!minimal) return more
  return exhausted ? `no single part can be removed, but ${more}` : 'nothing more can be removed'
}

/** Returns the size of a plan as text. */
export function formatPlanSize({ faults, operations, decisions }: PlanSize): string {
  const parts = [formatCount(faults, 'fault'), formatCount(operations, 'operation')]
  return [...parts, ...(decisions > 0 ? [formatCount(decisions, 'decision')] : [])].join(', ')
}

/** The interval between progress lines if stderr is not a terminal, in ms. */
const LOG_INTERVAL_MS = 10_000

/** Shows the progress of shrinking: on a terminal as one line that is updated, elsewhere as a new line at intervals. */
export class ShrinkProgressDisplay {
  private readonly terminal = new Progress()
  private last = performance.now()

  show(progress: ShrinkProgress): void {
    this.terminal.show(() => formatShrinkProgress(progress))
    const now = performance.now()
    if (process.stderr.isTTY || now - this.last < LOG_INTERVAL_MS) return
    this.last = now
    process.stderr.write(`${formatShrinkProgress(progress)}\n`)
  }

  /** Removes the line. Call this before anything else is printed. */
  clear(): void {
    this.terminal.clear()
  }
}
