import type { Part, Property } from 'seedbed/lab'
import { conversation, ever, fromNow, PROMPT, SETTLED } from '../../common/talk'
import { countdown } from '../../common/values'
import { Coordinated, PATIENCE, inquiry, otherThan, tellsTheLastOne, vote } from './messages'

/** The shortest time for which a coordinator waits for votes, ms. */
const SHORTEST = 100

/** Some of the servers take part. The others answer nothing. */
const onlyWith = (participants: readonly string[]): Part => ({
  rule: 'The coordinator needs the votes of all servers in the list participants, however many they are, and of no others. It tells each of them its decision.',
  test: conversation(
    async (talk) => {
      const transaction = new Coordinated(talk, participants)
      while (transaction.silent.length > 0) {
        if (transaction.told().length > 0)
          talk.broken(`${transaction.silent[0]} has not voted, and n1 decides`, 'vote')
        await transaction.votes()
      }
      await transaction.decides(true, `the participants are ${participants.join(', ')}, all have voted yes`)
      for (const untold = new Set(participants); untold.size > 0;) {
        const sent = await ever(talk).first(({ type, to }) => type === 'decision' && untold.has(to), PATIENCE)
        if (sent === undefined) return talk.broken(`n1 commits, and does not tell ${[...untold][0]}`, 'vote')
        untold.delete(sent.to)
        await talk.send(sent.to, { type: 'done', id: sent.id })
      }
    },
    { servers: Math.max(5, participants.length + 1) },
  ),
})

export const coordinators: Property[] = [
  {
    name: 'commits if all vote yes',
    points: 10,
    rule: 'The coordinator decides to commit when all participants have voted yes, and not before.',
    test: [
      {
        test: conversation(async (talk) => {
          const transaction = new Coordinated(talk)
          const first = await transaction.votes()
          await talk.send(first, vote(transaction.id))
          await talk.sleep(20)
          if (transaction.told().length > 0) talk.broken(`only ${first} has voted, and n1 decides`, 'vote')
          await transaction.votes()
          await transaction.decides(true, 'all have voted yes')
          await transaction.answersItsClient(true)
        }),
      },
      onlyWith(['n4']),
      onlyWith(['n2', 'n3', 'n5']),
      onlyWith(countdown(11).map((n) => `n${n + 1}`)),
    ],
  },
  {
    name: 'aborts if one votes no',
    points: 5,
    rule: 'One vote of no aborts the transaction.',
    test: [true, false].map((isLast) => ({
      test: conversation(async (talk) => {
        const transaction = new Coordinated(talk)
        if (isLast) await transaction.votes()
        const refusing = await transaction.votes(false)
        const to = otherThan(refusing)
        if (!isLast && (await ever(talk).first({ type: 'prepare', to }, 20))) await transaction.votes()
        // Only a participant that has voted yes needs the decision.
        if (transaction.silent.length === 0) await transaction.decides(false, `${refusing} has voted no`)
        await transaction.answersItsClient(false)
        await transaction.keepsOneDecision(`${refusing} has voted no`, 'vote')
      }),
    })),
  },
  {
    name: 'aborts if a vote is missing',
    points: 10,
    rule: 'The coordinator waits for votes for 100 ms to 3 s, and then aborts. A vote that arrives later changes nothing.',
    test: conversation(async (talk) => {
      const transaction = new Coordinated(talk)
      const late = otherThan(await transaction.votes())
      await transaction.decides(false, `${late} has not voted for 3 s`, { within: PATIENCE })
      const [{ at: waited }] = ever(talk).all({ type: 'decision' })
      if (waited < SHORTEST)
        talk.broken(`n1 waits only ${Math.round(waited)} ms for the vote of ${late}, and aborts`, 'serve')
      await transaction.votes()
      await talk.send(late, inquiry(transaction.id))
      await transaction.keepsOneDecision('n1 has aborted, gets the missing vote', 'vote')
      for (const message of [{ type: 'done', id: transaction.id }, vote(transaction.id)])
        for (const from of talk.others) await talk.send(from, message)
      await transaction.keepsOneDecision('all have confirmed an abort, their votes arrive again', 'vote')
    }),
  },
  {
    name: 'repeats its decision',
    points: 5,
    rule: 'The coordinator sends its decision again within 3 s, and then until the participant has confirmed it. It answers those who ask.',
    test: [
      {
        test: conversation(async (talk) => {
          const transaction = new Coordinated(talk)
          const to = await transaction.commits()
          const again = { within: PATIENCE, listener: fromNow(talk), to }
          await transaction.decides(true, `${to} has not confirmed the decision for 3 s`, again)
          await transaction.answers(to, true, `${to} asks for the decision`, PROMPT)
          for (let times = 0; times < 2; times++) await talk.send(to, { type: 'done', id: transaction.id })
          const when = `only ${to} has confirmed the decision, twice`
          await transaction.answers(otherThan(to), true, `${when}, ${otherThan(to)} asks for it`)
        }),
      },
      tellsTheLastOne(true, false),
      tellsTheLastOne(false, false),
    ],
  },
  {
    name: 'remembers its decision',
    points: 13,
    rule: 'A commit is on the disk before anybody knows it. A restarted coordinator sends it again.',
    test: [false, true].map((confirms) => ({
      test: conversation(async (talk) => {
        const transaction = new Coordinated(talk)
        let to = 'n2'
        await talk.crashDuring(async () => {
          const first = await transaction.commits()
          to = otherThan(first)
          if (confirms) await talk.send(first, { type: 'done', id: transaction.id })
          await talk.sleep(SETTLED)
        })
        if (transaction.told().includes(true))
          await transaction.answers(to, true, 'n1 had committed, has restarted, is asked')
      }),
    })),
  },
  {
    name: 'aborts undecided transactions',
    points: 5,
    rule: 'A restarted coordinator that finds no decision has not committed, and tells so to a participant that asks.',
    test: conversation(async (talk) => {
      const transaction = new Coordinated(talk)
      const voter = await transaction.votes()
      await talk.crashDuring(() => talk.sleep(20))
      for (const asker of [voter, otherThan(voter)])
        await transaction.answers(asker, false, `n1 has restarted before its decision, ${asker} asks`)
    }),
  },
]
