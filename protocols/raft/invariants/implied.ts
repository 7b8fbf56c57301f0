/** The checks that a scenario with `raft()` and `raftInvariants` gets without listing them. */
import type { Check, ScenarioOptions } from 'seedbed'
import { listsGuarantees, withGoals } from '../../common/implied-checks.js'
import { checkList, guarantee } from '../../common/kinds.js'
import { findClientOptions, listLogGuarantees } from '../../replicated-log/implied-checks.js'
import { logStaysShort } from '../../replicated-log/progress.js'
import type { RaftSettings } from '../options.js'
import { raftInvariants } from './index.js'
import { leaderHearsMajority, requestsTakenUp, votersWait } from './leaders.js'
import { changesMade, handsOver, oneChangeAtATime, removedLeadersLeave } from './membership.js'
import { listOptionGoals } from './option-goals.js'
import { createReadTest, leasedReadsConfirmed, readsAnswered, readsConfirmed, sessionsLast } from './reads.js'
import { snapshotsMatchLog } from './snapshots.js'

/** With the default latency, a transfer ends within this time, ms. So no timeout or retry that is at least as long interrupts it. */
const TRANSFER_TIME = 80

export function listImpliedChecks(parts: ScenarioOptions, settings: RaftSettings): readonly Check[] {
  if (!listsGuarantees(parts, raftInvariants)) return []
  const { heartbeat, electionTimeout, sessionTimeout, membership } = settings
  return checkList([
    ...withGoals(listLogGuarantees(parts, heartbeat), listOptionGoals(settings)),
    votersWait({ timeout: electionTimeout[0] }),
    ...(sessionTimeout > 0 ? [guarantee(sessionsLast({ timeout: sessionTimeout }))] : []),
    ...listReadChecks(parts, settings),
    ...listSnapshotChecks(settings),
    ...(membership === 'fixed' ? listFixedMemberChecks(parts, settings) : listChangeChecks(parts, settings)),
  ])
}

function listReadChecks(parts: ScenarioOptions, settings: RaftSettings): Check[] {
  const { reads, electionTimeout, clockDriftBound, membership, stateMachine } = settings
  if (reads === 'log') return [requestsTakenUp]
  const lease = electionTimeout[0] / clockDriftBound
  const confirmed = reads === 'lease' ? leasedReadsConfirmed({ lease }) : readsConfirmed
  // These rules count a majority of all servers.
  const rules = membership === 'fixed' ? [confirmed] : []
  const client = findClientOptions(parts)
  if (client === undefined || parts.network?.links !== undefined) return rules
  // A client may try every server before it reaches the leader.
  const within = (parts.servers.count + 1) * client.retry[1] + 2 * electionTimeout[1]
  const monitor: Check['monitor'] = (run) =>
    readsAnswered({ within, isRead: createReadTest(stateMachine) }).monitor(run)
  return [...rules, { name: 'reads-answered', kind: 'guarantee', monitor }]
}

const listSnapshotChecks = ({ snapshotThreshold }: RaftSettings): Check[] =>
  snapshotThreshold > 0 ? [logStaysShort({ entries: 50 + 3 * snapshotThreshold })] : []

function listFixedMemberChecks(parts: ScenarioOptions, settings: RaftSettings): Check[] {
  const [shortest, longest] = settings.electionTimeout
  const checks = settings.checkQuorum ? [guarantee(leaderHearsMajority({ within: 3 * longest }))] : []
  const retry = findClientOptions(parts)?.retry[0] ?? 0
  const isFast = (parts.network?.latency ?? parts.network?.links) === undefined
  const hasOperator = parts.clients !== undefined && 'isOperatorCommand' in parts.clients.process
  if (!hasOperator || !isFast || Math.min(shortest, retry) < TRANSFER_TIME) return checks
  return [...checks, handsOver({ within: longest + 100, settled: longest, isCalmOnly: true })]
}

const listChangeChecks = ({ clients }: ScenarioOptions, { electionTimeout }: RaftSettings): Check[] => [
  oneChangeAtATime,
  ...(clients ? [changesMade] : []),
  snapshotsMatchLog,
  removedLeadersLeave({ within: Math.max(1_000, 4 * electionTimeout[1]) }),
]
