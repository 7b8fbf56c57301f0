import type { Part, Property, Talk } from 'seedbed/lab'
import { asking, conversation, ever, once, PROMPT, reaction, SETTLED } from '../../common/talk'
import {
  RETRY,
  accepted,
  accepts,
  anyBallot,
  anyValue,
  ballotFor,
  nextAsked,
  promise,
  promiseOf,
  promises,
  proposalOf,
} from './messages'

const answersItsClient = conversation(async (talk) => {
  const value = anyValue(talk)
  const ballot = await ballotFor(talk, value)
  const other = await nextAsked(talk, ballot)
  await talk.send(other, promise(ballot))
  await proposalOf(talk, ballot)
  if (await ever(talk).first({ to: 'c1' }, 20))
    talk.broken('no other server has accepted its proposal, and n1 answers its client', 'promise')
  if (!(await reaction(talk, other, accepted(ballot, value), { to: 'c1', chosen: value })))
    talk.broken(
      `n1 and ${other} have accepted ${value}, and n1 does not answer the client that waits`,
      'accepted',
    )
  for (const from of talk.others) await talk.send(from, promise(ballot))
  const late = await ever(talk).first((one) => one.type === 'accept' && one.value !== value, SETTLED)
  if (late !== undefined)
    talk.broken(`${value} is chosen, promises arrive late, and n1 proposes ${late.value}`, 'promise')
})

/** Ends the conversation unless n1 tells a new client this value. */
async function knows(talk: Talk, value: string, when: string, handling: string): Promise<void> {
  if ((await talk.ask({ value: 'another' }, PROMPT))?.chosen !== value)
    talk.broken(`${when}, and n1 does not answer { chosen: '${value}' }`, handling)
}

const countsItself: Part = {
  rule: 'A learner counts its own acceptance, also for the proposal of another server.',
  ...once(async (talk) => {
    const ballot = anyBallot(talk)
    const value = anyValue(talk)
    await accepts(talk, ballot, value)
    await talk.send('n2', accepted(ballot, value))
    await knows(talk, value, `n1 and n2, 2 of 3 servers, have accepted ${value}`, 'accept')
  }),
}

const countsBelowItsPromise: Part = {
  rule: 'A promise binds only the acceptor. The learner still counts lower ballots, and its answer is their value.',
  ...once(async (talk) => {
    const ballot = anyBallot(talk)
    const value = anyValue(talk)
    await accepts(talk, ballot - 5, anyValue(talk))
    await talk.send('n2', accepted(ballot, value))
    await promises(talk, ballot + 5)
    await talk.send('n3', accepted(ballot, value))
    await knows(
      talk,
      value,
      `n2 and n3 accept ${value} with ballot ${ballot}, n1 promises a higher one meanwhile`,
      'accepted',
    )
  }),
}

/** n1 accepts or begins a higher ballot before the acceptances of a lower one arrive, or between them. */
const countsBelowItsOwn = (does: 'accepts' | 'begins', isBetween: boolean): Part => ({
  rule: 'A learner counts each ballot, also one below the ballot that it has accepted or begun itself.',
  ...once(async (talk) => {
    const ballot = anyBallot(talk)
    const value = anyValue(talk)
    if (isBetween) await talk.send('n2', accepted(ballot, value))
    if (does === 'accepts') await accepts(talk, ballot + 5, value)
    else {
      await promiseOf(talk, 'n2', ballot)
      asking(talk, { value: anyValue(talk) })
      await ever(talk).first({ type: 'prepare' }, RETRY)
    }
    if (!isBetween) await talk.send('n2', accepted(ballot, value))
    await talk.send('n3', accepted(ballot, value))
    const when = `n2 and n3 accept ${value} with ballot ${ballot}, n1 ${does} a higher one meanwhile`
    await knows(talk, value, when, 'accepted')
  }),
})

export const learners: Property[] = [
  {
    name: 'learns from a majority',
    points: 8,
    rule: 'A value is chosen when a majority of the acceptors has accepted it with the same ballot.',
    test: [
      ...[5, 4].map((servers) => ({
        test: conversation(
          async (talk) => {
            const ballot = anyBallot(talk)
            const value = anyValue(talk)
            await talk.send('n4', accepted(ballot - 2, anyValue(talk)))
            await talk.send('n4', accepted(ballot - 1, value))
            for (const from of ['n2', 'n3', 'n3']) await talk.send(from, accepted(ballot, value))
            const early = await talk.ask({ value: 'another' }, SETTLED)
            // A server may accept a proposal that it hears of in this way.
            if (early !== undefined && !ever(talk).has({ type: 'accepted', ballot }))
              talk.broken(
                `2 of ${servers} servers have accepted a value with one ballot, a third one with another ballot, and n1 answers a client`,
                'accepted',
              )
            await talk.send('n4', accepted(ballot, value))
            await knows(talk, value, `3 of ${servers} servers have accepted ${value}`, 'accepted')
          },
          { servers },
        ),
      })),
      { test: answersItsClient },
      countsItself,
      countsBelowItsPromise,
      ...[false, true].flatMap((isBetween) => [
        countsBelowItsOwn('accepts', isBetween),
        countsBelowItsOwn('begins', isBetween),
      ]),
    ],
  },
]
