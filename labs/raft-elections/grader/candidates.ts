import type { Property, Talk } from 'seedbed/lab'
import { BEAT, candidacy, confirmationOf, ELECTION, election, leads, vote } from '../../common/raft'
import { conversation, ever, fromNow } from '../../common/talk'
import { winsAfterARefusal } from './roles'

/** Ends the conversation if n1 leads with these votes. */
async function mustNotLead(talk: Talk, votes: string): Promise<void> {
  if (await leads(ever(talk), 30))
    talk.broken(`n1 leads ${talk.others.length + 1} servers with its own vote, ${votes}`, 'vote')
}

export const candidates: Property[] = [
  {
    name: 'starts an election',
    points: 4,
    rule: 'A follower that hears no leader for an election timeout increments its term and asks every other server for a vote (§5.2).',
    test: conversation(async (talk) => {
      const { term, to: first } = await candidacy(talk)
      for (const to of talk.others)
        if ((await ever(talk).first({ type: 'requestVote', to, term })) === undefined)
          talk.broken(`n1 asks ${first} for a vote in term ${term}, and not ${to}`, 'election')
    }),
  },
  {
    name: 'tries again in a new term',
    points: 3,
    rule: 'A candidate that does not win before its election timeout ends starts another election, in the next term (§5.2).',
    test: conversation(async (talk) => {
      const first = await candidacy(talk)
      const second = await candidacy(talk)
      if (second.term !== first.term + 1)
        talk.broken(
          `n1 starts its second election in term ${second.term}, after one in term ${first.term}`,
          'election',
        )
    }),
  },
  {
    name: 'leads with a majority',
    points: 5,
    rule: 'A candidate with votes from a majority of all servers becomes leader. It sends heartbeats at once and regularly, and starts no more elections (§5.2).',
    test: [
      ...[3, 5].map((servers) => ({
        test: conversation(
          async (talk) => {
            const term = await election(talk)
            for (const end = talk.now() + ELECTION; talk.now() < end;) {
              const sent = await fromNow(talk).first({ type: 'appendEntries', to: talk.others.at(-1) }, BEAT)
              if (ever(talk).has((one) => one.type === 'requestVote' && one.term > term))
                talk.broken(`n1 leads term ${term} and starts an election`, 'election')
              if (sent === undefined)
                return talk.broken(`the leader n1 sends no heartbeat for ${BEAT} ms`, 'heartbeat')
              if (sent.term !== term)
                talk.broken(`n1 leads term ${term} and sends a heartbeat of term ${sent.term}`, 'heartbeat')
              await Promise.all(talk.others.map((other) => talk.send(other, confirmationOf(sent))))
            }
          },
          { servers },
        ),
      })),
      winsAfterARefusal,
    ],
  },
  {
    name: 'needs a majority',
    points: 7,
    rule: 'Only votes of more than half of all servers make a leader. Each voter counts once, and a refusal is not a vote (§5.2).',
    test: [5, 4].map((servers) => ({
      test: conversation(
        async (talk) => {
          const { term } = await candidacy(talk)
          await talk.send('n2', vote(term))
          await mustNotLead(talk, 'and one more')
          await talk.send('n2', vote(term))
          await talk.send('n3', vote(term, false))
          await talk.send('n4', vote(term, false))
          await mustNotLead(talk, 'one vote that arrived twice, and two refusals')
        },
        { servers },
      ),
    })),
  },
  {
    name: 'counts anew in each election',
    points: 3,
    rule: 'Each election begins with the own vote only, and asks all other servers. Votes of earlier elections are forgotten (§5.2).',
    test: conversation(
      async (talk) => {
        await talk.send('n2', vote((await candidacy(talk)).term))
        const { term } = await candidacy(talk)
        await talk.send('n3', vote(term))
        if ((await ever(talk).first({ type: 'requestVote', to: 'n2', term })) === undefined)
          talk.broken(
            `n2 has voted for n1 in the term before, and n1 does not ask it in term ${term}`,
            'election',
          )
        if (await leads(ever(talk)))
          talk.broken(
            'n1 leads five servers with its own vote, one of this term, and one of the term before',
            'election',
          )
      },
      { servers: 5 },
    ),
  },
  {
    name: 'ignores late votes',
    points: 4,
    rule: 'A vote counts only in the term in which it was given (§5.1: answers of older terms are ignored).',
    test: conversation(async (talk) => {
      const { others, send, broken } = talk
      const first = await candidacy(talk)
      const second = await candidacy(talk)
      await send(others[0], vote(first.term))
      await send(others[1], vote(first.term))
      if (await leads(ever(talk)))
        broken(`n1 leads term ${second.term} with votes of term ${first.term}`, 'vote')
    }),
  },
]
