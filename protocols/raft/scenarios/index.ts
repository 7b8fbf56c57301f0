import {
  raftChangeUndone,
  raftExchange,
  raftMembershipPartition,
  raftReplacement,
} from './stories/membership.js'
import {
  raftClockDrift,
  raftClockJump,
  raftSlowDisk,
  raftSnapshotCrash,
  raftStaleReads,
} from './stories/clocks-and-disks.js'
import {
  raftFigure8,
  raftLeaderCrash,
  raftLeadsAgain,
  raftRollingRestart,
  raftSplitVote,
} from './stories/elections.js'
import { raftLateOrders, raftLateReplies, raftLateRounds, raftSlowAnswers } from './stories/late-messages.js'
import { raftElections, raftHandovers, raftRejoin, raftTransfers } from './elections.js'
import { raftFull, raftSessions, raftSnapshots } from './storage.js'
import { raftKv } from './raft-kv.js'
import { raftPlain } from './raft-plain.js'
import { raftLeases, raftReads } from './reads.js'
import { raftMembership } from './raft-membership.js'

export {
  raftChangeUndone,
  raftClockDrift,
  raftClockJump,
  raftExchange,
  raftFigure8,
  raftLateOrders,
  raftLateReplies,
  raftLateRounds,
  raftLeaderCrash,
  raftLeadsAgain,
  raftMembershipPartition,
  raftReplacement,
  raftRollingRestart,
  raftSlowAnswers,
  raftSlowDisk,
  raftSnapshotCrash,
  raftSplitVote,
  raftStaleReads,
}

/** Short scenarios, each for one known problem. @internal */
export const raftStories = [
  raftChangeUndone,
  raftClockDrift,
  raftClockJump,
  raftExchange,
  raftFigure8,
  raftLateOrders,
  raftLateReplies,
  raftLateRounds,
  raftLeaderCrash,
  raftLeadsAgain,
  raftMembershipPartition,
  raftReplacement,
  raftRollingRestart,
  raftSlowAnswers,
  raftSlowDisk,
  raftSnapshotCrash,
  raftSplitVote,
  raftStaleReads,
] as const

export {
  raftElections,
  raftFull,
  raftHandovers,
  raftKv,
  raftLeases,
  raftMembership,
  raftPlain,
  raftReads,
  raftRejoin,
  raftSessions,
  raftSnapshots,
  raftTransfers,
}

/** All scenarios of Raft. @internal */
export const raftScenarios = [
  raftKv,
  raftPlain,
  raftElections,
  raftRejoin,
  raftSnapshots,
  raftReads,
  raftLeases,
  raftTransfers,
  raftHandovers,
  raftMembership,
  raftSessions,
  raftFull,
  ...raftStories,
] as const
