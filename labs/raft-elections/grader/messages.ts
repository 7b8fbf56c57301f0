import { appended, heartbeat, requestVote, vote } from '../../common/raft'

/** Messages of a later term, by type. */
export const NEWS: Record<string, (term: number) => object> = {
  requestVote,
  appendEntries: heartbeat,
  vote: (term) => vote(term, false),
  appended: (term) => appended(term, 0, false),
}
