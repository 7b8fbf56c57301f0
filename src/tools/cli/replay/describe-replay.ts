/** Describes how a replay compares with its failure. */
import type { RunResult, RunVerdict } from 'seedbed'
import type { Failure, Replay } from 'seedbed/search'
import { formatValue } from '../../../engine/input/index.js'
import { describeSkipped } from '../../../runs/scenario/index.js'
import { findIdleReason } from '../../../runs/search/idle-checks.js'
import { isOverdue } from '../../report/html/stall.js'
import { version } from '../../system/own-package.js'
import {
  formatSoftware,
  formatUnusedPlanEntries,
  formatVerdict,
  formatViolation,
} from '../output/describe.js'
import { formatLabel } from '../output/layout.js'
import { colour, print } from '../output/print.js'

/** Nodes that run another Go module, or another version of an installed program, than in the failure. */
interface ChangedSoftware {
  readonly nodes: string[]
  readonly before: string
  readonly now: string
}

/** The hash of a Go module. It also covers seedbed's changes to Go's library, so it counts only if the run differs too. */
const MODULE_HASH = /\(module \w+\)/g

function findChangedSoftware({ plan, digest }: Failure, result: RunResult): ChangedSoftware[] {
  const compared = (name: string): string => (digest === result.digest ? name.replace(MODULE_HASH, '') : name)
  const changes: ChangedSoftware[] = []
  for (const [node, before] of Object.entries(plan.software ?? {})) {
    const now = result.plan.software?.[node] ?? before
    if (compared(now) === compared(before)) continue
    const same = changes.find((one) => one.before === before && one.now === now)
    if (same === undefined) changes.push({ nodes: [node], before, now })
    else same.nodes.push(node)
  }
  return changes
}

/** Returns whether a replay passes with a different digest, and a different seedbed version may be the reason. */
export const mayDifferByVersion = (
  { writtenBy, violation }: Failure,
  { sameDigest, result }: Replay,
): boolean =>
  writtenBy !== version() &&
  !sameDigest &&
  result.verdict === 'pass' &&
  !result.skippedRules?.includes(violation.check)

function formatVersionWarning({ writtenBy }: Failure): string[] {
  const writer = writtenBy === undefined ? 'an earlier seedbed' : `seedbed ${writtenBy}`
  return [
    `${formatLabel('version')}${writer} wrote this file, and this is ${version()}.`,
    `${formatLabel('')}The run differs from the stored run, so its pass proves no fix`,
  ]
}

const OMITTED_VIOLATION_FIELDS = { details: undefined, openCalls: undefined, origin: undefined }

export function replayToJson(
  file: string,
  failure: Failure,
  { result, reproduced, sameDigest, divergence, later }: Replay,
): object {
  const { scenario, seed, mutant, verdict, digest, violations, undecided, unused } = result
  const [violation] = violations
  const changed = findChangedSoftware(failure, result)
  return {
    file,
    scenario,
    ...(mutant !== undefined && { mutant }),
    seed,
    verdict,
    reproduced,
    sameDigest,
    digest,
    violation: violation ? { ...violation, ...OMITTED_VIOLATION_FIELDS } : null,
    ...(later && { later: { ...later, ...OMITTED_VIOLATION_FIELDS } }),
    expected: { digest: failure.digest, violation: failure.violation, writtenBy: failure.writtenBy },
    divergence: divergence ?? null,
    ...(changed.length > 0 && { changedSoftware: changed }),
    ...(undecided.length > 0 && { reasons: undecided }),
    ...(unused && { unused }),
    ...(result.skippedRules && { skippedRules: result.skippedRules }),
  }
}

/** Prints the result of a replay. @param goesOn - whether a search follows the run, so that the run has no verdict of its own */
export function printReplay(failure: Failure, again: Replay, withoutMutant: boolean, goesOn: boolean): void {
  const { result, divergence } = again
  const mutant = result.mutant === undefined ? '' : ` with the mutant ${result.mutant}`
  const title = goesOn ? 'the stored plan and similar ones' : formatVerdict(result.verdict)
  print(`${colour.bold(`${result.scenario}${mutant}`)} · seed ${result.seed} · ${title}`)
  print(`  ${goesOn ? describeFixCheck(failure) : describeOutcome(failure, again, withoutMutant)}`)
  print()
  print(`${formatLabel('digest')}${result.digest}${again.sameDigest ? '' : ` (was ${failure.digest})`}`)
  if (!withoutMutant && mayDifferByVersion(failure, again)) print(formatVersionWarning(failure).join('\n'))
  for (const line of formatSoftware(result.plan.software)) print(line)
  for (const { nodes, before } of findChangedSoftware(failure, result))
    print(`${formatLabel('changed')}${nodes.join(' ')} ran ${before} when the failure was found`)
  if (result.skippedRules) print(`${formatLabel('skipped')}${describeSkipped(result.skippedRules)}`)
  if (divergence !== undefined) {
    const { index, event } = divergence
    print(
      `${formatLabel('differs')}from event ${index}${event === undefined ? ', where this run ended' : `, at ${event.at} ms`}`,
    )
    if (event !== undefined) {
      const { kind, node, peer, payload } = event
      const where = [node, peer].filter((id) => id !== undefined).join(' ')
      print(`${formatLabel('')}now ${kind}${where === '' ? '' : ` ${where}`} ${formatValue(payload)}`)
    }
  }
  for (const violation of result.violations)
    for (const line of formatViolation(
      violation,
      result.trace !== null && isOverdue(violation, result.trace),
    ))
      print(line)
  for (const reason of result.undecided) print(`${formatLabel('undecided')}${reason}`)
  // Without the mutant, other messages are sent, so entries without effect are not a mistake in the file.
  if (!withoutMutant) for (const line of formatUnusedPlanEntries(result.unused)) print(line)
}

const describeFixCheck = ({ violation }: Failure): string =>
  `this tests the fix of "${violation.check}"; the verdict comes last`

function describeOutcome(
  failure: Failure,
  { result, reproduced, sameDigest, later }: Replay,
  withoutMutant: boolean,
): string {
  const { check } = failure.violation
  if (failure.verdict === 'undecided') return describeUndecidedOutcome(result.verdict, sameDigest)
  const then = `"${check}" failed`
  if (result.skippedRules?.includes(check)) return `${then} before; now this conformance rule is skipped`
  const change = `${then} ${withoutMutant ? 'with the mutant; without it,' : 'before; now'}`
  if (result.verdict === 'pass') return `${change} ${describePass(result)}`
  if (result.verdict === 'undecided')
    return `${change} the run is undecided: ${(findIdleReason(result, check) ?? result.undecided[0]).split('\n')[0]}`
  if (later !== undefined)
    return `"${check}" fails again if the run goes on, but another check now fails first`
  if (reproduced && sameDigest) return 'reproduced: same digest, same violation'
  if (reproduced) return `"${check}" fails again, but after different events`
  return `${then} before; now it fails differently`
}

function describePass({ vacuousChecks }: RunResult): string {
  if (vacuousChecks === undefined) return 'all checks pass'
  return `it holds, and no check fails. This plan does not exercise ${vacuousChecks.map((name) => `"${name}"`).join(', ')}`
}

function describeUndecidedOutcome(verdict: RunVerdict, sameDigest: boolean): string {
  if (verdict === 'undecided')
    return sameDigest ? 'undecided again: same digest' : 'undecided again, but after different events'
  return `the run was undecided then; now ${verdict === 'pass' ? 'all checks pass' : 'it fails'}`
}
