import type { Property } from 'seedbed/lab'
import { conversation, ever, once } from '../../common/talk'
import { accepts, anyBallot, anyValue, isAccepted, promiseOf, promises } from './messages'

const tellsAll = once(
  async (talk) => {
    await accepts(talk, anyBallot(talk), anyValue(talk))
    for (const to of talk.others)
      if ((await ever(talk).first({ type: 'accepted', to })) === undefined)
        talk.broken(`n1 accepts a proposal, and does not tell ${to}`, 'accept')
  },
  { servers: 5 },
)

export const acceptors: Property[] = [
  {
    name: 'promises',
    points: 4,
    rule: 'Phase 1b: an acceptor answers a prepare request whose ballot is higher than all before.',
    test: conversation(async (talk) => {
      const ballot = anyBallot(talk)
      const answer = await promiseOf(talk, 'n2', ballot)
      if (answer?.ballot !== ballot || answer.accepted !== null)
        talk.broken(
          `n1 has promised and accepted nothing, and does not answer { ballot: ${ballot}, accepted: null }`,
          'prepare',
        )
    }),
  },
  {
    name: 'keeps its promise',
    points: 11,
    rule: 'An acceptor that has promised a ballot ignores prepare and accept requests with lower ones.',
    test: conversation(async (talk) => {
      const ballot = anyBallot(talk)
      await promises(talk, ballot)
      if ((await promiseOf(talk, 'n3', ballot - 1)) !== undefined)
        talk.broken(`n1 has promised ballot ${ballot}, and promises ballot ${ballot - 1}`, 'prepare')
      if (await isAccepted(talk, ballot - 1))
        talk.broken(
          `n1 has promised ballot ${ballot}, and accepts a proposal with ballot ${ballot - 1}`,
          'accept',
        )
    }),
  },
  {
    name: 'accepts',
    points: 5,
    rule: 'Phase 2b: an acceptor accepts a proposal unless it has promised a higher ballot, and tells the learners. Accepting is a promise, too.',
    test: [
      {
        test: conversation(async (talk) => {
          const ballot = anyBallot(talk)
          await promiseOf(talk, 'n2', ballot)
          await accepts(talk, ballot, anyValue(talk))
          await accepts(talk, ballot + 5, anyValue(talk))
          if ((await promiseOf(talk, 'n3', ballot + 2)) !== undefined)
            talk.broken(
              `n1 has accepted a proposal with ballot ${ballot + 5}, and promises ballot ${ballot + 2}`,
              'prepare',
            )
        }),
      },
      tellsAll,
    ],
  },
  {
    name: 'reports its accepted proposal',
    points: 8,
    rule: 'A promise contains the proposal with the highest ballot that the acceptor has accepted.',
    test: conversation(async (talk) => {
      const ballot = anyBallot(talk)
      const value = anyValue(talk)
      await accepts(talk, ballot - 1, anyValue(talk))
      await accepts(talk, ballot, value)
      await accepts(talk, ballot + 1, value)
      const told = (await promiseOf(talk, 'n3', ballot + 2))?.accepted
      if (told?.ballot !== ballot + 1 || told.value !== value)
        talk.broken(
          `n1 has accepted ${value} with ballot ${ballot + 1}, and promises ballot ${ballot + 2} without it`,
          'prepare',
        )
    }),
  },
  {
    name: 'remembers its promise',
    points: 7,
    rule: 'A promise is on the disk before it is sent, so that it holds after a restart.',
    test: [false, true].map((hasAccepted) => ({
      test: conversation(async (talk) => {
        const ballot = anyBallot(talk)
        if (hasAccepted) await accepts(talk, ballot - 5, anyValue(talk))
        await talk.crashDuring(() => promises(talk, ballot))
        if (ever(talk).has({ type: 'promise' }) && (await isAccepted(talk, ballot - 1)))
          talk.broken(
            `n1 promises ballot ${ballot}, restarts, and accepts a proposal with ballot ${ballot - 1}`,
            'prepare',
          )
      }),
    })),
  },
  {
    name: 'remembers its accepted proposal',
    points: 7,
    rule: 'An accepted proposal is on the disk before the learners know of it.',
    test: [false, true].map((isPromised) => ({
      test: conversation(async (talk) => {
        const ballot = anyBallot(talk)
        const values = { [ballot]: anyValue(talk), [ballot + 5]: anyValue(talk) }
        if (isPromised) await promises(talk, ballot)
        await talk.crashDuring(async () => {
          for (const one of [ballot, ballot + 5]) await accepts(talk, one, values[one])
          await promises(talk, ballot + 6)
        })
        const last = ever(talk).all({ type: 'accepted' }).at(-1)
        if (last === undefined) return
        if (await isAccepted(talk, last.ballot - 1))
          talk.broken(
            `n1 accepts a proposal with ballot ${last.ballot}, restarts, and accepts one with a lower ballot`,
            'accept',
          )
        const told = (await promiseOf(talk, 'n3', ballot + 7))?.accepted
        if (!(told?.ballot >= last.ballot) || told.value !== values[told.ballot])
          talk.broken(
            `n1 accepts ${last.value} with ballot ${last.ballot}, restarts, and promises a new ballot with ${JSON.stringify(told)}`,
            'accept',
          )
      }),
    })),
  },
]
