/** The rules for the verdict of a campaign. Exit codes, tests and reports only display their result. */
import type { RunSummary, RunVerdict } from '../run/run-result.js'
import {
  type CampaignResult,
  countKeptRuns,
  unjudged,
  unreached,
  findUnreachedDatabases,
} from './campaign-result.js'
import { formatGap, type Gap, mergeGaps } from '../../engine/input/gap.js'

/** A reason why a campaign has not passed. @public */
export interface Reason {
  /** `unknown-field`: a check reads a member's field only in the wrong place, such as `n1.leads` for `n1.view.leads`. */
  readonly kind:
    | 'violation'
    | 'outage'
    | 'unreached-state'
    | 'undecided-run'
    | 'idle-check'
    | 'idle-story'
    | 'gap'
    | 'unknown-field'
    | 'unreached-database'
    | 'cut-short'
  readonly verdict: 'fail' | 'undecided'
  readonly message: string
  /** The gap, if `kind` is `gap`. */
  readonly gap?: Gap
}

/** The facts about a campaign that its runs do not show. */
export interface VerdictContext {
  /** The single-node outage tests that failed, such as `db is cut off`, except those that the user has accepted as known failures. */
  readonly outages?: readonly string[]
  /** The reason why requested seeds have not run. */
  readonly cutShort?: string | undefined
  /** The result in which all `sometimes` states and databases must have been reached. Absent if the campaign ended too early to tell. */
  readonly coverage?: CampaignResult | undefined
}

/** Returns the reasons why a campaign has not passed. Reasons with the verdict `fail` come before those with `undecided`. */
export function getVerdictReasons(
  result: CampaignResult,
  { outages = [], cutShort, coverage }: VerdictContext = result.interrupted
    ? { cutShort: 'the campaign ended before all its seeds had run' }
    : { coverage: result },
): Reason[] {
  const failures = [
    ...getRunReasons(result.failures),
    ...outages.map((outage) => createFailReason('outage', `the service fails when ${outage}`)),
  ]
  const all = [
    ...failures,
    // Report unreached `sometimes` states only if nothing failed. A failing run ends early, which alone may explain a missing state.
    ...(coverage === undefined || deriveVerdict(failures) === 'fail' ? [] : findCoverageGaps(coverage)),
    ...(result.misplacedFields ?? []).map((text) => createUndecidedReason('unknown-field', text)),
    ...mergeGaps(
      [result.gaps, deriveVerdict(failures) === 'fail' ? [] : coverage?.idle],
      result.untested,
    ).map((gap) => ({ ...createUndecidedReason('gap', formatGap(gap)), gap })),
    ...(cutShort === undefined ? [] : [createUndecidedReason('cut-short', cutShort)]),
  ]
  if (all.length === 0 && result.runs === 0)
    return [createUndecidedReason('cut-short', 'the campaign has made no run')]
  return all.sort((a, b) => Number(b.verdict === 'fail') - Number(a.verdict === 'fail'))
}

export function deriveVerdict(reasons: readonly Reason[]): RunVerdict {
  if (reasons.length === 0) return 'pass'
  return reasons.some(({ verdict }) => verdict === 'fail') ? 'fail' : 'undecided'
}

/** Returns a reason for the first run that violates each check, and for the first undecided run. */
export function getRunReasons(
  runs: readonly Pick<RunSummary, 'seed' | 'verdict' | 'violations' | 'undecided'>[],
): Reason[] {
  const byCheck = new Map<string | undefined, Reason>()
  for (const {
    seed,
    verdict,
    violations,
    undecided: [why],
  } of runs) {
    const violation = verdict === 'fail' ? violations[0] : undefined
    if (verdict === 'pass' || byCheck.has(violation?.check)) continue
    byCheck.set(
      violation?.check,
      violation === undefined
        ? createUndecidedReason('undecided-run', `seed ${seed}: ${why}`)
        : createFailReason('violation', `seed ${seed} violates ${violation.check}: ${violation.message}`),
    )
  }
  return [...byCheck.values()]
}

/** Returns what the runs have left untested. */
export function findCoverageGaps(result: CampaignResult): Reason[] {
  const states = unreached(result)
  const never = (state: string): string => `none of ${result.runs} runs reached ${state}`
  const idle = unjudged(result).filter((state) => !states.includes(state))
  return [
    ...states.map((state) =>
      createFailReason('unreached-state', `${never(state)}: the campaign does not test what it claims to`),
    ),
    ...idle.map((state) =>
      createUndecidedReason('idle-check', `${never(state)}: a check had nothing to judge`),
    ),
    ...describeExcessDiscards(result).map((text) => createUndecidedReason('idle-story', text)),
    ...describeUnknownWorkload(result).map((text) => createUndecidedReason('idle-check', text)),
    ...findUnreachedDatabases(result).map((node) =>
      createUndecidedReason(
        'unreached-database',
        `no request reached ${node}, so its faults tested nothing. Send requests that use it, with a login if they need one. ` +
          `If this is expected, add smokeTest({ optional: ['${node}'] }) to the checks, or use seedbed node --optional ${node}`,
      ),
    ),
  ]
}

const describeUnknownWorkload = ({ operations, unknownCommand }: CampaignResult): string[] =>
  operations.ok === 0 && unknownCommand !== undefined
    ? [`no operation succeeded, and the state machine ${unknownCommand}. Change the workload`]
    : []

/** At least one in this many seeds must not be discarded by `sim.assume`. */
const MAX_SEEDS_PER_KEPT_RUN = 10

const describeExcessDiscards = (result: CampaignResult): string[] =>
  countKeptRuns(result) * MAX_SEEDS_PER_KEPT_RUN < result.runs
    ? [
        `sim.assume has discarded ${result.discarded} of ${result.runs} seeds, and at least one in ${MAX_SEEDS_PER_KEPT_RUN} must be left. Let the story bring about its premise, for example with sim.until`,
      ]
    : []

const createFailReason = (kind: Reason['kind'], message: string): Reason => ({
  kind,
  verdict: 'fail',
  message,
})
const createUndecidedReason = (kind: Reason['kind'], message: string): Reason => ({
  kind,
  verdict: 'undecided',
  message,
})
