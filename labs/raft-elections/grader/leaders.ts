import { seconds } from 'seedbed'
import type { Property } from 'seedbed/lab'
import {
  appended,
  askForVote,
  BEAT,
  candidacy,
  ELECTION,
  election,
  follow,
  heartbeat,
  laterTerm,
  leads,
  requestVote,
  standsDuring,
  vote,
} from '../../common/raft'
import { conversation, ever, fromNow, SETTLED, type Sent } from '../../common/talk'
import { outlastsAnOldLeader, standsDespiteRefusals, votesAfterItHasLed } from './roles'
import { afterCandidacy, afterHeartbeats, afterLeading, afterStarts, afterVotes } from './timeouts'
import { NEWS } from './messages'

export const leaders: Property[] = [
  {
    name: 'follows a leader',
    points: 5,
    rule: 'A server stays a follower while it hears the leader: each heartbeat restarts its election timer (§5.2).',
    test: conversation(async (talk) => {
      const term = laterTerm(talk)
      const answer = await follow(talk, 'n2', heartbeat(term))
      if (answer.success !== true || answer.term !== term)
        talk.broken(
          `n1 gets a heartbeat of term ${term}, and answers success: ${answer.success}, term: ${answer.term}`,
          'appendEntries',
        )
      if (await standsDuring(talk, 'n2', () => heartbeat(term)))
        talk.broken('n1 gets heartbeats every 50 ms and starts an election', 'appendEntries')
      if ((await fromNow(talk).first({ type: 'requestVote' }, ELECTION)) === undefined)
        talk.broken('the heartbeats end, and n1 sends no requestVote for more than 1 s', 'appendEntries')
    }),
  },
  {
    name: 'does not follow an old leader',
    points: 4,
    rule: 'Heartbeats of an older term are refused with the own term, and change nothing: neither the role nor the election timer (Figure 2, AppendEntries RPC, 1).',
    test: [
      {
        test: conversation(async (talk) => {
          const term = laterTerm(talk)
          await talk.send('n3', heartbeat(term))
          const answer = await follow(talk, 'n2', heartbeat(term - 1))
          if (answer.success || answer.term !== term)
            talk.broken(
              `n1 is in term ${term}, and answers the leader of term ${term - 1} with success: ${answer.success}, term: ${answer.term}`,
              'appendEntries',
            )
          if (!(await standsDuring(talk, 'n2', () => heartbeat(term - 1))))
            talk.broken(
              `n1 is in term ${term}, hears only the leader of term ${term - 1}, and starts no election`,
              'appendEntries',
            )
        }),
      },
      outlastsAnOldLeader,
    ],
  },
  {
    name: 'waits only for its candidate',
    points: 3,
    rule: 'Granting a vote restarts the election timer. Refusing one does not (Figure 2, rules for followers).',
    test: [
      {
        test: conversation(async (talk) => {
          const term = laterTerm(talk)
          if (await standsDuring(talk, 'n2', (time) => requestVote(term + time)))
            talk.broken(
              'n1 is asked for its vote in a new term every 50 ms, and starts an election',
              'requestVote',
            )
          await askForVote(talk, 'n3', requestVote(term + 30))
          if (!(await standsDuring(talk, 'n2', () => requestVote(term + 30))))
            talk.broken(
              'n1 refuses a vote every 50 ms, hears no leader, and starts no election',
              'requestVote',
            )
        }),
      },
      standsDespiteRefusals,
    ],
  },
  {
    name: 'steps down',
    points: 6,
    rule: 'A leader or candidate that sees a higher term, in a request or an answer, becomes a follower of that term, which has not voted yet (§5.1; Figure 2, rules for all servers).',
    test: [
      ...Object.entries(NEWS).map(([type, news]) => ({
        test: conversation(async (talk) => {
          const term = await election(talk)
          await talk.send('n2', news(term + 5))
          await talk.sleep(SETTLED)
          // A leader may ignore a candidate (§6), but then it neither votes nor takes the term.
          const isIgnored =
            type === 'requestVote' && !ever(talk).has((sent) => sent.term > term || sent.granted)
          if (!isIgnored && (await leads(fromNow(talk), BEAT)))
            talk.broken(`n1 leads term ${term}, hears of term ${term + 5}, and still sends heartbeats`, type)
          await follow(talk, 'n3', heartbeat(term + 19))
          const listener = fromNow(talk)
          const own = (await candidacy(talk)).term
          await talk.send('n2', news(own + 5))
          await talk.send('n3', vote(own))
          if (await leads(listener))
            talk.broken(
              `n1 is a candidate in term ${own}, hears of term ${own + 5}, and still becomes leader`,
              type,
            )
        }),
      })),
      votesAfterItHasLed,
    ],
  },
  {
    name: 'stands again after it has led',
    points: 3,
    rule: 'Each follower has an election timer. A leader that steps down starts it again (Figure 2, rules for followers).',
    test: conversation(async (talk) => {
      const term = await election(talk)
      // By now, a timer of the candidate has run out.
      await talk.sleep(ELECTION)
      await talk.send('n2', appended(term + 25, 0, false))
      const isLater = (sent: Sent) => sent.type === 'requestVote' && sent.term > term + 25
      if ((await ever(talk).first(isLater, ELECTION)) === undefined)
        talk.broken(
          `n1 has led, hears of term ${term + 25} and of no leader, and starts no election after that term`,
          'appended',
        )
    }),
  },
  {
    name: 'accepts another leader',
    points: 3,
    rule: 'A candidate that hears the leader of its own term becomes a follower; votes that arrive later change nothing (§5.2).',
    test: conversation(async (talk) => {
      const { term } = await candidacy(talk)
      await talk.send('n2', heartbeat(term))
      await talk.send('n3', vote(term))
      if (await leads(ever(talk)))
        talk.broken(`n1 follows n2 in term ${term}, and then leads the same term`, 'appendEntries')
      if ((await ever(talk).first({ type: 'appended', to: 'n2', success: true })) === undefined)
        talk.broken(
          `n1 is a candidate, gets a heartbeat of its term ${term}, and does not answer success: true`,
          'appendEntries',
        )
    }),
  },
  // This property is the last one, because it needs all events that restart the timer.
  {
    name: 'waits for a random time',
    points: 3,
    rule: 'A server chooses a new random timeout for each election, so that one candidate usually starts before the others (§5.2).',
    test: [
      {
        test: conversation(
          async (talk) => {
            let last = (await candidacy(talk)).at
            const waits = new Set<number>()
            // A server that counts ticks has few different timeouts, which may repeat by chance.
            for (let elections = 0; elections < 25 && waits.size < 2; elections++) {
              const { at } = await candidacy(talk)
              waits.add(Math.round(at - last))
              last = at
            }
            if (waits.size === 1)
              talk.broken(`n1 starts an election exactly every ${[...waits][0]} ms`, 'election')
          },
          { longest: seconds(35) },
        ),
      },
      afterStarts,
      afterHeartbeats,
      afterCandidacy,
      afterVotes,
      afterLeading,
    ],
  },
]
