import type { Violation } from '../../../checks/check/index.js'
import { Excerpt, type Trace } from '../../../engine/trace/index.js'
import type { RunResult } from '../../../runs/run/index.js'
import { momentsOf } from '../html/focus.js'
import { Folding, type Limits } from './fold.js'
import { type Past, pastOf } from './past.js'
import { findSourceLines, type SourceLine } from './source-lines.js'
import { type Message, type Step, Steps } from './steps.js'
import { wireOf, type Wire } from '../trace-reader.js'

/** The steps that explain the violation of a run, and what is needed to describe them. */
export interface Explanation {
  readonly violation: Violation
  /** The trace to which the events of the steps refer. */
  readonly trace: Trace
  readonly wire: Wire
  readonly run: Steps
  readonly past: Past
  readonly folding: Folding
  /** The steps that get a row in a complete list. */
  readonly listed: readonly Step[]
  /** Returns whether a message has taken far longer than the others, or the plan has delayed it. */
  readonly isLate: (message: Message) => boolean
  readonly lineOf: (step: Step) => SourceLine | undefined
  /** The steps to show, in the order of time. */
  readonly shown: readonly Step[]
  /** Whether every step and every effect is wanted. */
  readonly hasAll: boolean
  /** Whether a check has waited in vain after the faults had ended. */
  readonly isStuck: boolean
}

const DEFAULT_LIMITS: Limits = { whole: 32, most: 72, withSenders: 300 }
/** The final state and the cycle explain most of a failure of liveness. */
const LIMITS_IF_STUCK: Limits = { whole: 32, most: 32, withSenders: 300 }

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
 * @throws RangeError if the run has no trace
 */
export function explain(result: RunResult, limits?: Limits): Explanation | undefined {
  wholeOf(result)
  const [violation] = result.violations
  if (violation === undefined) return undefined
  let analysis = analyses.get(result)
  if (analysis?.violation !== violation) analyses.set(result, (analysis = analysed(result, violation)))
  const shown = analysis.folding.shown(limits ?? (analysis.isStuck ? LIMITS_IF_STUCK : DEFAULT_LIMITS))
  return { ...analysis, shown, hasAll: limits?.most === Infinity }
}

type Analysis = Omit<Explanation, 'shown' | 'hasAll'>

/** The list of steps, the experiments and the pictures of a run all begin with the same analysis, which takes far longer than the run. */
const analyses = new WeakMap<RunResult, Analysis>()

function analysed(result: RunResult, violation: Violation): Analysis {
  const { trace, wire, run } = stepsOf(result)
  const past = pastOf(run.all, result, violation)
  const { liveness, fairPhase } = trace.processes
  const isStuck = past.ends.length === 0 && fairPhase !== undefined && liveness.includes(violation.check)
  const folding = new Folding(run, past, result.plan)
  const isLate = (message: Message): boolean => folding.isLate(message)
  const lineOf = findSourceLines(trace, run)
  return { violation, trace, wire, run, past, folding, listed: folding.listed, isLate, lineOf, isStuck }
}
