import type { RunResult } from 'seedbed'
import { buildExplanation } from '../../src/tools/campaign/failure-record.js'
import { traceAssignments } from '../../src/tools/campaign/trace-assignments.js'
import { type Explanation, explainRun } from '../../src/tools/report/causes/explanation.js'
import { buildRows } from '../../src/tools/report/causes/rows.js'
import type { TraceStep } from '../../src/tools/report/causes/steps.js'
import { buildFigure } from '../../src/tools/report/figure/build-figure.js'
import { type Entry, loadFailure, replay } from './failures.js'

export const COLUMNS = 100

export interface GuiltyStep {
  readonly at: number
  readonly node: string | undefined
  readonly isListed: boolean
  /** Whether the default figure has a row for it. */
  readonly isDrawn: boolean
}

/** The report of one failure. */
export interface Measurement {
  readonly entry: Entry
  readonly rows: number
  /** The number of shown steps that receive a message, and of those whose message is sent in no shown step. */
  readonly arrivals: number
  readonly gaps: number
  /** The steps as the terminal prints them. */
  readonly lines: readonly string[]
  /** Whether a guilty step is listed. A label is `stale` if the run has changed since it was computed. */
  readonly listed: 'yes' | 'no' | 'unlabelled' | 'stale'
  readonly guilty: readonly GuiltyStep[]
}

export async function measure(entry: Entry): Promise<Measurement> {
  const failure = loadFailure(entry)
  return measureRun(entry, await traceAssignments(failure, await replay(failure, true)))
}

/** @throws Error if the run does not fail */
export function measureRun(entry: Entry, result: RunResult): Measurement {
  const explanation = explainRun(result)
  if (explanation === undefined) throw new Error(`the stored run of ${entry.name} does not fail`)
  const shown = new Set([...explanation.shown, ...(explanation.cycle?.steps ?? [])])
  const senders = [...shown].flatMap(({ received }) => received?.sender ?? [])
  const counts = {
    entry,
    rows: buildRows(explanation, result.virtualMs).length,
    lines: buildExplanation(result, COLUMNS).happened,
    arrivals: senders.length,
    gaps: senders.filter((sender) => !isSendShown(sender, shown, explanation)).length,
  }
  if (entry.digest !== undefined && entry.digest !== result.digest)
    return { ...counts, listed: 'stale', guilty: [] }
  const drawn = new Set(buildFigure(result, {}).rows.map(({ event }) => event.id))
  const guilty = (entry.guilty ?? []).flatMap((event) => {
    const step = explanation.run.stepOf(event)
    if (step === undefined) return []
    return {
      at: step.event.at,
      node: step.event.node,
      isListed: shown.has(step),
      isDrawn: drawn.has(step.event.id),
    }
  })
  if (!entry.guilty?.length) return { ...counts, listed: 'unlabelled', guilty }
  return { ...counts, listed: guilty.some(({ isListed }) => isListed) ? 'yes' : 'no', guilty }
}

/**
 * Returns whether a table shows where a message comes from. A program without visible state has no rows for a step that only continues after a
 * response or a timer. The nearest earlier step that can have a row stands for it.
 */
function isSendShown(
  sender: TraceStep,
  shown: ReadonlySet<TraceStep>,
  { run, listed }: Explanation,
): boolean {
  let step: TraceStep | undefined = sender
  while (step && !shown.has(step) && run.isOpaque(step.event.node) && !listed.includes(step))
    step = step.received?.sender
  return step === undefined || shown.has(step)
}
