import type { Check } from 'seedbed'
import { commitIndexWithinLog, commitsOwnTerm, committedOnQuorum } from './commitment.js'
import {
  electionSafety,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  stateMachineSafety,
} from './figure-3.js'
import { termMonotone, termsObserved, votesInOwnTerm } from './leaders.js'
import { checkList } from '../../common/kinds.js'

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
  termsObserved,
  votesInOwnTerm,
])
