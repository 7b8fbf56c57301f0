import type { Check } from 'seedbed'
import { commitIndexWithinLog, commitsOwnTerm, committedOnQuorum } from './commitment.js'
import {
  electionSafety,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  stateMachineSafety,
} from './figure-3.js'
import { termsObserved, votesInOwnTerm } from './leaders.js'
import { termMonotone } from './terms.js'
import { checkList } from '../../common/kinds.js'
import { oneVotePerTerm } from './votes.js'

/** The safety properties of Figure 3 and related rules of the paper. Each must hold after every event. @public */
export const raftInvariants: readonly Check[] = checkList([
  electionSafety,
  leaderAppendOnly,
  logMatching,
  leaderCompleteness,
  stateMachineSafety,
  committedOnQuorum,
  commitIndexWithinLog,
  termMonotone,
  commitsOwnTerm,
  oneVotePerTerm,
  termsObserved,
  votesInOwnTerm,
])
