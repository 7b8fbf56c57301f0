import type { Property, Talk } from 'seedbed/lab'
import {
  append,
  appended,
  BEAT,
  candidacy,
  command,
  election,
  entriesOf,
  type Entry,
  follow,
  heartbeat,
  laterTerm,
  propose,
  refuse,
  replacedCommands,
} from '../../common/raft'
import { answerTo, conversation, ever, fromNow, PROMPT, SETTLED, until, type Sent } from '../../common/talk'
import { answersAfterItHasLed } from './applying'
import { oldRefusal } from './refusals'
import { committed } from './messages'

/** Ends the conversation unless the leader n1 has committed exactly so many entries. */
async function hasCommitted(
  talk: Talk,
  expected: number,
  when: string,
  handling = 'appended',
): Promise<void> {
  const index = await committed(talk, expected)
  if (index !== expected)
    talk.broken(`${when}, and n1 tells that ${index} entries are committed instead of ${expected}`, handling)
}

/** Ends the conversation if the leader n1 does not commit a command that all followers have confirmed. */
async function commits(talk: Talk, term: number): Promise<void> {
  const { index } = await propose(talk)
  for (const follower of talk.others) await talk.send(follower, appended(term, index))
  await hasCommitted(talk, index, `all followers have confirmed entry ${index}, which is of this term`)
}

export const leaders: Property[] = [
  {
    name: 'sends commands to the followers',
    points: 3,
    rule: 'A leader appends a command to its log and sends it to all others, again and again until they confirm it (§5.3).',
    test: conversation(async (talk) => {
      const term = await election(talk)
      const { index } = await propose(talk)
      await talk.sleep(SETTLED)
      await talk.forget()
      for (let tries = 0; tries < 8; tries++) {
        const sent = await talk.next('n3', 'appendEntries', BEAT)
        // A leader may go on as if its entries had arrived, until the follower refuses.
        if (sent?.prevLogIndex > 0) await refuse(talk, 'n3', term)
        else if (sent?.entries[index - 1]?.term === term) return
      }
      talk.broken(`n3 has not got entry ${index} of term ${term}, and n1 does not send it again`, 'heartbeat')
    }),
  },
  {
    name: 'goes back to the last common entry',
    points: 6,
    rule: 'If a follower refuses, the leader sends its entries from an earlier index, until they fit. nextIndex is at least 1 (§5.3; Figure 2, nextIndex).',
    test: conversation(async (talk) => {
      const last = laterTerm(talk)
      const terms = [last - 2, last - 1, last]
      await follow(talk, 'n3', append(last, entriesOf(talk, ...terms), 0))
      const term = await election(talk)
      // A refusal may arrive twice, so that more follow when the leader is at the beginning already.
      let fromStart = 0
      for (let refusals = 0; refusals < 16 && fromStart < 3; refusals++) {
        const message = await talk.next('n2', 'appendEntries', BEAT)
        if (message === undefined)
          return talk.broken('n2 refuses entries, and n1 sends nothing more', 'appended')
        const { prevLogIndex, prevLogTerm, entries } = message
        const sent = [prevLogTerm, ...entries.map((entry: Entry) => entry.term)]
        if (prevLogIndex < 0 || sent.some((one, i) => one !== ([0, ...terms][prevLogIndex + i] ?? term)))
          talk.broken(
            `the entries of n1 have the terms ${terms.join(', ')}, and it sends the terms ${sent.join(', ')} from index ${prevLogIndex} on`,
            'appended',
          )
        if (prevLogIndex === 0 && entries.length > 0) fromStart++
        await refuse(talk, 'n2', term)
      }
      if (fromStart === 0)
        talk.broken(
          'n2 has an empty log and refuses 16 messages, and n1 never sends its log from the beginning',
          'appended',
        )
    }),
  },
  {
    name: 'answers when a majority has stored the command',
    points: 6,
    rule: 'An entry is committed when more than half of all servers have stored it. Only then does the client get an answer (§5.3).',
    test: [
      ...[5, 4].map((servers) => ({
        test: conversation(
          async (talk) => {
            const term = await election(talk)
            const commands = [await propose(talk), await propose(talk)]
            const { index } = commands[1]
            await talk.sleep(5)
            if (commands[0].answer !== undefined)
              talk.broken('only n1 has a command, and answers its client', 'serve')
            await talk.send('n2', appended(term, index))
            await talk.send('n2', appended(term, index))
            await talk.send('n4', appended(term, 0, false))
            await hasCommitted(
              talk,
              0,
              `2 of ${servers} servers have the entries; n2 has confirmed them twice, and n4 has refused`,
            )
            if (commands[0].answer !== undefined)
              talk.broken(`2 of ${servers} servers have a command, and n1 answers its client`, 'appended')
            await talk.send('n3', appended(term, index))
            await until(talk, () => commands.every(({ answer }) => answer !== undefined), BEAT)
            if (commands.some(({ answer }) => !('result' in Object(answer))))
              talk.broken(
                `3 of ${servers} servers have two commands, and n1 does not answer { result } to both clients`,
                'appended',
              )
          },
          { servers },
        ),
      })),
      ...replacedCommands,
      answersAfterItHasLed,
    ],
  },
  {
    name: 'counts only what was confirmed',
    points: 5,
    rule: 'matchIndex is the highest index that a follower has confirmed in its answers, not what was sent to it. A late answer does not lower it. A confirmation also raises nextIndex (Figure 2, matchIndex).',
    test: conversation(
      async (talk) => {
        const term = await election(talk)
        const [first, second] = [(await propose(talk)).index, (await propose(talk)).index]
        for (const follower of ['n2', 'n3']) await talk.send(follower, appended(term, first))
        await hasCommitted(talk, first, `n1 has sent ${second} entries, n2 and n3 have confirmed ${first}`)
        await talk.send('n2', appended(term, second))
        await talk.send('n2', appended(term, first))
        await talk.send('n2', appended(term, 0, false))
        await talk.send('n3', appended(term, second))
        await hasCommitted(
          talk,
          second,
          `n2 and n3 have confirmed ${second} entries, an older confirmation and a refusal of n2 were late`,
        )
        const isPast = ({ to, prevLogIndex, entries }: Sent) =>
          to === 'n3' && (prevLogIndex >= second || entries?.length === 0)
        if ((await fromNow(talk).first(isPast, 2 * BEAT)) === undefined)
          talk.broken(`n3 has confirmed ${second} entries, and n1 goes on sending them`, 'appended')
      },
      { servers: 5 },
    ),
  },
  {
    name: 'counts anew in each term',
    points: 4,
    rule: 'A new leader sets matchIndex to 0 for all followers, also if it has led before and still has the old values in memory (Figure 2).',
    test: conversation(
      async (talk) => {
        const first = await election(talk)
        await propose(talk)
        await propose(talk)
        await talk.send('n2', appended(first, (await propose(talk)).index))
        await follow(talk, 'n5', append(first + 1, entriesOf(talk, first + 1), 0))
        const term = await election(talk)
        const { index } = await propose(talk)
        await talk.send('n3', appended(term, index))
        await hasCommitted(
          talk,
          0,
          `only n1 and n3 have entry ${index} of term ${term}; n2 had confirmed another one in term ${first}`,
          'vote',
        )
      },
      { servers: 5 },
    ),
  },
  {
    name: 'commits only entries of its own term',
    points: 6,
    rule: 'A leader counts copies only for entries of its own term. Earlier ones are committed with them (§5.4.2, Figure 8).',
    test: conversation(async (talk) => {
      const earlier = laterTerm(talk)
      await follow(talk, 'n3', append(earlier, entriesOf(talk, earlier), 0))
      const term = await election(talk)
      for (const time of ['', ', and a later one that only n1 has']) {
        for (const follower of talk.others) await talk.send(follower, appended(term, 1))
        await hasCommitted(
          talk,
          0,
          `n1 leads term ${term} with an entry of term ${earlier} that all servers have${time}`,
        )
        await propose(talk)
      }
      await commits(talk, term)
    }),
  },
  {
    name: 'ignores answers of old terms',
    points: 4,
    rule: 'An answer with an older term is about an older log, so it confirms nothing (§5.1).',
    test: [
      {
        test: conversation(async (talk) => {
          await talk.send('n2', heartbeat(laterTerm(talk)))
          const term = await election(talk)
          const { index } = await propose(talk)
          for (const answer of [appended(term, 0), appended(term - 1, index)])
            for (const follower of talk.others) await talk.send(follower, answer)
          await hasCommitted(
            talk,
            0,
            `n1 leads term ${term} and has confirmations of its entry only from term ${term - 1}`,
          )
          await commits(talk, term)
        }),
      },
      oldRefusal,
    ],
  },
  {
    name: 'stores its own entries on the disk',
    points: 4,
    rule: 'The leader counts itself as a copy, so an entry is on its disk before it is committed (Figure 2).',
    test: conversation(async (talk) => {
      const term = await election(talk)
      let index = Infinity
      await talk.crashDuring(async () => {
        const proposed = await propose(talk)
        ;({ index } = proposed)
        await talk.send('n2', appended(term, index))
        await answerTo(talk, proposed, BEAT)
      })
      if (index === Infinity || !ever(talk).has((sent) => 'result' in sent || sent.leaderCommit >= index))
        return
      const message = { ...heartbeat(term + 20), prevLogIndex: index, prevLogTerm: term }
      if (!(await follow(talk, 'n2', message)).success)
        talk.broken(`n1 leads, commits entry ${index}, restarts, and does not have it`, 'serve')
    }),
  },
  {
    name: 'sends clients to the leader',
    points: 2,
    rule: 'Only the leader accepts commands (§5.1). Here, others answer { notLeader: true }.',
    test: conversation(async (talk) => {
      await talk.send('n2', heartbeat(laterTerm(talk)))
      for (const role of ['follower', 'candidate']) {
        if (role === 'candidate') await candidacy(talk)
        const answer = await talk.ask(command(talk), PROMPT)
        if (answer?.notLeader !== true)
          talk.broken(`the ${role} n1 answers ${JSON.stringify(answer)} to a command`, 'serve')
      }
    }),
  },
]
