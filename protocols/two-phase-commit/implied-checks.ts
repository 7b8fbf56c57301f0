/** The checks that a scenario with `twoPhaseCommit()` gets without listing them. */
import type { Check, ScenarioOptions } from 'seedbed'
import { answersShowReads, commitInvariants, recordsInvariants } from 'seedbed/protocols/atomic-commit'
import { decidersAgree } from '../atomic-commit/invariants/decisions.js'
import { ifRecovering, listsGuarantees, optionGoal, whenNoted, withGoals } from '../common/implied-checks.js'
import { checkList, guarantee } from '../common/kinds.js'
import {
  allIsForgotten,
  asksInTime,
  heuristicsAreKept,
  heuristicsAreReported,
  nothingStaysInDoubt,
} from './invariants.js'
import type { TwoPhaseSettings } from './messages.js'

/** The liveness checks wait for 5 s, which is enough for several rounds of timeouts up to this length, ms. */
const MAX_TIMEOUT = 1_000

const HEURISTIC_GOAL = optionGoal(
  'a heuristic decision',
  'Lower heuristicAfter, or add faults that keep the decision from a participant',
  whenNoted('heuristic'),
)

export function listImpliedChecks(parts: ScenarioOptions, settings: TwoPhaseSettings): readonly Check[] {
  if (!listsGuarantees(parts, [decidersAgree])) return []
  const { patience, workTimeout, inquiry, presumes, heuristicAfter } = settings
  const isQuick = Math.max(patience, workTimeout, inquiry * (heuristicAfter ?? 1)) <= MAX_TIMEOUT
  const live = (check: Check): Check[] => (isQuick ? ifRecovering(parts, guarantee(check)) : [])
  const reads =
    parts.clients && listsGuarantees(parts, recordsInvariants) ? [guarantee(answersShowReads)] : []
  if (heuristicAfter !== null)
    return [
      ...reads,
      ...withGoals([heuristicsAreKept], [HEURISTIC_GOAL]),
      ...live(heuristicsAreReported),
      ...live(nothingStaysInDoubt),
    ]
  if (!listsGuarantees(parts, commitInvariants)) return reads
  return checkList([
    ...reads,
    ...(presumes === null ? [] : live(allIsForgotten)),
    asksInTime({ within: Math.max(1_000, 4 * inquiry) }),
  ])
}
