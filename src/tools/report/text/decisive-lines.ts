import type { RunResult } from '../../../runs/run/index.js'
import { explain, type Explanation } from '../causes/explanation.js'
import { rowsOf } from '../causes/rows.js'
import { localTimes, timesUpTo } from './times.js'
import { wrapped } from './width.js'

/** Options of `decisiveLines`. @public */
export interface DecisiveLinesOptions {
  /** The largest number of steps, or `Infinity` to fold none. Default: 72, and further steps that have sent their messages. */
  readonly most?: number
  /** The largest number of characters in a line. Default: 160. */
  readonly width?: number
  /** Whether steps name their source lines. @internal */
  readonly places?: boolean
}

/**
 * Returns the steps that lead to a violation: what reached a process, which of its fields and records changed, and what it sent. A short run
 * is listed whole. In a long one, repeated rounds and steps that change nothing are folded, and the last line counts them. A listed message
 * has the step that sent it, as far as `most` allows. If something has
 * never happened, the list begins with the final state of the processes and the steps that they repeat. A long step continues on further lines. Returns an empty list for a run
 * without a violation.
 *
 * @throws RangeError if the run has no trace
 *
 * @example
 * ```ts
 * import { run, variant } from 'seedbed'
 * import { decisiveLines } from 'seedbed/report'
 * import { raftKv } from 'seedbed/scenarios'
 * const result = await run(raftKv, { seed: 7, trace: true })
 * decisiveLines(result) // => []
 * ```
 * @public
 */
export function decisiveLines(result: RunResult, options: DecisiveLinesOptions = {}): string[] {
  const { most, width = 160 } = options
  const explanation = explain(result, most === undefined ? undefined : { whole: most, most })
  if (explanation === undefined) return []
  const rows = rowsOf(explanation, result.virtualMs)
  const time = timesUpTo(rows.reduce((last, { at }) => Math.max(last, at), 0))
  const names = Math.max(...rows.map(({ nodes }) => nodes[0]?.length ?? 0))
  const events = rows.flatMap(({ step }) => step?.event ?? [])
  const clocks = localTimes(explanation.trace, events, time, result)
  const lines = rows.flatMap(({ at, nodes, trigger, change, step, place: line }) => {
    const text = [trigger, change].filter(Boolean).join(' ⇒ ')
    const place = line ? ` [${line.file}:${line.line}]` : ''
    const clock = step === undefined ? '' : clocks[events.indexOf(step.event)]
    const head = `${time(at)}  ${nodes.join(' ').padEnd(names)} `
    return wrapped(head, `${text}${clock}${options.places ? place : ''}`, width)
  })
  const folded = most === undefined ? foldedText(explanation) : undefined
  return folded === undefined
    ? lines
    : [...lines, ...wrapped(time(0).replace(/./g, ' ') + '  ', folded, width)]
}

/** Counts the steps that the list does not show; returns undefined if it is whole. */
function foldedText({ folding, shown }: Explanation): string | undefined {
  const isShown = new Set(shown)
  const folded = folding.listed.filter((step) => !isShown.has(step))
  if (folded.length === 0) return undefined
  const repeats = folded.filter((step) => folding.repeats.has(step)).length
  const of = repeats === 0 ? '' : `, ${repeats} of them repetitions`
  return `${folded.length} of ${folding.listed.length} steps are folded${of}; "seedbed replay --all-steps" lists them`
}
