import type { Check } from 'seedbed'
import {
  abortOnlyForCause,
  commitOnlyIfAllVotedYes,
  refusesOnlyForCause,
  votesNoOnlyForCause,
} from './causes.js'
import { answersHold, decidersAgree, decisionsAreFinal } from './decisions.js'
import { locksAreHeld, locksAreReleased, readsSeeCommits, recordsAddUp } from './records.js'
import { participantsDecide, toldUnasked } from './progress.js'
import { checkList } from '../../common/kinds.js'

/** AC1 to AC4 and correct responses to clients. These must hold even if participants wait forever. @public */
export const commitSafety: readonly Check[] = [
  decidersAgree,
  commitOnlyIfAllVotedYes,
  abortOnlyForCause,
  decisionsAreFinal,
  answersHold,
]

/** AC1 to AC5 (P. Bernstein, V. Hadzilacos & N. Goodman, _Concurrency Control and Recovery in Database Systems_, 1987, §7.3). @public */
export const commitInvariants: readonly Check[] = [...commitSafety, participantsDecide]

/** The checks of `Records` under every commit protocol: decisions must be carried out. @public */
export const recordsInvariants: readonly Check[] = checkList([
  recordsAddUp,
  locksAreHeld,
  locksAreReleased,
  readsSeeCommits,
  refusesOnlyForCause,
  votesNoOnlyForCause,
  toldUnasked,
])
