/** The checks that a scenario with `multiPaxos()` and `multiPaxosInvariants()` gets without listing them. */
import type { Check, ScenarioOptions } from 'seedbed'
import { listsGuarantees, optionGoal, withGoals } from '../common/implied-checks.js'
import { checkList } from '../common/kinds.js'
import { CHANGE_GOAL, listLogGuarantees } from '../replicated-log/implied-checks.js'
import { multiPaxosInvariants, serverOn } from './invariants.js'
import type { MultiPaxosSettings } from './options.js'
import { requestsProposed } from './requests-proposed.js'
import { votesDropped } from './votes-dropped.js'

const SNAPSHOT_GOAL = optionGoal('a snapshot taken', 'Lower snapshotThreshold, or add operations', (run) => ({
  end: () => run.nodes.some((node) => Boolean(serverOn(node)?.snapshotSlot)),
}))

export function listImpliedChecks(parts: ScenarioOptions, settings: MultiPaxosSettings): readonly Check[] {
  if (!listsGuarantees(parts, multiPaxosInvariants())) return []
  const hasLearners = settings.members < parts.servers.count && settings.quorums === undefined
  const goals = [
    ...(settings.snapshotThreshold > 0 ? [SNAPSHOT_GOAL] : []),
    ...(hasLearners ? [CHANGE_GOAL] : []),
  ]
  return checkList([
    ...withGoals(listLogGuarantees(parts, settings.heartbeat), goals),
    // After a change of members, a leader may wait for the promises of new acceptors.
    ...(hasLearners || parts.clients?.workload.fit !== undefined ? [] : [requestsProposed]),
    ...(settings.snapshotThreshold > 0 ? [votesDropped] : []),
  ])
}
