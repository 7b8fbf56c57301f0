import { buildExplanation } from '../../src/tools/campaign/failure-record.js'
import { traceAssignments } from '../../src/tools/campaign/trace-assignments.js'
import { explainRun } from '../../src/tools/report/causes/explanation.js'
import { buildRows } from '../../src/tools/report/causes/rows.js'
import { type Entry, loadFailure, replay } from './failures.js'

export const COLUMNS = 100

export interface GuiltyStep {
  readonly at: number
  readonly node: string | undefined
  readonly isListed: boolean
}

/** The report of one failure. */
export interface Measurement {
  readonly entry: Entry
  readonly rows: number
  /** The steps as the terminal prints them. */
  readonly lines: readonly string[]
  /** Whether a guilty step is listed. A label is `stale` if the run has changed since it was computed. */
  readonly listed: 'yes' | 'no' | 'unlabelled' | 'stale'
  readonly guilty: readonly GuiltyStep[]
}

/** @throws Error if the run does not fail */
export async function measure(entry: Entry): Promise<Measurement> {
  const failure = loadFailure(entry)
  const result = await traceAssignments(failure, await replay(failure, true))
  const explanation = explainRun(result)
  if (explanation === undefined) throw new Error(`the stored run of ${entry.name} does not fail`)
  const rows = buildRows(explanation, result.virtualMs).length
  const lines = buildExplanation(result, COLUMNS).happened
  if (entry.digest !== undefined && entry.digest !== result.digest)
    return { entry, rows, lines, listed: 'stale', guilty: [] }
  const shown = new Set([...explanation.shown, ...(explanation.cycle?.steps ?? [])])
  const guilty = (entry.guilty ?? []).flatMap((event) => {
    const step = explanation.run.stepOf(event)
    if (step === undefined) return []
    return { at: step.event.at, node: step.event.node, isListed: shown.has(step) }
  })
  if (!entry.guilty?.length) return { entry, rows, lines, listed: 'unlabelled', guilty }
  return { entry, rows, lines, listed: guilty.some(({ isListed }) => isListed) ? 'yes' : 'no', guilty }
}
