import type { Property, Talk } from 'seedbed/lab'
import {
  append,
  election,
  entriesOf,
  type Entry,
  follow,
  has,
  heartbeat,
  laterTerm,
  standsDuring,
} from '../../common/raft'
import { conversation, fromNow } from '../../common/talk'
import { refusedEntries } from './refusals'
import { committed } from './messages'

/** Ends the conversation if n1 confirms an entry that it cannot have. */
async function neverSent(talk: Talk, term: number, log: readonly Entry[]): Promise<void> {
  const longer = [...log, ...entriesOf(talk, term)]
  if (await has(talk, term, longer, longer.length))
    talk.broken(`n1 confirms entry ${longer.length}, which no leader has sent`, 'appendEntries')
}

export const followers: Property[] = [
  {
    name: 'appends entries',
    points: 3,
    rule: 'A follower appends the entries that it lacks, and confirms the last one that it now shares with the leader (Figure 2, AppendEntries RPC, 4).',
    test: conversation(async (talk) => {
      const term = laterTerm(talk)
      const log = entriesOf(talk, term, term, term)
      for (const [after, end] of [
        [0, 2],
        [2, 3],
      ]) {
        const { success, matchIndex } = await follow(talk, 'n2', append(term, log.slice(0, end), after))
        if (success !== true || matchIndex !== end)
          talk.broken(
            `n1 gets entries ${after + 1} to ${end} and answers success: ${success}, matchIndex: ${matchIndex}`,
            'appendEntries',
          )
      }
    }),
  },
  {
    name: 'refuses entries that do not fit',
    points: 5,
    rule: 'A follower refuses entries if its log has no entry at prevLogIndex with the term prevLogTerm (Figure 2, AppendEntries RPC, 2).',
    test: conversation(async (talk) => {
      const term = laterTerm(talk)
      const log = entriesOf(talk, term - 1, term - 1, term, term)
      if ((await follow(talk, 'n2', append(term, log, 3))).success)
        talk.broken('n1 has an empty log and accepts an entry with index 4', 'appendEntries')
      if (await has(talk, term, log, 1))
        talk.broken('n1 has an empty log and accepts a heartbeat that follows entry 1', 'appendEntries')
      await follow(talk, 'n2', append(term, log.slice(0, 2), 0))
      if ((await follow(talk, 'n2', { ...append(term, log, 2), prevLogTerm: term })).success)
        talk.broken(
          `entry 2 of n1 has term ${term - 1}, and n1 accepts entries that follow an entry 2 of term ${term}`,
          'appendEntries',
        )
      for (const other of [term, term - 2])
        if (await has(talk, term, entriesOf(talk, other, other), 2))
          talk.broken(
            `entry 2 of n1 has term ${term - 1}, and n1 accepts a heartbeat that follows an entry 2 of term ${other}`,
            'appendEntries',
          )
    }),
  },
  {
    name: 'deletes conflicting entries',
    points: 5,
    rule: 'If an entry has another term than that of the leader, the follower deletes it and all that follow (Figure 2, AppendEntries RPC, 3).',
    // The entry of the leader may be older than the one that it replaces (Figure 8).
    test: [0, 3].map((age) => ({
      test: conversation(async (talk) => {
        const term = laterTerm(talk)
        const old = entriesOf(talk, term - 4, term - 2, term - 2)
        await follow(talk, 'n3', append(term - 2, old, 0))
        const log = [old[0], ...entriesOf(talk, term - age)]
        await follow(talk, 'n2', append(term, log, 1))
        if (!(await has(talk, term, log, 2)))
          talk.broken('n1 confirms entry 2 of the new leader and still has its own', 'appendEntries')
        if (await has(talk, term, old, 3))
          talk.broken(
            'n1 has replaced entry 2, and keeps the entry 3 that followed the old one',
            'appendEntries',
          )
      }),
    })),
  },
  {
    name: 'an old message deletes nothing',
    points: 5,
    rule: 'Only a conflict deletes entries. A message that arrives late, and ends before the end of the log, deletes nothing (§5.3; Figure 2, AppendEntries RPC, 3).',
    test: conversation(async (talk) => {
      const term = laterTerm(talk)
      const log = entriesOf(talk, term, term, term)
      await follow(talk, 'n2', append(term, log, 0))
      await follow(talk, 'n2', append(term, log.slice(0, 1), 0))
      if (!(await has(talk, term, log, 3)))
        talk.broken(
          'n1 has confirmed 3 entries, gets an older message with the first one, and deletes the others',
          'appendEntries',
        )
      await neverSent(talk, term, log)
      await follow(talk, 'n2', heartbeat(term))
      await follow(talk, 'n3', append(term - 1, entriesOf(talk, term - 1), 0))
      if (!(await has(talk, term, log, 3)))
        talk.broken(
          'n1 has confirmed 3 entries, gets a late heartbeat and a message of an old leader, and deletes entries',
          'appendEntries',
        )
      await follow(talk, 'n2', append(term + 1, log.slice(0, 1), 0))
      if (!(await has(talk, term + 1, log, 3)))
        talk.broken(
          'n1 has confirmed 3 entries, gets the first one again in a new term, and deletes the others',
          'appendEntries',
        )
      await follow(talk, 'n2', append(term + 1, log, 3, 3))
      await follow(talk, 'n2', append(term + 1, log.slice(0, 1), 0))
      if (!(await has(talk, term + 1, log, 3)))
        talk.broken(
          'n1 has committed 3 entries, gets the first one again, and deletes the others',
          'appendEntries',
        )
    }),
  },
  {
    name: 'confirms only entries of the leader',
    points: 3,
    rule: 'matchIndex is prevLogIndex plus the number of entries. What follows in the log may be different from the leader’s (Figure 2, matchIndex).',
    test: conversation(async (talk) => {
      const term = laterTerm(talk)
      const log = entriesOf(talk, term - 1, term - 1, term - 1)
      await follow(talk, 'n3', append(term - 1, log, 0))
      for (const after of [1, 0]) {
        const { success, matchIndex } = await follow(talk, 'n2', append(term, log.slice(0, 1), after))
        if (!success || matchIndex !== 1)
          talk.broken(
            `the leader n2 ${after === 1 ? 'has' : 'sends'} one entry, which n1 has too, and n1 answers success: ${success}, matchIndex: ${matchIndex}`,
            'appendEntries',
          )
      }
    }),
  },
  {
    name: 'follows a leader whose entries do not fit',
    points: 2,
    rule: 'Each message of the current leader restarts the election timer, also one that the follower refuses (Figure 2, rules for followers).',
    test: [
      {
        test: conversation(async (talk) => {
          const term = laterTerm(talk)
          const message = append(term, entriesOf(talk, term, term), 2)
          if ((await follow(talk, 'n2', message)).success)
            talk.broken('n1 accepts entries that do not fit', 'appendEntries')
          if (await standsDuring(talk, 'n2', () => message))
            talk.broken(
              'n1 refuses entries of its leader every 50 ms, and starts an election',
              'appendEntries',
            )
        }),
      },
      ...refusedEntries,
    ],
  },
  {
    name: 'commits what the leader has committed',
    points: 5,
    rule: 'A follower that accepts a message raises commitIndex to leaderCommit, but not beyond the last entry of that message. It never lowers it (Figure 2, AppendEntries RPC, 5).',
    test: [
      { after: 3, leaderCommit: 2, expected: 2, what: 'accepts a heartbeat that follows entry 3' },
      { after: 2, leaderCommit: 3, expected: 2, what: 'accepts a heartbeat that follows entry 2' },
      { after: 3, leaderCommit: 0, expected: 1, what: 'accepts a heartbeat of a new leader' },
      { after: 4, leaderCommit: 3, expected: 1, what: 'refuses a heartbeat' },
      { after: 4, more: 1, leaderCommit: 3, expected: 1, what: 'refuses entry 5' },
      { after: 1, more: 1, leaderCommit: 3, expected: 2, what: 'accepts entry 2 again' },
    ].map(({ after, more = 0, leaderCommit, expected, what }) => ({
      test: conversation(async (talk) => {
        const term = laterTerm(talk)
        const log = entriesOf(talk, term, term, term, term, term)
        await follow(talk, 'n2', append(term, log.slice(0, 3), 0, 1))
        await follow(talk, 'n3', append(term + 1, log.slice(0, after + more), after, leaderCommit))
        // Only a leader tells its commitIndex.
        await election(talk)
        const index = await committed(talk, expected)
        if (index !== expected)
          talk.broken(
            `n1 has 3 entries, 1 of them committed, and ${what} with leaderCommit: ${leaderCommit}. Later it leads and tells that ${index} are committed instead of ${expected}`,
            'appendEntries',
          )
      }),
    })),
  },
  {
    name: 'stores entries on the disk',
    points: 5,
    rule: 'Entries are on the disk before the follower confirms them, also a single one, and also when they replace others (Figure 2).',
    test: [
      { had: 0, kept: 0 },
      { had: 2, kept: 0 },
      { had: 3, kept: 0 },
      { had: 2, kept: 2 },
      { had: 4, kept: 1 },
      // The usual message has one entry, which follows committed ones.
      { had: 0, kept: 0, isSingle: true },
      { had: 2, kept: 2, isSingle: true },
      { had: 2, kept: 1, isSingle: true },
    ].map(({ had, kept, isSingle = false }) => ({
      ...(isSingle && { seeds: 1 }),
      test: conversation(async (talk) => {
        const term = laterTerm(talk)
        const old = entriesOf(talk, term - 1, term - 1, term - 1, term - 1).slice(0, had)
        const after = isSingle ? kept : 0
        await follow(talk, 'n3', append(term - 1, old, 0, after))
        // The new term is written first, so that only the entries are missing.
        await follow(talk, 'n2', heartbeat(term))
        const log = [...old.slice(0, kept), ...entriesOf(talk, term, term).slice(isSingle ? 1 : 0)]
        const listener = fromNow(talk)
        await talk.crashDuring(() => follow(talk, 'n2', append(term, log, after, after)))
        const isConfirmed = listener.has({ type: 'appended', success: true })
        await neverSent(talk, term, log)
        if (!(await has(talk, term, log, kept)))
          talk.broken(
            `n1 has confirmed entry ${kept}, gets ${isSingle ? 'the next one' : 'it again with others'}, restarts, and has lost it`,
            'appendEntries',
          )
        if (!isConfirmed) return
        if (
          !(await has(talk, term, log, log.length)) ||
          (had > log.length && (await has(talk, term, old, had)))
        )
          talk.broken(
            `n1 has ${had} entries, confirms ${isSingle ? `a new entry ${kept + 1}` : `2 others from index ${kept + 1} on`}, restarts, and has another log`,
            'appendEntries',
          )
      }),
    })),
  },
]
