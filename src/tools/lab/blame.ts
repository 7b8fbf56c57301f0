/** Tells the mistakes of a solution from the errors of its lab. An error costs points only if further runs show that the solution has caused it. */
import type { Violation } from '../../checks/check/index.js'
import type { ProcessFactory } from '../../engine/kernel/index.js'
import { isThrownError } from '../../runs/run/error-origin.js'
import { run, type RunResult } from '../../runs/run/index.js'
import { formatThrown } from '../../runs/run/violations.js'
import { OVERTIME } from './conversation.js'
import type { Lab } from './lab.js'
import { listPositions, ObservedRun, type Test } from './observed-run.js'

/** The number of the last reads of a solution's values that are tested as the cause of an error. */
const MAX_TESTED_READS = 30

/** The factor by which a conversation that has not ended gets more time. */
const PATIENCE = 10

/** A run that has not passed. */
export interface LostRun {
  readonly test: Test
  readonly server: ProcessFactory
  readonly result: RunResult
  readonly staff: Lab['staff']
  /** Returns whether the solution lacks a field of the task in this run. */
  readonly lacksField: () => Promise<boolean>
}

/** Returns the violation to explain. An error of the solution comes first, because other violations of its run follow from it. */
export const causeOf = ({ violations }: RunResult): Violation =>
  violations.find(({ check }) => check === 'no-uncaught-errors') ?? violations[0]

/** Returns whether a run has ended with an error, rather than with the verdict of a check. A failed assertion is a verdict. */
export function endsWithError(result: RunResult): boolean {
  if (result.verdict !== 'fail') return false
  const cause = causeOf(result)
  if (['determinism', 'handlers-return'].includes(cause.check)) return cause.node !== undefined
  const isVerdict = / threw:? (\w*AssertionError|BrokenRule|Error: expect\()/.test(cause.message)
  return isThrownError(cause) && !isVerdict
}

/** Returns whether a run has ended with an undefined name, which no solution can cause in the code of a lab. */
const endsWithReferenceError = (result: RunResult): boolean =>
  endsWithError(result) && / threw:? (\w+)/.exec(causeOf(result).message)?.[1] === 'ReferenceError'

/**
 * Returns the error of a script, a check or a client that counts against the solution, if the run is lost through one.
 *
 * @throws Error if the run is lost through an error of the lab
 */
export async function findTestError(lost: LostRun): Promise<string | undefined> {
  const { test, server, result } = lost
  if (!endsWithError(result)) return findOvertimeError(lost)
  const observed = new ObservedRun()
  await observed.repeat(test, server, result)
  if (isOwnError(result, observed)) return undefined
  const { message } = causeOf(result)
  if (!endsWithReferenceError(result) && (await isCausedBySolution(lost, observed))) return message
  throw new Error(`the lab has an error: ${message}`)
}

/** Repeats a run with the staff's solution. Returns undefined if there is none: students and browsers do not get its files. */
async function runStaffSolution({ test, staff, result }: LostRun): Promise<RunResult | undefined> {
  let solution: ProcessFactory | undefined
  try {
    solution = (await staff?.())?.solution
  } catch {
    return undefined
  }
  return solution && run(test(solution), { seed: result.seed, plan: result.plan, quiet: true })
}

/** The same run with the staff's solution decides. Without it, the error must come from a value or a silence of the solution. */
async function isCausedBySolution(lost: LostRun, observed: ObservedRun): Promise<boolean> {
  const { result } = lost
  const ofStaff = await runStaffSolution(lost)
  // A misspelt function may be in a branch that only another correct solution reaches.
  const callsNoFunction = / threw:? TypeError: .* is not a (function|constructor)/.test(
    causeOf(result).message,
  )
  if (ofStaff?.verdict === 'pass' && !callsNoFunction) return true
  if (ofStaff !== undefined && endsWithError(ofStaff)) return false
  return (
    // With faults, even a correct server may not answer.
    (observed.callErrors.has(observed.failure?.error) && result.plan.faults.length === 0) ||
    (causeOf(result).message.includes('TypeError') && (await lost.lacksField())) ||
    isThrownAtSolutionValue(lost, observed)
  )
}

/** Returns whether the solution itself has thrown the error, or has sent a message to a node that takes none. */
function isOwnError(result: RunResult, { nodes, solutionErrors }: ObservedRun): boolean {
  const cause = causeOf(result)
  const { check, node = '', message } = cause
  if ([...solutionErrors].some((error) => message.includes(formatThrown(error)))) return true
  if (check !== 'no-uncaught-errors' && isThrownError(cause)) return false
  return nodes.has(node) || nodes.has(/^\S+ got a message from (\S+), but/.exec(message)?.[1] ?? '')
}

/** Returns whether the expression that has thrown operates on a value of the solution: a stand-in for that value is used at the same position. */
async function isThrownAtSolutionValue(
  { test, server, result }: LostRun,
  { failure }: ObservedRun,
): Promise<boolean> {
  const position = listPositions(failure?.error).at(0)
  if (failure === undefined || position === undefined) return false
  const { reads } = failure
  for (let replacedRead = reads; replacedRead > Math.max(0, reads - MAX_TESTED_READS); replacedRead--) {
    const observed = new ObservedRun({ replacedRead })
    // A script may also return the stand-in, which ends the run without a result.
    await observed.repeat(test, server, result).catch(() => undefined)
    if (observed.standInUse?.includes(position) === true) return true
  }
  return false
}

/** Like `findTestError`, for a conversation that has not ended. A solution that passes with more time is only slow. */
async function findOvertimeError(lost: LostRun): Promise<string | undefined> {
  const { test, server, result } = lost
  const overtime = result.undecided.find((reason) => reason.startsWith(OVERTIME))
  if (result.verdict !== 'undecided' || overtime === undefined) return undefined
  const observed = new ObservedRun({ patience: PATIENCE })
  const longer = await observed.repeat(test, server, result)
  const keepsWaiting = longer.verdict === 'undecided' && observed.observedUntil > result.virtualMs
  const breaksRule = longer.verdict === 'fail' && (!endsWithError(longer) || isOwnError(longer, observed))
  if (keepsWaiting || breaksRule) return undefined
  const mayBeWrong = longer.verdict !== 'pass' && !endsWithReferenceError(longer)
  if (mayBeWrong && (await runStaffSolution(lost))?.verdict === 'pass') return overtime
  throw new Error(`the lab has an error: ${overtime}. Shorten its script, or raise its option longest`)
}
