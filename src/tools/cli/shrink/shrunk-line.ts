import { performance } from 'node:perf_hooks'
import type { PlanSize, ShrinkProgress } from 'seedbed/search'
import { quotedPath } from '../../files/quoted.js'
import { amount, count } from '../output/table.js'
import type { ShrinkStopReason } from '../../campaign/shrink-within.js'
import { describeUnneededParts } from '../../campaign/explanation-layout.js'
import { Progress } from '../output/progress.js'

/** Returns the progress of shrinking as a line that fits a terminal. */
export function progressLine({ runs, size }: ShrinkProgress): string {
  return `shrinking · ${amount(runs, 'run')} · ${sizeText(size)}`
}

/** Returns the result of shrinking as one line. */
export function shrunkLine(shrunk: {
  readonly before: PlanSize
  readonly after: PlanSize
  readonly minimal: boolean
  readonly keptOnPurpose?: number
  readonly exhausted: boolean
  readonly runs: number
  readonly stop?: ShrinkStopReason
}): string {
  const { before, after, runs } = shrunk
  return `shrunk from ${sizeText(before)} to ${sizeText(after)} in ${amount(runs, 'run')}; ${endText(shrunk)}`
}

/** Returns the command that continues interrupted shrinking. */
export function continueCommand(file: string): string {
  return `npx seedbed shrink ${quotedPath(file)}`
}

function endText({ minimal, keptOnPurpose, exhausted, stop }: Parameters<typeof shrunkLine>[0]): string {
  if (stop !== undefined) {
    const seconds = Math.round(stop.afterMs / 100) / 10
    return `${stop.by === 'interrupt' ? 'interrupted' : 'stopped'} after ${count(seconds)} s`
  }
  const more = '`seedbed shrink --runs 10000` may make it smaller'
  if (keptOnPurpose !== undefined) return describeUnneededParts(keptOnPurpose)
  if (!minimal) return more
  return exhausted ? `no single part can be removed, but ${more}` : 'nothing more can be removed'
}

/** Returns the size of a plan as text. */
export function sizeText({ faults, operations, decisions }: PlanSize): string {
  const parts = [amount(faults, 'fault'), amount(operations, 'operation')]
  return [...parts, ...(decisions > 0 ? [amount(decisions, 'decision')] : [])].join(', ')
}

/** The interval between progress lines if stderr is not a terminal, in ms. */
const EVERY_MS = 10_000

/** Shows the progress of shrinking: on a terminal as one line that is updated, elsewhere as a new line at intervals. */
export class ShownShrinking {
  private readonly terminal = new Progress()
  private last = performance.now()

  show(progress: ShrinkProgress): void {
    this.terminal.show(() => progressLine(progress))
    const now = performance.now()
    if (process.stderr.isTTY || now - this.last < EVERY_MS) return
    this.last = now
    process.stderr.write(`${progressLine(progress)}\n`)
  }

  /** Removes the line. Call this before anything else is printed. */
  clear(): void {
    this.terminal.clear()
  }
}
