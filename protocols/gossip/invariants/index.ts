import type { Check } from 'seedbed'
import { addsWin, answersShowTheCopy, newerWins, strongConvergence, sumOfUpdates } from './replicas.js'
import {
  broadcastsAsAsked,
  causalOrder,
  comparisonsComplete,
  eventualDelivery,
  integrity,
  rumoursAreToldOn,
} from './broadcast.js'
import { checkList } from '../../common/kinds.js'
import { byOptionsOfServers } from '../../common/options-of-servers.js'
import { requireAntiEntropy } from '../../common/anti-entropy-limit.js'

export {
  addsWin,
  answersShowTheCopy,
  broadcastsAsAsked,
  causalOrder,
  comparisonsComplete,
  eventualDelivery,
  integrity,
  newerWins,
  rumoursAreToldOn,
  strongConvergence,
  sumOfUpdates,
}

/** The checks of gossip with any kind of update. @public */
export const gossipInvariants: readonly Check[] = checkList([
  ...byOptionsOfServers({ interest: 2 }, ({ interest }) => [rumoursAreToldOn(interest)]),
  comparisonsComplete,
  // Partners are random, so a server may be missed for several rounds.
  requireAntiEntropy(eventualDelivery, () => 10),
])

/** The checks of causal broadcast. @public */
export const broadcastInvariants: readonly Check[] = [
  integrity,
  causalOrder,
  broadcastsAsAsked,
  ...gossipInvariants,
]

/** The checks of replicated accounts. @public */
export const accountInvariants: readonly Check[] = [
  sumOfUpdates,
  strongConvergence,
  answersShowTheCopy,
  ...gossipInvariants,
]

/** The checks of replicated shopping lists. @public */
export const shoppingListInvariants: readonly Check[] = [
  addsWin,
  newerWins,
  strongConvergence,
  answersShowTheCopy,
  ...gossipInvariants,
]
