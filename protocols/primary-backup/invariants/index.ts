import type { Check } from 'seedbed'
import {
  acknowledgedWritesSurvive,
  deposedPrimariesCompleteNothing,
  membersHoldAcknowledged,
} from './writes.js'
import { copiesAgree, inSyncHoldAcknowledged, keptOnDisk } from './copies.js'
import { onePrimaryAView } from './views.js'
import { checkList } from '../../common/kinds.js'

/** The checks for all kinds of replication. @public */
export const replicationInvariants: readonly Check[] = [onePrimaryAView, copiesAgree]

/** The checks for synchronous replication. Each must hold after every event. @public */
export const primaryBackupInvariants: readonly Check[] = checkList([
  ...replicationInvariants,
  membersHoldAcknowledged,
  acknowledgedWritesSurvive,
  deposedPrimariesCompleteNothing,
  inSyncHoldAcknowledged,
  keptOnDisk,
])
