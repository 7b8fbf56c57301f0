import type { Check } from 'seedbed'
import {
  acknowledgedMessagesSurvive,
  allComesOut,
  enoughInSync,
  everyoneInSync,
  inSyncHoldsCommitted,
  logStartCommitted,
  oneLeaderAnEpoch,
  pollsShowMessages,
} from './replication.js'
import { messagesStayInTime } from './retention.js'
import { followersCutEnough } from './truncation.js'
import { compactionKeepsNewest, deleteMarkersStay, skippedMessagesTold, tablesEqualLog } from './cleanup.js'
import { checkList } from '../../common/kinds.js'

export {
  acknowledgedMessagesSurvive,
  allComesOut,
  compactionKeepsNewest,
  deleteMarkersStay,
  enoughInSync,
  everyoneInSync,
  followersCutEnough,
  inSyncHoldsCommitted,
  logStartCommitted,
  messagesStayInTime,
  oneLeaderAnEpoch,
  pollsShowMessages,
  skippedMessagesTold,
  tablesEqualLog,
}

/** The guarantees of a partitioned log whose brokers keep confirmed messages. Each is checked after every event. @public */
export const partitionedLogInvariants: readonly Check[] = checkList([
  oneLeaderAnEpoch,
  inSyncHoldsCommitted,
  acknowledgedMessagesSurvive(),
  followersCutEnough,
])
