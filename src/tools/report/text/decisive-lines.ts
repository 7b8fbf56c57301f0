import type { RunResult } from '../../../runs/run/index.js'
import { countShownSteps, explainRun, type Explanation } from '../causes/explanation.js'
import { formatStepTable } from './step-table.js'
import { concealData } from '../../../runs/secrets/conceal.js'
import { assertRunResult } from '../../../runs/search/result-arguments.js'

/** Options of `decisiveLines`. @public */
export interface DecisiveLinesOptions {
  /** The maximum number of steps, or `Infinity` for all. Default: as many as fit into about 40 rows, or into 72 for programs. */
  readonly most?: number
  /** The maximum number of characters in a line. Default: 160. */
  readonly width?: number
  /** Whether steps name their source lines. @internal */
  readonly places?: boolean
}

/**
 * Returns the steps that lead to a violation as a table: time, node, what reached the node, and what it changed and sent. `✗` marks the
 * violating step. Of a long run, it selects the steps that the violation and the plan name, and rare ones, each with its causes. If it omits steps, the last line counts them. If a liveness check
 * has failed, the table ends with one round of what repeats, and the state of the nodes. Returns an empty array for a run without a violation.
 *
 * @throws RangeError if the run has no trace
 *
 * @example
 * ```ts
 * import { run, variant } from 'seedbed'
 * import { decisiveLines } from 'seedbed/report'
 * import { shop } from 'seedbed/scenarios'
 * const result = await run(shop, { seed: 7, trace: true })
 * decisiveLines(result) // => []
 * ```
 * @public
 */
export function decisiveLines(result: RunResult, options: DecisiveLinesOptions = {}): string[] {
  assertRunResult('decisiveLines', result)
  const { most, width = 160, places = false } = options
  const explanation = explainRun(result, { most })
  if (explanation === undefined) return []
  const isCounted = most === undefined && countShownSteps(explanation) < explanation.complete.length
  return [
    ...concealData(formatStepTable(explanation, result, width, places)),
    ...(isCounted
      ? [`${describeStepCount(explanation)}; pass { most: Infinity } to see all`.slice(0, width)]
      : []),
  ]
}

/** Says how many steps the table has. */
export function describeStepCount(explanation: Explanation): string {
  const shown = countShownSteps(explanation)
  const all = explanation.complete.length
  const steps = `${all} ${all === 1 ? 'step' : 'steps'}${explanation.trace.gaps.length > 0 ? ' near the violation' : ''}`
  return shown < all ? `${shown} of ${steps}` : steps
}
