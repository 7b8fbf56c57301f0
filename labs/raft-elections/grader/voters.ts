import type { Property, Talk } from 'seedbed/lab'
import { askForVote, candidacy, follow, heartbeat, laterTerm, requestVote, vote } from '../../common/raft'
import { conversation, ever, SETTLED } from '../../common/talk'
import { remembersTheTermAfterItHasLed, votesAfterItsCandidacy } from './roles'
import { NEWS } from './messages'

async function votesForN2(talk: Talk, term: number): Promise<void> {
  if ((await askForVote(talk, 'n2', requestVote(term))).granted !== true)
    talk.broken(`n1 refuses its first vote in term ${term}`, 'requestVote')
}

/** Ends the conversation if the restarted n1 votes for another candidate in a term in which it has voted. */
async function keepsItsVotes(talk: Talk): Promise<void> {
  for (const { to, term } of ever(talk).all({ type: 'vote', granted: true })) {
    const other = to === 'n2' ? 'n3' : 'n2'
    if ((await askForVote(talk, other, requestVote(term))).granted)
      talk.broken(
        `n1 votes for ${to}, restarts, and votes for ${other} in the same term ${term}`,
        'requestVote',
      )
  }
}

/** The steps before a crash. The term of a vote may be new or known, and a later term may replace the vote. */
const VOTES: ((talk: Talk, term: number) => Promise<unknown>)[] = [
  votesForN2,
  async (talk, term) => {
    await talk.send('n3', vote(term, false))
    await talk.sleep(SETTLED)
    await votesForN2(talk, term)
    await follow(talk, 'n2', heartbeat(term))
  },
  async (talk, term) => {
    await votesForN2(talk, term)
    await askForVote(talk, 'n3', requestVote(term + 1))
    await follow(talk, 'n2', heartbeat(term + 2))
  },
]

export const voters: Property[] = [
  {
    name: 'votes',
    points: 4,
    rule: 'A server that has not voted in a term votes for the first candidate that asks, also when it asks again (Figure 2, RequestVote RPC, 2).',
    test: conversation(async (talk) => {
      const term = laterTerm(talk)
      for (const time of ['', ' when it asks again, because the answer was lost']) {
        const answer = await askForVote(talk, 'n2', requestVote(term))
        if (answer.granted !== true)
          talk.broken(`n1 refuses its vote in term ${term} to n2${time}`, 'requestVote')
        if (answer.term !== term)
          talk.broken(`n1 gets a request of term ${term} and answers with term ${answer.term}`, 'requestVote')
      }
    }),
  },
  {
    name: 'one vote in a term',
    points: 7,
    rule: 'A server votes for at most one candidate in a term (§5.2; Figure 2, votedFor).',
    test: conversation(async (talk) => {
      const term = laterTerm(talk)
      await votesForN2(talk, term)
      if ((await askForVote(talk, 'n3', requestVote(term))).granted)
        talk.broken(`n1 votes for n2 and for n3 in term ${term}`, 'requestVote')
      await talk.send('n2', heartbeat(term))
      if ((await askForVote(talk, 'n3', requestVote(term))).granted)
        talk.broken(
          `n1 votes for n2, hears its heartbeat, and votes for n3 in the same term ${term}`,
          'appendEntries',
        )
    }),
  },
  {
    name: 'votes again in a new term',
    points: 4,
    rule: 'votedFor belongs to one term. It is null again when a server learns of a higher term (Figure 2, votedFor).',
    test: [
      {
        test: conversation(async (talk) => {
          const term = laterTerm(talk)
          await votesForN2(talk, term)
          if (!(await askForVote(talk, 'n3', requestVote(term + 1))).granted)
            talk.broken(
              `n1 votes for n2 in term ${term}, and refuses its vote to n3 in term ${term + 1}`,
              'requestVote',
            )
          await talk.send('n3', vote(term + 2, false))
          if (!(await askForVote(talk, 'n2', requestVote(term + 2))).granted)
            talk.broken(
              `n1 learns of term ${term + 2} from an answer, and refuses its first vote in that term`,
              'vote',
            )
        }),
      },
      votesAfterItsCandidacy,
    ],
  },
  {
    name: 'votes for itself',
    points: 4,
    rule: 'A candidate votes for itself, so no other candidate gets its vote in this term (§5.2).',
    test: conversation(async (talk) => {
      const { term } = await candidacy(talk)
      if ((await askForVote(talk, 'n2', requestVote(term))).granted)
        talk.broken(`n1 is a candidate in term ${term} and votes for n2`, 'election')
      await talk.send('n3', heartbeat(term))
      if ((await askForVote(talk, 'n2', requestVote(term))).granted)
        talk.broken(
          `n1 was a candidate in term ${term}, follows n3, and votes for n2 in that term`,
          'appendEntries',
        )
    }),
  },
  {
    name: 'refuses old terms',
    points: 4,
    rule: 'A server refuses requests with an older term, and answers with its own term (Figure 2, RequestVote RPC, 1).',
    test: [NEWS.appendEntries, NEWS.vote, NEWS.appended].map((news) => ({
      test: conversation(async (talk) => {
        const term = laterTerm(talk)
        // The old request may also be a late copy of one that n1 has granted.
        if (news === NEWS.vote) await askForVote(talk, 'n3', requestVote(term - 1))
        await talk.send('n2', news(term))
        const answer = await askForVote(talk, 'n3', requestVote(term - 1))
        if (answer.granted) talk.broken(`n1 is in term ${term} and votes in term ${term - 1}`, 'requestVote')
        // A server that ignores candidates while it hears a leader may have started an election before it answers.
        const isOwn =
          answer.term > term && (await ever(talk).first({ type: 'requestVote', term: answer.term }))
        if (answer.term !== term && !isOwn)
          talk.broken(`n1 is in term ${term} and answers with term ${answer.term}`, 'requestVote')
        // A server that knows the leader has no use for its vote. Another property tests a vote that follows an earlier one.
        if (news !== NEWS.appended) return
        const next = await askForVote(talk, 'n2', requestVote(term))
        if (next.granted !== true && next.term === term)
          talk.broken(
            `n1 refuses a candidate of term ${term - 1}, and then its first vote in term ${term}`,
            'requestVote',
          )
      }),
    })),
  },
  {
    name: 'remembers its vote',
    points: 6,
    rule: 'votedFor is on the disk before the vote is sent, so that a restarted server does not vote again (Figure 2).',
    test: VOTES.map((steps) => ({
      test: conversation(async (talk) => {
        const term = laterTerm(talk)
        await talk.crashDuring(() => steps(talk, term))
        await keepsItsVotes(talk)
      }),
    })),
  },
  {
    name: 'remembers its own vote',
    points: 4,
    rule: 'A candidate writes its new term and its vote for itself to the disk before it asks for votes (Figure 2).',
    test: conversation(async (talk) => {
      await talk.crashDuring(async () => {
        await candidacy(talk)
        await candidacy(talk)
      })
      for (const term of new Set(
        ever(talk)
          .all({ type: 'requestVote' })
          .map((request) => request.term),
      ))
        if ((await askForVote(talk, 'n3', requestVote(term))).granted)
          talk.broken(
            `n1 is a candidate in term ${term}, restarts, and votes for n3 in that term`,
            'election',
          )
    }),
  },
  {
    name: 'remembers its term',
    points: 4,
    rule: 'currentTerm is on the disk before the server answers (Figure 2).',
    test: [
      ...Object.entries(NEWS).map(([type, news]) => ({
        test: conversation(async (talk) => {
          const term = laterTerm(talk)
          await talk.crashDuring(async () => {
            await talk.send('n2', news(term))
            await askForVote(talk, 'n3', requestVote(term - 1))
          })
          const told = ever(talk).has({ term })
          const answer = await askForVote(talk, 'n3', requestVote(term - 1))
          if (told && !(answer.term >= term))
            talk.broken(`n1 was in term ${term}, restarts, and answers with term ${answer.term}`, type)
        }),
      })),
      remembersTheTermAfterItHasLed,
    ],
  },
]
