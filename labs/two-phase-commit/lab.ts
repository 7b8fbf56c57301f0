import { at, callers, recovers, scenario, seconds, type ProcessFactory, type Sometimes } from 'seedbed'
import { lab, type Part, type Property, type Talk } from 'seedbed/lab'
import { Neighbour } from '../common/clients'
import { allComeBack, randomFaults, storm } from '../common/faults'
import { AFTER_OUTAGE, answeringAll, CROWD, crowdsOf, ENDLESS, large, OUTAGE, sendAll } from '../common/large'
import {
  allAnswered,
  answering,
  answerTo,
  asking,
  conversation,
  ever,
  fromNow,
  MANY,
  once,
  PATIENT,
  PROMPT,
  reaction,
  SETTLED,
  SILENCES,
  until,
  type Asked,
  type Listener,
  type Sent,
} from '../common/talk'
import { countdown } from '../common/values'
import { atomicity } from './grader/rules'

/** The longest time until a server repeats a message or gives up, ms. It may need several timers for that. */
const PATIENCE = 3000

/** The time without an inquiry that shows that a participant has its decision, ms. Even the slowest one would have asked by then. */
const SILENT = PATIENCE + PROMPT

/** The shortest time for which a coordinator waits for votes, ms. */
const SHORTEST = 100

const newId = ({ random }: Talk) => `t${random.int(1, 1e9)}`
const prepare = (id: string) => ({ type: 'prepare', id, participants: ['n1', 'n3'] })
const vote = (id: string, yes = true) => ({ type: 'vote', id, yes })
const decision = (id: string, commit: boolean) => ({ type: 'decision', id, commit })
const inquiry = (id: string) => ({ type: 'inquiry', id })

/** Lets the coordinator n2 ask n1 for its vote. */
async function voteOf(talk: Talk, id: string, when = ''): Promise<boolean> {
  const answer = await reaction(talk, 'n2', prepare(id), { type: 'vote', to: 'n2', id })
  return answer === undefined ? talk.broken(`n1 does not vote on ${id}${when}`, 'prepare') : answer.yes
}

/** Returns whether n1 asks n2 for the decision. */
const asks = async (talk: Talk, id: string, within = PATIENCE): Promise<boolean> =>
  (await fromNow(talk).first({ type: 'inquiry', to: 'n2', id }, within)) !== undefined

const participants: Property[] = [
  {
    name: 'votes',
    points: 5,
    rule: 'A participant votes yes if it can carry out its part, and no otherwise. If it is asked again, it sends the same vote.',
    test: conversation(async (talk) => {
      const id = newId(talk)
      for (const time of ['', ' when it is asked again']) {
        if (!(await voteOf(talk, id, time))) talk.broken(`n1 can commit, and votes no${time}`, 'prepare')
        if (await voteOf(talk, `${id}-refused-by-n1`, time))
          talk.broken(`n1 cannot commit, and votes yes${time}`, 'prepare')
      }
    }),
  },
  {
    name: 'keeps its vote',
    points: 12,
    rule: 'A vote of yes is on the disk before it is sent. A restarted participant still has to wait for the decision, and asks for it.',
    test: conversation(async (talk) => {
      const id = newId(talk)
      const refused = `${id}-refused-by-n1`
      await voteOf(talk, refused)
      await talk.crashDuring(() => voteOf(talk, id))
      if (await voteOf(talk, refused))
        talk.broken(`n1 votes no on ${refused}, restarts, and votes yes`, 'prepare')
      if (!ever(talk).has({ type: 'vote', id, yes: true })) return
      if (!(await asks(talk, id)))
        talk.broken(`n1 votes yes on ${id}, restarts, and does not ask n2 for the decision`, 'start')
      if (!(await voteOf(talk, id))) talk.broken(`n1 votes yes on ${id}, restarts, and votes no`, 'prepare')
    }),
  },
  {
    name: 'asks for a missing decision',
    points: 10,
    rule: 'A participant that has voted yes cannot decide alone. If it hears nothing, it asks the coordinator within 3 s, and again until it gets an answer.',
    test: conversation(async (talk) => {
      const id = newId(talk)
      await voteOf(talk, id)
      // A participant may double its pauses.
      for (const [i, time] of ['', ' a second time'].entries())
        if (!(await asks(talk, id, (i + 1) * PATIENCE)))
          talk.broken(
            `n1 votes yes on ${id}, hears nothing for ${((i + 1) * PATIENCE) / 1000} s, and does not ask n2${time}`,
            'prepare',
          )
    }),
  },
  {
    name: 'confirms a decision',
    points: 5,
    rule: 'A participant confirms each decision, also when it arrives again, because the first confirmation may be lost. It then stops asking for it.',
    test: conversation(async (talk) => {
      for (const commit of [true, false]) {
        const id = newId(talk)
        await voteOf(talk, id)
        for (const time of ['', ' when it arrives again'])
          if (!(await reaction(talk, 'n2', decision(id, commit), { type: 'done', to: 'n2', id })))
            talk.broken(`n1 does not confirm a decision to ${commit ? 'commit' : 'abort'}${time}`, 'decision')
      }
      await talk.sleep(SETTLED)
      const listener = fromNow(talk)
      await talk.sleep(PATIENCE)
      if (listener.has({ type: 'inquiry' }))
        talk.broken('n1 confirms a decision, and asks for it again', 'decision')
    }),
  },
  {
    name: 'remembers a decision',
    points: 5,
    rule: 'A decision, commit or abort, is on the disk before it is confirmed: afterwards, the coordinator may forget it.',
    test: [true, false].map((commit) => ({
      test: conversation(async (talk) => {
        const id = newId(talk)
        await voteOf(talk, id)
        await talk.crashDuring(() => reaction(talk, 'n2', decision(id, commit), { type: 'done' }))
        const isConfirmed = ever(talk).has({ type: 'done' })
        if (isConfirmed && (await asks(talk, id, SILENT)))
          talk.broken(
            `n1 confirms a decision to ${commit ? 'commit' : 'abort'}, restarts, and asks for it again`,
            'decision',
          )
      }),
    })),
  },
]

/** A transaction that n1 coordinates. It may ask and tell the participants together, or one after the other in any order. */
class Coordinated {
  readonly id: string
  readonly asked: Asked
  /** The participants that have not voted. */
  readonly silent: string[]

  constructor(
    private readonly talk: Talk,
    participants: readonly string[] = ['n2', 'n3'],
  ) {
    this.silent = [...participants]
    this.id = newId(talk)
    this.asked = asking(talk, { id: this.id, participants }, 3 * PATIENCE)
  }

  /** Waits until n1 has asked a participant that has not voted, and returns it. */
  async nextAsked(): Promise<string> {
    const { talk, id, silent } = this
    const sent = await ever(talk).first(
      (one) => one.type === 'prepare' && one.id === id && silent.includes(one.to),
    )
    return (
      sent?.to ??
      talk.broken(
        `a client asks n1 to coordinate ${id}, and n1 does not ask ${silent[0]} for its vote`,
        'serve',
      )
    )
  }

  /** Lets the next participant vote, and returns it. */
  async votes(yes = true): Promise<string> {
    const from = await this.nextAsked()
    this.silent.splice(this.silent.indexOf(from), 1)
    await this.talk.send(from, vote(this.id, yes))
    return from
  }

  /** Returns the decisions that n1 has sent to a participant or its client: true for a commit. */
  told(listener: Listener = ever(this.talk)): boolean[] {
    const sent = listener.all({ type: 'decision', id: this.id }).map(({ commit }) => commit === true)
    return this.asked.answer === undefined ? sent : [...sent, this.asked.answer?.committed === true]
  }

  /** Ends the conversation unless n1 sends this decision, to any participant or to the given one. Returns the participant. */
  async decides(
    commit: boolean,
    when: string,
    { within = PROMPT, listener = ever(this.talk), to = '' } = {},
  ): Promise<string> {
    const sent = await listener.first(
      (one) => one.type === 'decision' && one.id === this.id && [one.to, ''].includes(to),
      within,
    )
    if (sent?.commit === commit) return sent.to
    const instead =
      sent === undefined ? 'sends no decision' : `decides to ${sent.commit === true ? 'commit' : 'abort'}`
    return this.talk.broken(`${when}, and n1 ${instead}`, 'vote')
  }

  async commits(): Promise<string> {
    await this.votes()
    await this.votes()
    return this.decides(true, 'all have voted yes')
  }

  /** Lets a participant ask for the decision. */
  async answers(to: string, commit: boolean, when: string, within = PATIENCE): Promise<void> {
    const listener = fromNow(this.talk)
    await this.talk.send(to, inquiry(this.id))
    await this.decides(commit, when, { within, listener, to })
  }

  /** Confirms each decision until the client has its answer, which must be this one. */
  async answersItsClient(committed: boolean): Promise<void> {
    const { talk, id, asked } = this
    for (let rounds = 0; rounds < 3 && (await answerTo(talk, asked, SETTLED)) === undefined; rounds++)
      for (const { to } of ever(talk).all({ type: 'decision', id })) await talk.send(to, { type: 'done', id })
    if (asked.answer?.committed !== committed)
      talk.broken(
        `n1 has ${committed ? 'committed' : 'aborted'}, and does not answer { committed: ${committed} }`,
        'vote',
      )
  }

  /** Ends the conversation if n1 tells both decisions. */
  async keepsOneDecision(when: string, handling: string): Promise<void> {
    if (await until(this.talk, () => new Set(this.told()).size > 1, 600))
      this.talk.broken(`${when}, and n1 tells both to commit and to abort ${this.id}`, handling)
  }
}

const otherThan = (participant: string): string => (participant === 'n2' ? 'n3' : 'n2')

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

/** One participant confirms the decision. The other one has voted yes, and its messages are lost. */
const tellsTheLastOne = (commit: boolean, restarts: boolean): Part => ({
  rule: 'The coordinator repeats a commit or an abort until each participant that has voted yes confirms it, and answers an inquiry at once. After a restart, it needs to repeat only commits.',
  ...once(
    async (talk) => {
      const transaction = new Coordinated(talk)
      const to = await transaction.votes()
      await transaction.votes(commit)
      // Other properties judge the first decision.
      if ((await ever(talk).first({ type: 'decision' }))?.commit === !commit) return
      const other = otherThan(to)
      const done = ({ type, id, to: receiver }: Sent) =>
        type === 'decision' && receiver === other && { type: 'done', id }
      if (ever(talk).has({ type: 'decision', to: other }))
        await talk.send(other, { type: 'done', id: transaction.id })
      if (restarts) await talk.restarted()
      await talk.sleep(PROMPT)
      const listener = fromNow(talk)
      await answering(talk, done, () => listener.has({ type: 'decision', to }), 3 * PATIENCE)
      const when = `n1 ${commit ? 'commits' : 'aborts'}${restarts ? ' and restarts' : ''}, ${to}`
      // With presumed abort, a restarted coordinator has no record of an abort.
      if (commit || !restarts)
        await transaction.decides(commit, `${when} confirms nothing for seconds`, { within: 0, listener, to })
      // No repetition is due now, so the next decision is a response to the inquiry.
      await transaction.answers(to, commit, `${when} asks for the decision`, PROMPT)
    },
    { ...PATIENT, ...(restarts && { crash: 500 }) },
  ),
})

const coordinators: Property[] = [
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

/** An inquiry overtakes a vote. The coordinator may wait or abort, but then it must not commit. */
const earlyInquiry = (isOfVoter: boolean, restarts: boolean): Part => ({
  test: conversation(async (talk) => {
    const transaction = new Coordinated(talk)
    const { id } = transaction
    const voter = await transaction.votes()
    const late = await transaction.nextAsked()
    const asker = isOfVoter ? voter : late
    const inquires = () => reaction(talk, asker, inquiry(id), { type: 'decision' }, 30)
    await (restarts ? talk.crashDuring(inquires) : inquires())
    for (const from of [late, voter]) await talk.send(from, vote(id))
    await talk.send(asker, inquiry(id))
    const when = `${asker} asks for the decision before the vote of ${late} arrives${restarts ? ', n1 restarts' : ''}`
    await transaction.keepsOneDecision(when, 'inquiry')
  }),
})

/** The coordinator gives up, and crashes before the last vote arrives. */
const lateVote: Part = {
  test: conversation(async (talk) => {
    const transaction = new Coordinated(talk)
    const voter = await transaction.votes()
    const late = await transaction.nextAsked()
    await talk.crashDuring(() =>
      transaction.decides(false, `${late} has not voted for 3 s`, { within: PATIENCE }),
    )
    for (const from of [late, voter]) await talk.send(from, vote(transaction.id))
    await talk.send(late, inquiry(transaction.id))
    await transaction.keepsOneDecision(`n1 restarts before the vote of ${late} arrives`, 'start')
  }),
}

/** Three transactions are open at once. Only the participants of the last one may vote. */
const eachEnds = (isLastAnswered: boolean): Part => ({
  rule: 'Each transaction ends, also while others are open: it needs a timer of its own.',
  seeds: 1,
  test: conversation(async (talk) => {
    const ids = [newId(talk), newId(talk), newId(talk)]
    const asked = ids.map((id) => asking(talk, { id, participants: ['n2', 'n3'] }, 4 * PATIENCE))
    const answer = ({ type, id }: Sent) =>
      type === 'decision'
        ? { type: 'done', id }
        : type === 'prepare' && isLastAnswered && id === ids[2] && vote(id)
    if (await answering(talk, answer, () => allAnswered(asked), 3 * PATIENCE + PROMPT)) return
    const open = ids[asked.findIndex((one) => one.answer === undefined)]
    talk.broken(`n1 coordinates three transactions, gets no vote on ${open}, and does not abort it`, 'serve')
  }, PATIENT),
})

/** All decisions of two transactions are lost for some time. */
const eachIsTold = (silence: number): Part => ({
  rule: 'The coordinator repeats the decision of each transaction until it is confirmed, however long that takes.',
  seeds: 1,
  test: conversation(async (talk) => {
    const ids = [newId(talk), newId(talk)]
    for (const id of ids) asking(talk, { id, participants: ['n2', 'n3'] })
    await answering(
      talk,
      ({ type, id }) => type === 'prepare' && vote(id),
      () => false,
      silence,
    )
    const untold = new Set(ids)
    const answer = ({ type, id }: Sent) => {
      if (type === 'decision') untold.delete(id)
      return type === 'decision' ? { type: 'done', id } : type === 'prepare' && vote(id)
    }
    if (!(await answering(talk, answer, () => untold.size === 0)))
      talk.broken(
        `two decisions are lost for ${silence / 1000} s, and n1 does not repeat that of ${[...untold][0]}`,
        'vote',
      )
  }, PATIENT),
})

/** All inquiries about two transactions are lost for some time. */
const eachIsAskedFor = (silence: number, restarts: boolean): Part => ({
  rule: 'A participant asks for each missing decision until it gets it, however long that takes.',
  seeds: 1,
  test: conversation(async (talk) => {
    const open = new Set([newId(talk), newId(talk)])
    for (const id of open) await voteOf(talk, id)
    if (restarts) await talk.crashDuring(() => talk.sleep(1))
    await talk.sleep(silence)
    const answer = ({ type, id }: Sent) => type === 'inquiry' && open.delete(id) && decision(id, true)
    if (!(await answering(talk, answer, () => open.size === 0)))
      talk.broken(
        `n1 votes yes twice, ${restarts ? 'restarts, ' : ''}hears nothing for ${silence / 1000} s, and asks no more about ${[...open][0]}`,
        'prepare',
      )
  }, PATIENT),
})

const repeatsCommitAfterRestart: Part = {
  rule: 'A restarted coordinator sends a commit again to each participant that has not confirmed it, even if none asks.',
  seeds: 1,
  test: conversation(async (talk) => {
    const transaction = new Coordinated(talk)
    const untold = new Set([await transaction.votes(), await transaction.nextAsked()])
    await talk.crashDuring(async () => {
      await transaction.votes()
      await transaction.decides(true, 'all have voted')
    })
    if (!transaction.told().includes(true)) return
    const confirm = (sent: Sent) =>
      sent.type === 'decision' &&
      sent.commit === true &&
      (untold.delete(sent.to), { type: 'done', id: sent.id })
    if (!(await answering(talk, confirm, () => untold.size === 0, 2 * PATIENCE)))
      talk.broken(`n1 commits, restarts, and does not tell ${[...untold][0]} again`, 'start')
  }, PATIENT),
}

const confirmsAnyAbort = large(
  'A participant confirms each decision, also if it has voted no, or has never got the prepare.',
  async (talk) => {
    const refused = `${newId(talk)}-refused-by-n1`
    await voteOf(talk, refused)
    for (const id of [refused, newId(talk)])
      if (!(await reaction(talk, 'n2', decision(id, false), { type: 'done', to: 'n2', id })))
        talk.broken(`n1 has not voted yes on ${id}, and does not confirm its abort`, 'decision')
  },
)

const votesOnMany = large(
  'A participant keeps each vote, and asks for each missing decision, however many transactions are open.',
  async (talk) => {
    const ids = countdown(CROWD).map((n) => `t${n}`)
    await sendAll(talk, 'n2', ids.map(prepare))
    if (
      !(await until(
        talk,
        () =>
          new Set(
            ever(talk)
              .all({ type: 'vote', yes: true })
              .map(({ id }) => id),
          ).size === CROWD,
      ))
    )
      talk.broken(`n1 can commit ${CROWD} transactions, and does not vote yes on each`, 'prepare')
    await talk.restarted()
    const open = new Set(ids)
    const answer = ({ type, id }: Sent) => type === 'inquiry' && open.delete(id) && decision(id, true)
    if (!(await answeringAll(talk, answer, () => open.size === 0, CROWD * PATIENCE)))
      talk.broken(`n1 votes yes ${CROWD} times, restarts, and does not ask about ${[...open][0]}`, 'start')
    await talk.sleep(PROMPT)
    const listener = fromNow(talk)
    await sendAll(
      talk,
      'n2',
      ids.map((id) => decision(id, true)),
    )
    if (
      !(await until(talk, () => new Set(listener.all({ type: 'done' }).map(({ id }) => id)).size === CROWD))
    )
      talk.broken(`${CROWD} decisions arrive again, and n1 does not confirm each`, 'decision')
  },
  { crash: 500 },
)

const coordinatesMany = large(
  'A coordinator handles any number of transactions, and keeps each decision until all participants have confirmed it.',
  async (talk) => {
    const oldest = new Coordinated(talk)
    const to = await oldest.commits()
    const answer = ({ type, id }: Sent) =>
      id !== oldest.id && (type === 'prepare' ? vote(id) : type === 'decision' && { type: 'done', id })
    const asked = countdown(CROWD).map((n) =>
      asking(talk, { id: `t${n}`, participants: [talk.others[n % 2]] }, ENDLESS),
    )
    await answeringAll(talk, answer, () => allAnswered(asked), CROWD * PATIENCE)
    if (asked.some((one) => one.answer?.committed !== true))
      talk.broken(`all vote yes on ${CROWD} open transactions, and n1 does not commit each`, 'vote')
    await oldest.answers(
      to,
      true,
      `n1 has committed ${oldest.id} and ${CROWD} others, ${to} asks for the first`,
    )
  },
)

/** The time of the crash that follows many transactions, ms. A slow server has finished fewer of them by then. */
const LATE_CRASH = 3000

const resumesMany = large(
  'A restarted coordinator sends each unconfirmed commit again, however many there are and however old they are.',
  async (talk) => {
    const ids = countdown(MANY + CROWD).map((n) => `t${n}`)
    const crowds = [['oldest'], ...crowdsOf(ids)]
    const unconfirmed = new Set(['oldest', ...ids.slice(MANY)])
    const commits = new Set<string>()
    const votesYes = ({ type, id, commit }: Sent) => {
      if (type === 'decision' && commit === true) commits.add(id)
      return type === 'prepare'
        ? vote(id)
        : type === 'decision' && !unconfirmed.has(id) && { type: 'done', id }
    }
    for (const crowd of crowds) {
      const left = LATE_CRASH - PROMPT - talk.now()
      if (left <= 0) break
      for (const id of crowd) asking(talk, { id, participants: ['n2'] })
      await answeringAll(talk, votesYes, () => crowd.every((id) => commits.has(id)), left)
    }
    await talk.restarted()
    const untold = new Set([...unconfirmed].filter((id) => commits.has(id)))
    const confirms = ({ type, id, commit }: Sent) => {
      if (type !== 'decision') return undefined
      if (untold.delete(id) && commit !== true)
        talk.broken(`n1 commits ${commits.size} transactions, restarts, and aborts ${id}`, 'start')
      return { type: 'done', id }
    }
    if (!(await answeringAll(talk, confirms, () => untold.size === 0, CROWD * PATIENCE)))
      talk.broken(
        `n1 commits ${commits.size} transactions, restarts, and does not repeat the unconfirmed decision of ${[...untold][0]}`,
        'start',
      )
  },
  { crash: LATE_CRASH },
)

const remembersMany = large(
  'A restarted participant asks for each missing decision and for no confirmed one, however many transactions have ended.',
  async (talk) => {
    await voteOf(talk, 'oldest')
    for (const crowd of crowdsOf(countdown(MANY).map((n) => `t${n}`))) {
      await sendAll(talk, 'n2', crowd.map(prepare))
      await talk.sleep(PROMPT)
      await sendAll(
        talk,
        'n2',
        crowd.map((id, i) => decision(id, i % 2 === 0)),
      )
    }
    await talk.restarted()
    const listener = fromNow(talk)
    if (!(await asks(talk, 'oldest')))
      talk.broken(
        `n1 votes yes on oldest, ends ${MANY} other transactions, restarts, and does not ask about it`,
        'start',
      )
    const again = await listener.first(({ type, id }) => type === 'inquiry' && id !== 'oldest', SILENT)
    if (again !== undefined)
      talk.broken(`n1 gets ${MANY} decisions, restarts, and asks for that of ${again.id} again`, 'decision')
  },
  { crash: LATE_CRASH },
)

const neverGivesUp = large(
  'Decisions and inquiries are repeated until they are answered, however long that takes.',
  async (talk) => {
    const id = newId(talk)
    await voteOf(talk, id)
    const transaction = new Coordinated(talk)
    await transaction.commits()
    await talk.sleep(OUTAGE)
    const again = { within: AFTER_OUTAGE, listener: fromNow(talk) }
    await transaction.decides(true, 'no participant confirms a decision for 5 minutes', again)
    if ((await again.listener.first({ type: 'inquiry', to: 'n2', id }, AFTER_OUTAGE)) === undefined)
      talk.broken(`n1 votes yes on ${id}, hears nothing for 5 minutes, and asks no more`, 'prepare')
  },
)

/** Each client asks the server beside it to coordinate the others, or some of them. */
const transactions = (count: number, servers: number, requests: number) =>
  callers(Neighbour as never, {
    count,
    requests,
    request({ client, n, random }) {
      const others = Array.from({ length: servers }, (_, i) => `n${i + 1}`).filter(
        (id) => id.slice(1) !== client.slice(1),
      )
      const chosen = random.shuffle(others).slice(0, random.int(2, others.length))
      const refusal = random.chance(0.2) ? `-refused-by-${random.pick(chosen)}` : ''
      return { id: `${client}-${n}${refusal}`, participants: chosen }
    },
  })

const committed: Sometimes = {
  name: 'a transaction that commits',
  monitor: () => ({ sent: ({ body }) => body?.committed === true }),
}

const three = (process: ProcessFactory) => ({ count: 3, process, quorum: 3 })

/** A participant hears nothing of the coordinator for 5 minutes after its vote. */
const longSilence: Part = {
  rule: 'A participant that has voted yes never decides alone, however long it waits, and the coordinator keeps a decision until it is confirmed.',
  seeds: 1,
  publicSeeds: true,
  test: (server) =>
    scenario({
      name: 'silence',
      servers: three(server),
      clients: {
        count: 1,
        process: Neighbour,
        workload: {
          draw: () => [{ at: 10, input: { id: 'waits', participants: ['n2', 'n3'] } }],
          probe: ({ asked = 0 }) => ({ id: `later-${asked}`, participants: ['n2', 'n3'] }),
        },
      },
      faults: [at(0).fault('rule', { rule: { to: 'n3', type: 'decision', action: 'drop' } })],
      duration: OUTAGE,
      checks: [{ ...atomicity, fairPhase: AFTER_OUTAGE }],
      defaultChecks: false,
    }),
}

const together: Property[] = [
  {
    name: 'all decide alike',
    points: 15,
    rule: 'Atomicity: all participants of a transaction reach the same decision, and commit only if all of them have voted yes.',
    shows: ({ votes, decisions }) =>
      `${Object.keys(votes).length} votes and ${Object.keys(decisions).length} decisions`,
    test: [
      ...[false, true].flatMap((restarts) => [earlyInquiry(true, restarts), earlyInquiry(false, restarts)]),
      lateVote,
      repeatsCommitAfterRestart,
      tellsTheLastOne(true, true),
      tellsTheLastOne(false, true),
      confirmsAnyAbort,
      votesOnMany,
      coordinatesMany,
      resumesMany,
      remembersMany,
      neverGivesUp,
      longSilence,
      ...[false, true].map(eachEnds),
      ...SILENCES.flatMap((ms) => [eachIsTold(ms), eachIsAskedFor(ms, false), eachIsAskedFor(ms, true)]),
      ...[3, 4].map((count) => ({
        seeds: 25,
        publicSeeds: true,
        test: (process: ProcessFactory) =>
          storm({
            servers: { count, process, quorum: count },
            clients: transactions(count, count, 6),
            duration: seconds(3),
            checks: [atomicity],
          }),
      })),
      {
        seeds: 25,
        reaches: committed.name,
        test: (server) =>
          scenario({
            name: 'transactions',
            servers: three(server),
            clients: transactions(2, 3, 5),
            faults: randomFaults,
            // No server can be replaced.
            faultModel: allComeBack,
            duration: seconds(3),
            sometimes: [committed],
            checks: [atomicity, recovers({ within: seconds(30) })],
          }),
      },
    ],
  },
]

export default lab({
  name: 'two-phase-commit',
  summary: 'all servers commit a transaction, or none does',
  file: 'two-phase-commit.ts',
  solution: 'Server',
  messages: ['prepare', 'vote', 'decision', 'done', 'inquiry'],
  fields: {
    messages: {
      prepare: ['id'],
      vote: ['id', 'yes'],
      decision: ['id', 'commit'],
      done: ['id'],
      inquiry: ['id'],
    },
    answers: () => [['committed']],
    server: ['decisions'],
  },
  staff: async () => (await import('./staff/mistakes')).default,
  stages: [
    { name: 'participants', properties: participants },
    { name: 'coordinators', properties: coordinators },
    { name: 'all servers', properties: together },
  ],
})
