import { at, callers, recovers, scenario, seconds, type ProcessFactory, type Sometimes } from 'seedbed'
import type { Part, Property } from 'seedbed/lab'
import { Neighbour } from '../../common/clients'
import { allComeBack, randomFaults, storm } from '../../common/faults'
import {
  AFTER_OUTAGE,
  answeringAll,
  CROWD,
  crowdsOf,
  ENDLESS,
  large,
  OUTAGE,
  sendAll,
} from '../../common/large'
import {
  allAnswered,
  answering,
  asking,
  conversation,
  ever,
  fromNow,
  MANY,
  PATIENT,
  PROMPT,
  reaction,
  SILENCES,
  until,
  type Sent,
} from '../../common/talk'
import { countdown } from '../../common/values'
import { keepsItsCommit } from './forgetful-coordinator'
import { atomicity } from './rules'
import {
  Coordinated,
  PATIENCE,
  SILENT,
  asks,
  decision,
  inquiry,
  newId,
  prepare,
  tellsTheLastOne,
  vote,
  voteOf,
} from './messages'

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

export const together: Property[] = [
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
        requires: committed.name,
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
      keepsItsCommit,
    ],
  },
]
