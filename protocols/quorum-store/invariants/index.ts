import type { Check } from 'seedbed'
import { neverOlder, quorumRequestsAsAsked, quorumWritesSurvive } from './requests.js'
import { confirmedWritesAreKept, exchangesGoBothWays, hintsArrive } from './replicas.js'
import {
  membersAreRemembered,
  replacedVersionsVanish,
  replicasConverge,
  replicasKeepComparing,
  tombstonesArePurged,
} from './convergence.js'
import { checkList, guarantee } from '../../common/kinds.js'
import { requireAntiEntropy } from '../../common/anti-entropy-limit.js'

/** Checks that a quorum read shows the record of an earlier read or a newer one. This needs repair before the answer. @internal */
export const readsNeverGoBack: Check = guarantee(neverOlder('reads-never-go-back', (f) => f === 'get'))

/** Checks that a read shows earlier acknowledged writes, or something newer. This needs R + W > N. @internal */
export const readsSeeAcknowledgedWrites: Check = guarantee(
  neverOlder('reads-see-acknowledged-writes', (f) => f === 'put' || f === 'delete'),
)

/**
 * Checks that a deleted record does not return. This needs each replica to learn of the deletion while the tombstone exists.
 * @internal
 */
export const deletedStaysDeleted: Check = guarantee(
  neverOlder('deleted-stays-deleted', (f) => f === 'delete'),
)

export {
  confirmedWritesAreKept,
  exchangesGoBothWays,
  hintsArrive,
  membersAreRemembered,
  quorumRequestsAsAsked,
  quorumWritesSurvive,
  replacedVersionsVanish,
  replicasConverge,
  replicasKeepComparing,
  tombstonesArePurged,
}

/** The checks that hold for any quorum sizes. @public */
export const eventualInvariants: readonly Check[] = checkList([
  quorumWritesSurvive,
  quorumRequestsAsAsked,
  exchangesGoBothWays,
  requireAntiEntropy(replicasConverge, (count) => 2 * (count - 1)),
  replicasKeepComparing,
])

/** Checks for stores whose records stay at their servers, in addition to `eventualInvariants`. @internal */
export const steadyInvariants: readonly Check[] = checkList([confirmedWritesAreKept, hintsArrive])

/** The checks for overlapping quorums with repair before the answer. @public */
export const quorumInvariants: readonly Check[] = [
  readsNeverGoBack,
  readsSeeAcknowledgedWrites,
  ...eventualInvariants,
  ...steadyInvariants,
]
