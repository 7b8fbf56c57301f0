import type { Scenario } from 'seedbed'
import { families } from './families.js'
import { abdRegister, abdRegisterOneRound } from '../protocols/abd-register/scenarios.js'
import { bank } from './bank/index.js'
import { fastPaxosRegisters } from '../protocols/fast-paxos/scenarios.js'
import { growing } from './growing/index.js'
import { shop } from './shop/index.js'
import { flashSale } from './flash-sale/index.js'
import { mapReduce } from './map-reduce/index.js'
import { parcels } from './parcels/index.js'
import { devices } from './devices/index.js'
import { tccBookings } from '../protocols/tcc/scenarios.js'

export {
  raftChangeUndone,
  raftClockDrift,
  raftClockJump,
  raftElections,
  raftExchange,
  raftFigure8,
  raftFull,
  raftHandovers,
  raftKv,
  raftLateOrders,
  raftLateReplies,
  raftLateRounds,
  raftLeaderCrash,
  raftLeadsAgain,
  raftLeases,
  raftMembership,
  raftMembershipPartition,
  raftPlain,
  raftReads,
  raftRejoin,
  raftReplacement,
  raftRollingRestart,
  raftSessions,
  raftSlowAnswers,
  raftSlowDisk,
  raftSnapshotCrash,
  raftSnapshots,
  raftSplitVote,
  raftStaleReads,
  raftTransfers,
} from '../protocols/raft/scenarios/index.js'
export {
  duellingProposers,
  multiPaxosFlexible,
  multiPaxosKv,
  multiPaxosLateAcceptances,
  multiPaxosLeaders,
  multiPaxosLostAnswers,
  multiPaxosMembership,
} from '../protocols/multi-paxos/scenarios/index.js'
export { zabKv, zabLeaders } from '../protocols/zab/scenarios.js'
export {
  zookeeper,
  zookeeperLock,
  zookeeperStaleRead,
  zookeeperTwoLeaders,
  zookeeperOrphan,
  zookeeperNodeExists,
} from '../protocols/zookeeper/scenarios/index.js'
export { broadcast, crdtCounters, crdtMap } from '../protocols/gossip/scenarios.js'
export {
  primaryBackup,
  primaryBackup43Seconds,
  primaryBackupAsync,
  primaryBackupEmptyRestart,
  primaryBackupSemiSync,
} from '../protocols/primary-backup/scenarios.js'
export { chainReplication, craq } from '../protocols/chain-replication/scenarios.js'
export {
  leaderLease,
  leaseLock,
  lockDeadSession,
  lockLateGrant,
  lockPause,
  lockService,
  lockSlowClock,
  lockWritersClock,
  redlock,
  redlockRace,
} from '../protocols/locks/scenarios/index.js'
export { shardedBank, shardedKv, shardMovedBack } from '../protocols/shards/scenarios.js'
export {
  consumerGroups,
  consumerGroupsSlowMessage,
  consumerGroupsTransactions,
  partitionedLog,
  partitionedLogCompacted,
  partitionedLogElections,
  partitionedLogLastReplica,
  partitionedLogRetention,
} from '../protocols/partitioned-log/scenarios/index.js'
export {
  commitWait,
  commitWaitCausalReverse,
  commitWaitTransfers,
} from '../protocols/commit-wait/scenarios.js'
export {
  gateway,
  gatewayCancelledLeader,
  gatewayEarlyToken,
  gatewaySharedConnection,
} from '../protocols/gateway/scenarios.js'
export { cachedStore, cachedStoreLateFill, cachedStoreReplica } from '../protocols/cache/scenarios.js'
export {
  balancedCalls,
  balancedPanic,
  balancedSlowHost,
  balancedSmallCluster,
} from '../protocols/load-balancer/scenarios.js'
export { heartbeats, swim } from '../protocols/failure-detection/scenarios.js'
export {
  orchestratorAutoscaling,
  orchestratorControlPlaneOutage,
  orchestratorCronJobs,
  orchestratorDrain,
  orchestratorRollingUpdate,
  orchestratorStrategies,
  orchestratorTimeTravel,
  orchestratorTrial,
} from '../protocols/orchestrator/scenarios/index.js'
export {
  deploySchemaChange,
  meshExpiredCertificates,
  meshPartialConfig,
} from '../protocols/mesh/scenarios.js'
export { registry, registryDns, registryScaleDown, registryZombie } from '../protocols/registry/scenarios.js'
export {
  halfMessage,
  ledgerFencing,
  outboxLostSlot,
  outboxRelays,
  outboxSkippedRow,
} from '../protocols/outbox/scenarios.js'
export {
  replicaSetCausalSession,
  replicaSetPriority,
  replicaSetRollback,
} from '../protocols/replica-set/scenarios.js'
export {
  bftAgreement,
  bftFiveServers,
  bftHotStuff,
  bftIdleServers,
  bftLockedApart,
  bftLyingServer,
  bftSlowNetwork,
  bftTwinLeader,
  bftWithheldCertificates,
} from '../protocols/byzantine/scenarios.js'
export { chainDoubleSpend, chainMiningPower } from '../protocols/proof-of-work/scenarios.js'
export { streamExactlyOnce, streamLateData } from '../protocols/stream/scenarios.js'
export { fileSystemDeadWriter } from '../protocols/file-system/scenarios.js'
export { workQueue, workQueueStalled } from '../protocols/work-queue/scenarios.js'
export { cap, replicatedKv } from '../protocols/replicated-log/scenarios.js'
export {
  deletedRecordReturns,
  quorumStore,
  quorumStoreMembers,
  quorumStoreSiblings,
  quorumStoreSloppy,
} from '../protocols/quorum-store/scenarios.js'
export { paxosRegisters, paxosTwoMajorities } from '../protocols/paxos/scenarios.js'
export {
  twoPhaseCommit,
  twoPhaseCommitBlocked,
  twoPhaseCommitColocated,
  twoPhaseCommitCooperative,
  twoPhaseCommitHeuristic,
  twoPhaseCommitPresumedAbort,
  twoPhaseCommitPresumedCommit,
  twoPhaseCommitPresumedNothing,
} from '../protocols/two-phase-commit/scenarios.js'
export { threePhaseCommit, threePhaseCommitSplit } from '../protocols/three-phase-commit/scenarios.js'
export {
  paxosCommit,
  paxosCommitCalm,
  paxosCommitLeaderDies,
  paxosCommitTwoMajorities,
} from '../protocols/paxos-commit/scenarios.js'
export {
  sagaChoreographed,
  sagaDirtyRead,
  sagaForwardRecovery,
  sagaOrders,
} from '../protocols/saga/scenarios.js'
export { breakerPlain, lateCancels, resilientCalls, retryStorm } from '../protocols/resilience/scenarios.js'
export { abdRegister, abdRegisterOneRound, bank, fastPaxosRegisters, shop, tccBookings }
export { devices, flashSale, growing, mapReduce, parcels }
export { pageCache, pageCacheNewRule } from './page-cache/index.js'
export { trading, tradingReusedFlag } from './trading/index.js'
export { explorables } from './explorables.js'
export { mutants } from './mutants.js'

/** All scenarios that the command runs by name. @public */
export const scenarios: readonly Scenario[] = families.flatMap((family) => family.scenarios)
