import type { Check, MessageView } from 'seedbed'
import { reportedLast } from 'seedbed/protocols/view'
import type { RaftMessage } from '../messages.js'
import { guarantee } from '../../common/kinds.js'

/** The fields of the messages of Figure 2. Another field may turn a message into a pre-vote, which is not binding. */
const KNOWN_FIELDS = new Set(
  'type term lastLogIndex lastLogTerm voteGranted transfer candidateId from to'.split(' '),
)

/**
 * Checks that a server votes for at most one candidate in a term (§5.2). A request for votes counts as a vote for the
 * sender. The check reads messages, so it also finds a second vote that elects no second leader.
 */
export const oneVotePerTerm: Check = guarantee(
  reportedLast({
    name: 'one-vote-a-term',
    monitor: () => {
      /** The candidate of each voter and term. */
      const votes = new Map<string, string>()
      return {
        sent({ from, to, body }: MessageView<RaftMessage | undefined>) {
          const isGranted = body?.type === 'requestVoteReply' && body.voteGranted
          if ((!isGranted && body?.type !== 'requestVote') || body.term === undefined) return undefined
          if (!Object.keys(body).every((field) => KNOWN_FIELDS.has(field))) return undefined
          const key = `${from} ${body.term}`
          const candidate = isGranted ? to : from
          const first = votes.get(key) ?? candidate
          votes.set(key, first)
          if (first === candidate) return undefined
          return `${from} voted twice in term ${body.term}: for ${first}, and then for ${candidate}`
        },
      }
    },
  }),
)
