import type { Property } from 'seedbed/lab'
import { append, askForVote, candidacy, entriesOf, follow, laterTerm, requestVote } from '../../common/raft'
import { conversation } from '../../common/talk'
import { refusedCandidates } from './refusals'

export const voters: Property[] = [
  {
    name: 'votes only for complete logs',
    points: 6,
    rule: 'A server refuses its vote if its own log is more up-to-date: a later last term, or the same term and more entries (§5.4.1).',
    test: [
      {
        test: conversation(async (talk) => {
          const last = laterTerm(talk)
          await follow(talk, 'n2', append(last, entriesOf(talk, last - 1, last), 0))
          // A server may ignore candidates while it hears a leader (§6).
          await candidacy(talk)
          const cases = [
            { index: 1, term: last, granted: false, what: 'whose log is shorter' },
            {
              index: 5,
              term: last - 1,
              granted: false,
              what: 'whose log is longer, but ends with an older term',
            },
            { index: 2, term: last, granted: true, what: 'whose log is equal' },
            { index: 3, term: last, granted: true, what: 'whose log is longer' },
            {
              index: 1,
              term: last + 1,
              granted: true,
              what: 'whose log is shorter, but ends with a later term',
            },
          ]
          for (const [i, { index, term, granted, what }] of cases.entries())
            if (
              (await askForVote(talk, 'n3', requestVote(last + 5 * (i + 1), index, term))).granted !== granted
            )
              talk.broken(
                `n1 ${granted ? 'refuses its vote to' : 'votes for'} a candidate ${what}`,
                'requestVote',
              )
        }),
      },
      ...refusedCandidates,
    ],
  },
  {
    name: 'names its last entry',
    points: 2,
    rule: 'A candidate sends the index and the term of its last entry (Figure 2, RequestVote RPC).',
    test: conversation(async (talk) => {
      const term = laterTerm(talk)
      await follow(talk, 'n2', append(term + 2, entriesOf(talk, term - 1, term - 1, term), 0))
      const { lastLogIndex, lastLogTerm } = await candidacy(talk)
      if (lastLogIndex !== 3 || lastLogTerm !== term)
        talk.broken(
          `the last entry of n1 is 3, of term ${term}, and it sends lastLogIndex: ${lastLogIndex}, lastLogTerm: ${lastLogTerm}`,
          'election',
        )
    }),
  },
]
