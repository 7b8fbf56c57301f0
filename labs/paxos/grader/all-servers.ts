import { callers, recovers, scenario, seconds, type ProcessFactory, type Workload } from 'seedbed'
import type { Part, Property, Talk } from 'seedbed/lab'
import { atTheEnd, Neighbour } from '../../common/clients'
import { allComeBack, randomFaults, storm } from '../../common/faults'
import { answeringAll, CROWD, ENDLESS, large, LARGE, OUTAGE, sendAll } from '../../common/large'
import {
  allAnswered,
  answering,
  answerTo,
  asking,
  conversation,
  ever,
  fromNow,
  LONG,
  PATIENT,
  PROMPT,
  reaction,
  SETTLED,
  SILENCES,
  type Sent,
} from '../../common/talk'
import { countdown, shown, STEPS, VALUES } from '../../common/values'
import { paxosRules } from './rules'
import {
  RETRY,
  accept,
  accepted,
  accepts,
  anyBallot,
  anyValue,
  ballotFor,
  isAccepted,
  nextAsked,
  promise,
  promiseOf,
  promises,
  proposalOf,
} from './messages'

/** A proposer that counts its own promise must keep it, also after a crash. */
const keepsItsOwnPromise = conversation(async (talk) => {
  await promises(talk, 100)
  await talk.crashDuring(async () => {
    const ballot = await ballotFor(talk, anyValue(talk), 100)
    await talk.send(await nextAsked(talk, ballot), promise(ballot))
    await proposalOf(talk, ballot)
  })
  const [proposal] = ever(talk).all({ type: 'accept' })
  if (proposal !== undefined && (await isAccepted(talk, 100)))
    talk.broken(
      `n1 counts its own promise for ballot ${proposal.ballot}, restarts, and accepts a proposal with ballot 100`,
      'serve',
    )
})

/** A proposer that has promised a higher ballot meanwhile must not accept its own proposal. */
const isOvertaken = conversation(async (talk) => {
  const ballot = await ballotFor(talk, anyValue(talk))
  const first = await nextAsked(talk, ballot)
  const listener = fromNow(talk)
  await promises(talk, ballot + 100)
  await talk.send(first, promise(ballot))
  const proposal = await proposalOf(talk, ballot, SETTLED)
  if (proposal === undefined) return
  await talk.send(first, accepted(ballot, proposal.value))
  if (
    await listener.first(
      (one) => 'chosen' in one || (one.type === 'accepted' && one.ballot === ballot),
      SETTLED,
    )
  )
    talk.broken(
      `n1 has promised ballot ${ballot + 100}, and accepts its own proposal with ballot ${ballot}`,
      'promise',
    )
})

/** A proposer that accepts a proposal while it waits for promises must take that value into account. */
const acceptsMeanwhile = conversation(async (talk) => {
  await promises(talk, 100)
  const ballot = await ballotFor(talk, anyValue(talk), 100)
  const value = anyValue(talk)
  const told = await reaction(talk, 'n2', accept(100, value), { type: 'accepted' }, 30)
  await talk.send(await nextAsked(talk, ballot), promise(ballot))
  const proposal = await proposalOf(talk, ballot, SETTLED)
  if (told !== undefined && proposal !== undefined && proposal.value !== value)
    talk.broken(
      `n1 accepts ${value}, counts its own promise for ballot ${ballot} without it, and proposes ${proposal.value}`,
      'promise',
    )
})

/** Two clients wait while all messages of one type are lost. Then the acceptors answer everything. */
const keepsTrying = (silence: number, lost: string): Part => ({
  rule: 'A proposer tries again until a value is chosen, whichever phase has failed, and then answers all its clients.',
  seeds: 1,
  test: conversation(async (talk) => {
    const asked = [1, 2].map(() => asking(talk, { value: anyValue(talk) }, 3 * LONG))
    const answer = ({ type, ballot, value }: Sent) =>
      type === 'prepare' ? promise(ballot) : type === 'accept' && accepted(ballot, value)
    await answering(
      talk,
      (sent) => sent.type !== lost && answer(sent),
      () => false,
      silence,
    )
    if (!(await answering(talk, answer, () => allAnswered(asked))))
      talk.broken(
        `each ${lost} is lost for ${silence / 1000} s, then all acceptors answer, and n1 does not answer both of its clients`,
        'retry',
      )
  }, PATIENT),
})

/** Lets n1 get a value chosen. The value comes from its client, from its own disk, or from another acceptor. */
const choosesAnyValue = (value: unknown, source: 'client' | 'disk' | 'promise'): Part =>
  large(
    "Any value can be chosen, also 0, '' and false.",
    async (talk) => {
      await (source === 'disk' ? accepts(talk, 9, value) : promises(talk, 9))
      await talk.restarted()
      const asked = asking(talk, { value: source === 'client' ? value : anyValue(talk) })
      const answer = (sent: Sent) => {
        if (sent.type === 'prepare')
          return promise(sent.ballot, source === 'promise' ? { ballot: 9, value } : null)
        if (sent.type === 'accept' && sent.value !== value)
          talk.broken(
            `${source === 'client' ? 'a client proposes' : 'the only accepted value is'} ${shown(value)}, and n1 proposes ${shown(sent.value)}`,
            'promise',
          )
        return sent.type === 'accept' && accepted(sent.ballot, value)
      }
      await answeringAll(talk, answer, () => allAnswered([asked]), RETRY)
      for (const client of [asked, asking(talk, { value: anyValue(talk) })])
        if ((await answerTo(talk, client))?.chosen !== value)
          talk.broken(
            `${shown(value)} is chosen, and n1 answers a client with ${shown(client.answer)}`,
            'accepted',
          )
    },
    { crash: 2 * PROMPT },
  )

const comparesNumbers = large('Ballots are compared as numbers, however large they are.', async (talk) => {
  for (const [lower, higher] of STEPS) {
    await promises(talk, lower)
    await accepts(talk, higher, anyValue(talk))
    if ((await promiseOf(talk, 'n3', lower)) !== undefined || (await isAccepted(talk, lower)))
      talk.broken(`n1 has accepted ballot ${higher}, and does not ignore ballot ${lower}`)
  }
})

/** Lets n1 learn the value that it has accepted, and repeats messages of an earlier ballot. It may ignore all of them. */
async function ignoresLateMessages(talk: Talk, ballot: number, value: string): Promise<void> {
  const [older, when] = [ballot - 1, `${value} is chosen with ballot ${ballot}`]
  for (const from of talk.others) await talk.send(from, accepted(ballot, value))
  if ((await promiseOf(talk, 'n2', older)) !== undefined)
    talk.broken(`${when}, a late prepare arrives, and n1 promises ballot ${older}`, 'prepare')
  if (await isAccepted(talk, older))
    talk.broken(`${when}, a late accept arrives, and n1 accepts it with ballot ${older}`, 'accept')
  await talk.send('n3', accepted(older - 1, anyValue(talk)))
  const answer = await talk.ask({ value: anyValue(talk) }, PROMPT)
  if (answer?.chosen !== value)
    talk.broken(`${when}, a late acceptance arrives, and n1 answers ${shown(answer)}`, 'accepted')
  const later = await promiseOf(talk, 'n3', ballot + 100)
  if (later !== undefined && later.accepted?.value !== value)
    talk.broken(`${when}, and n1 promises a higher ballot without it`, 'prepare')
}

const answersAgain = large(
  'An acceptor ignores only lower ballots. It answers a prepare or an accept that arrives again, also after a restart. Late messages change no chosen value.',
  async (talk) => {
    const [ballot, value] = [anyBallot(talk), anyValue(talk)]
    const promisesAgain = async (when: string, reported?: string) => {
      await talk.sleep(SETTLED)
      const answer = await promiseOf(talk, 'n2', ballot)
      if (answer === undefined || answer.accepted?.value !== reported)
        talk.broken(
          `n1 ${when}, gets the prepare again, and does not promise with ${reported ?? 'accepted: null'}`,
          'prepare',
        )
    }
    await promises(talk, ballot)
    await promisesAgain(`promises ballot ${ballot}`)
    await accepts(talk, ballot, value)
    await promisesAgain(`accepts ${value} with ballot ${ballot}`, value)
    await accepts(talk, ballot, value)
    await talk.restarted()
    await promisesAgain(`accepts ${value} with ballot ${ballot}, restarts`, value)
    await accepts(talk, ballot, value)
    await ignoresLateMessages(talk, ballot, value)
  },
  { crash: seconds(1) },
)

const countsEachBallot = large(
  'A learner counts the acceptances of each ballot, however many lower and higher ballots it hears of.',
  async (talk) => {
    const [ballot, value] = [2 * LARGE, anyValue(talk)]
    const others = (sign: number) => countdown(LARGE).map((n) => accepted(ballot + sign * n, value))
    await sendAll(talk, 'n5', others(-1))
    for (const from of ['n2', 'n3']) await talk.send(from, accepted(ballot, value))
    await sendAll(talk, 'n5', others(1))
    await talk.send('n4', accepted(ballot, value))
    if ((await talk.ask({ value: 'another' }, PROMPT))?.chosen !== value)
      talk.broken(
        `3 of 5 servers accept ${value} with ballot ${ballot}, n5 accepts ${2 * LARGE} other ballots, and n1 does not answer { chosen: '${value}' }`,
        'accepted',
      )
  },
  { servers: 5 },
)

const neverGivesUp = large(
  'A proposer tries again as often as needed, and answers each client that waits.',
  async (talk) => {
    const asked = [asking(talk, { value: anyValue(talk) }, ENDLESS)]
    await talk.sleep(OUTAGE)
    const answer = ({ type, ballot, value }: Sent) =>
      type === 'prepare' ? promise(ballot) : type === 'accept' && accepted(ballot, value)
    if (!(await answeringAll(talk, answer, () => allAnswered(asked))))
      talk.broken(
        'all messages are lost for 5 minutes, then all acceptors answer, and n1 does not answer its client',
        'retry',
      )
  },
)

const answersACrowd = large('A learner answers all its clients, however many wait.', async (talk) => {
  const value = anyValue(talk)
  const asked = Array.from({ length: CROWD }, () => asking(talk, { value }))
  await talk.sleep(SETTLED)
  for (const from of talk.others) await talk.send(from, accepted(1e6, value))
  await talk.sleep(PROMPT)
  if (asked.some(({ answer }) => answer?.chosen !== value))
    talk.broken(`${CROWD} clients wait, ${value} is chosen, and n1 does not tell each of them`, 'accepted')
})

const sameAnswers = atTheEnd('one-answer', (history) => {
  const answers = new Set(
    history.flatMap(({ outcome, output }) => (outcome === 'ok' ? [output?.chosen] : [])),
  )
  const [chosen] = answers
  if (answers.size > 1) return `clients get different values: ${[...answers].join(', ')}`
  const isProposed = history.some(({ input }) => input.value === chosen)
  return answers.size === 0 || isProposed ? undefined : `clients get ${chosen}, which no client has proposed`
})

/** All clients begin at nearly the same time, because a run chooses only one value. */
const eager: Workload = {
  draw: ({ client, random }) =>
    [0, 1, 2, 3].map((n) => ({ at: 450 * n + random.int(0, 40), input: { value: `${client}-${n}` } })),
  probe: ({ client }) => ({ value: `${client}-last` }),
}

export const together: Property[] = [
  {
    name: 'all servers agree',
    points: 15,
    rule: 'Different servers use different ballots, and keep their promises, also as proposers. At most one of the proposed values is chosen, and all clients get it.',
    shows: ({ promised, accepted: last, chosen }) => JSON.stringify({ promised, accepted: last, chosen }),
    test: [
      ...SILENCES.flatMap((silence) => ['prepare', 'accept'].map((lost) => keepsTrying(silence, lost))),
      ...[keepsItsOwnPromise, isOvertaken, acceptsMeanwhile].map((test) => ({ test })),
      ...VALUES.flatMap((value) =>
        (['client', 'disk', 'promise'] as const).map((source) => choosesAnyValue(value, source)),
      ),
      comparesNumbers,
      answersAgain,
      countsEachBallot,
      neverGivesUp,
      answersACrowd,
      ...[3, 4, 5].map((count) => ({
        seeds: 50,
        publicSeeds: true,
        test: (process: ProcessFactory) =>
          storm({
            servers: { count, process, quorum: count },
            clients: { count, process: Neighbour, workload: eager },
            duration: seconds(2),
            checks: [paxosRules, sameAnswers, recovers({ within: seconds(30) })],
          }),
      })),
      {
        seeds: 25,
        requires: 'a client that was answered',
        test: (server) =>
          scenario({
            name: 'one-value',
            servers: { count: 5, process: server, quorum: 5 },
            clients: callers(Neighbour as never, {
              count: 3,
              requests: 8,
              request: ({ client, n, random }) => ({ value: `${client}-${n}-${random.int(1, 999)}` }),
            }),
            faults: randomFaults,
            // Each client asks one server, which must come back.
            faultModel: allComeBack,
            duration: seconds(3),
            checks: [paxosRules, sameAnswers, recovers({ within: seconds(30) })],
          }),
      },
    ],
  },
]
