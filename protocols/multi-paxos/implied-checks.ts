/** The checks that a scenario with `multiPaxos()` and `multiPaxosInvariants()` gets without listing them. */
import type { Check, ScenarioOptions } from 'seedbed'
import { listsGuarantees } from '../common/implied-checks.js'
import { checkList } from '../common/kinds.js'
import { listLogGuarantees } from '../replicated-log/implied-checks.js'
import { multiPaxosInvariants } from './invariants.js'
import type { MultiPaxosSettings } from './options.js'
import { requestsProposed } from './requests-proposed.js'
import { votesDropped } from './votes-dropped.js'

export function listImpliedChecks(parts: ScenarioOptions, settings: MultiPaxosSettings): readonly Check[] {
  if (!listsGuarantees(parts, multiPaxosInvariants())) return []
  return checkList([
    ...listLogGuarantees(parts, settings.heartbeat),
    requestsProposed,
    ...(settings.snapshotThreshold > 0 ? [votesDropped] : []),
  ])
}
