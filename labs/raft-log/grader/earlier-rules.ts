import type { Property } from 'seedbed/lab'
import elections from '../../raft-elections/lab'
import { append, BEAT, election, entriesOf, type Entry, follow, laterTerm, rulesOf } from '../../common/raft'
import { conversation, ever, once } from '../../common/talk'

/** n1 leads twice, with a longer log the second time. Its own word on its last index counts, so that this test needs no other rule of the log. */
const beginsEachTerm = once(async (talk) => {
  const log: Entry[] = []
  let term = laterTerm(talk)
  for (const time of ['', ' again']) {
    log.push(...entriesOf(talk, term, term, term))
    await follow(talk, 'n2', append(term, log, 0))
    const own = await election(talk)
    const [{ lastLogIndex }] = ever(talk).all({ type: 'requestVote', term: own })
    // A heartbeat at index 0 says nothing about nextIndex.
    const sent = await ever(talk).first(
      (one) =>
        one.type === 'appendEntries' && one.term === own && (one.prevLogIndex > 0 || one.entries?.length > 0),
    )
    if (sent !== undefined && sent.prevLogIndex < lastLogIndex)
      talk.broken(
        `n1 leads${time} with ${lastLogIndex} entries, and begins with prevLogIndex: ${sent.prevLogIndex}`,
        'vote',
      )
    term = own + 5
  }
})

export const before: Property[] = [
  {
    name: 'begins at the end of its log',
    points: 2,
    rule: 'A new leader sets nextIndex to the index of its last entry plus 1, and sends the entry before nextIndex as prevLogIndex (Figure 2, nextIndex).',
    test: [
      {
        test: conversation(async (talk) => {
          await election(talk)
          const { prevLogIndex, prevLogTerm } = (await talk.next('n3', 'appendEntries', BEAT)) ?? {}
          // The leader may have appended an empty entry (§8).
          if (!(prevLogIndex === 0 && prevLogTerm === 0) && !(prevLogIndex === 1 && prevLogTerm > 0))
            talk.broken(
              `n1 leads with an empty log, and sends prevLogIndex: ${prevLogIndex}, prevLogTerm: ${prevLogTerm}`,
              'vote',
            )
        }),
      },
      beginsEachTerm,
    ],
  },
  {
    name: 'keeps the rules of elections',
    points: 5,
    rule: elections.summary,
    seeds: 1,
    test: rulesOf(elections),
  },
]
