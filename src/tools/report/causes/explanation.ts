import type { Violation } from '../../../checks/check/index.js'
import { Excerpt, type Trace } from '../../../engine/trace/index.js'
import type { RunResult } from '../../../runs/run/index.js'
import { momentsOf } from '../html/focus.js'
import { stallOf } from '../html/stall.js'
import { type Cycle, cycleOf } from './cycle.js'
import { type Past, pastOf } from './past.js'
import { selectSteps } from './select-steps.js'
import { listSteps, type StepList } from './step-list.js'
import { findSourceLines, type SourceLine } from './source-lines.js'
import { type Step, Steps } from './steps.js'
import { wireOf, type Wire } from '../trace-reader.js'

/** The steps that explain the violation of a run, and what is needed to describe them. */
export interface Explanation extends StepList {
  readonly violation: Violation
  /** The trace to which the events of the steps refer. */
  readonly trace: Trace
  readonly wire: Wire
  readonly run: Steps
  readonly past: Past
  readonly lineOf: (step: Step) => SourceLine | undefined
  /** The steps to show, in the order of time. */
  readonly shown: readonly Step[]
  /** Whether every step and every effect is wanted. */
  readonly hasAll: boolean
  /** Whether the time limit of a liveness check has passed. */
  readonly isStuck: boolean
  /** What a stuck system repeats. */
  readonly cycle: Cycle | undefined
}

/** The largest number of events to read. In a longer trace, those near the violation are read. */
const MOST_READ = 100_000

/** Divides a run into steps. @throws RangeError if the run has no trace */
export function stepsOf(result: RunResult): Pick<Explanation, 'trace' | 'wire' | 'run'> {
  const whole = wholeOf(result)
  const trace = whole.length > MOST_READ ? Excerpt.of(whole, momentsOf(result)) : whole
  const wire = wireOf(trace)
  return { trace, wire, run: new Steps(trace, wire, Boolean(result.plan.splits?.length)) }
}

function wholeOf({ trace }: RunResult): Trace {
  if (trace !== null) return trace
  throw new RangeError('the events of a run need its trace: run(scenario, { seed, trace: true })')
}

/**
 * Explains the first violation of a run; returns undefined for a run without a violation.
 *
 * @param options - `most` is the largest number of steps
 * @throws RangeError if the run has no trace
 */
export function explain(
  result: RunResult,
  { most }: { readonly most?: number | undefined } = {},
): Explanation | undefined {
  wholeOf(result)
  const [violation] = result.violations
  if (violation === undefined) return undefined
  let analysis = analyses.get(result)
  if (analysis?.violation !== violation) analyses.set(result, (analysis = analysed(result, violation)))
  const hasAll = most === Infinity
  return { ...analysis, shown: hasAll ? analysis.complete : selectSteps(analysis, most), hasAll }
}

export type Analysis = Omit<Explanation, 'shown' | 'hasAll'>

/** The list of steps, the experiments and the pictures of a run all begin with the same analysis, which takes far longer than the run. */
const analyses = new WeakMap<RunResult, Analysis>()

function analysed(result: RunResult, violation: Violation): Analysis {
  const { trace, wire, run } = stepsOf(result)
  const isStuck = isOverdue(violation, trace)
  const past = pastOf(run.all, result, violation, isStuck)
  const list = listSteps(run, past, result.plan)
  const end = violation.at ?? result.virtualMs
  const cycle = isStuck
    ? cycleOf(list.listed, trace.processes.fairPhase!.from, end, run.serverIds)
    : undefined
  return { violation, trace, wire, run, past, ...list, lineOf: findSourceLines(trace, run), isStuck, cycle }
}

/** A liveness check may also report a violation of safety, which it does before its time limit. */
function isOverdue(violation: Violation, { processes: { liveness, fairPhase } }: Trace): boolean {
  const within = liveness.get(violation.check)
  if (within === undefined || fairPhase === undefined) return false
  return stallOf(violation) !== undefined || (violation.at ?? Infinity) >= fairPhase.from + within
}
