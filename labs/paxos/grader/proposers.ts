import type { Part, Property } from 'seedbed/lab'
import { asking, conversation, ever, once, SETTLED } from '../../common/talk'
import { shown } from '../../common/values'
import {
  RETRY,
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

/** The shortest time until it tries again, ms. */
const SHORTEST = 100

const aboveItsPromise: Part = {
  rule: 'Each new ballot is higher than all that the server has promised. It could not promise a lower one itself.',
  ...once(async (talk) => {
    for (const promised of [anyBallot(talk), 5000]) {
      await promises(talk, promised)
      // A ballot from before the promise may still be on its way.
      await talk.sleep(SETTLED)
      const used = new Set(
        ever(talk)
          .all({ type: 'prepare' })
          .map(({ ballot }) => ballot),
      )
      if (used.size === 0) asking(talk, { value: anyValue(talk) })
      const next = await ever(talk).first(
        ({ type, ballot }) => type === 'prepare' && !used.has(ballot),
        RETRY,
      )
      if (next !== undefined && !(next.ballot > promised))
        talk.broken(
          `n1 has promised ballot ${promised}, and begins ballot ${next.ballot}`,
          used.size === 0 ? 'serve' : 'retry',
        )
    }
  }),
}

const wholeBallots: Part = {
  rule: 'Ballots are whole numbers above 0.',
  test: conversation(async (talk) => {
    asking(talk, { value: anyValue(talk) })
    const first = await ever(talk).first({ type: 'prepare' }, RETRY)
    if (first !== undefined && !(Number.isInteger(first.ballot) && first.ballot > 0))
      talk.broken(`n1 begins with ballot ${shown(first.ballot)}`, 'serve')
  }),
}

export const proposers: Property[] = [
  {
    name: 'proposes after a majority of promises',
    points: 8,
    rule: 'Phase 2a: a proposer sends its proposal when a majority of the acceptors, itself included, has promised its ballot.',
    test: [5, 4].map((servers) => ({
      test: conversation(
        async (talk) => {
          const value = anyValue(talk)
          const ballot = await ballotFor(talk, value)
          const first = await nextAsked(talk, ballot)
          for (let times = 0; times < 2; times++) await talk.send(first, promise(ballot))
          if ((await proposalOf(talk, ballot, 20)) !== undefined)
            talk.broken(`2 of ${servers} servers have promised, and n1 sends its proposal`, 'promise')
          await talk.send(await nextAsked(talk, ballot, [first]), promise(ballot))
          if ((await proposalOf(talk, ballot))?.value !== value)
            talk.broken(`3 of ${servers} servers have promised, and n1 does not propose ${value}`, 'promise')
        },
        { servers },
      ),
    })),
  },
  {
    name: 'proposes an accepted value',
    points: 12,
    rule: 'If acceptors in the majority, the proposer included, have accepted proposals, the proposer must take the value of the one with the highest ballot.',
    test: [
      [10, 9, 9],
      [9, 10, 9],
      [9, 9, 10],
      [10, 0, 0],
      [0, 10, 0],
      [0, 9, 10],
    ].map((ballots) => ({
      test: conversation(
        async (talk) => {
          const values = { 9: anyValue(talk), 10: anyValue(talk) } as Record<number, string>
          const [own, ...others] = ballots.map((ballot) =>
            ballot === 0 ? null : { ballot, value: values[ballot] },
          )
          if (own !== null) await accepts(talk, own.ballot, own.value)
          await promiseOf(talk, 'n2', 10)
          const ballot = await ballotFor(talk, anyValue(talk), 10)
          const asked: string[] = []
          for (const proposal of others) {
            asked.push(await nextAsked(talk, ballot, asked))
            await talk.send(asked.at(-1)!, promise(ballot, proposal))
          }
          const [highest, value] = [Math.max(...ballots), (await proposalOf(talk, ballot))?.value]
          if (value !== values[highest])
            talk.broken(
              `${['n1', ...asked][ballots.indexOf(highest)]} has accepted ${values[highest]} with ballot ${highest}, the highest of the majority, and n1 proposes ${String(value)}`,
              'promise',
            )
        },
        { servers: 5 },
      ),
    })),
  },
  {
    name: 'proposes one value in a ballot',
    points: 5,
    rule: 'A ballot has one proposal. Promises that arrive after it was sent do not change its value.',
    test: conversation(async (talk) => {
      await promiseOf(talk, 'n2', 1)
      const value = anyValue(talk)
      const ballot = await ballotFor(talk, value, 1)
      const first = await nextAsked(talk, ballot)
      await talk.send(first, promise(ballot))
      if ((await proposalOf(talk, ballot)) === undefined)
        talk.broken('two of three servers have promised, and n1 proposes nothing', 'promise')
      await talk.send(first === 'n2' ? 'n3' : 'n2', promise(ballot, { ballot: 1, value: anyValue(talk) }))
      asking(talk, { value: anyValue(talk) })
      await talk.send(first, promise(ballot))
      const other = await ever(talk).first(
        (one) => one.type === 'accept' && one.ballot === ballot && one.value !== value,
        500,
      )
      if (other !== undefined)
        talk.broken(`n1 proposes ${value} and then ${other.value}, both with ballot ${ballot}`, 'promise')
    }),
  },
  {
    name: 'tries again with a higher ballot',
    points: 5,
    rule: 'A proposer that hears nothing for 100 ms to 2 s starts again with a higher ballot. Promises of the earlier one no longer count.',
    test: [
      {
        test: conversation(
          async (talk) => {
            const first = await ballotFor(talk, anyValue(talk))
            const early = await nextAsked(talk, first)
            await talk.send(early, promise(first))
            const again = await ever(talk).first(
              ({ type, ballot }) => type === 'prepare' && ballot > first,
              RETRY,
            )
            if (again === undefined)
              return talk.broken(
                `n1 gets no majority for ballot ${first} for 2 s, and tries no higher one`,
                'retry',
              )
            if (again.at < SHORTEST)
              talk.broken(
                `n1 waits only ${Math.round(again.at)} ms for promises, and tries a higher ballot`,
                'retry',
              )
            const [late, next] = talk.others.filter((other) => other !== early)
            await talk.send(next, promise(again.ballot))
            await talk.send(late, promise(first))
            if ((await proposalOf(talk, again.ballot, SETTLED)) !== undefined)
              talk.broken(
                `n1 proposes with ballot ${again.ballot} because of a promise for ballot ${first}`,
                'promise',
              )
          },
          { servers: 5 },
        ),
      },
      aboveItsPromise,
    ],
  },
  {
    name: 'uses each ballot once',
    points: 5,
    rule: 'Different proposals have different ballots, also after a restart.',
    test: [
      {
        test: conversation(async (talk) => {
          const value = anyValue(talk)
          await talk.crashDuring(async () => {
            const ballot = await ballotFor(talk, value)
            await talk.send(await nextAsked(talk, ballot), promise(ballot))
            await proposalOf(talk, ballot)
          })
          const used = ever(talk).all({ type: 'prepare' })
          for (const { to, ballot } of used) await talk.send(to, promise(ballot))
          const other = await ever(talk).first((one) => one.type === 'accept' && one.value !== value, SETTLED)
          if (other !== undefined)
            talk.broken(
              `n1 uses ballot ${other.ballot} for ${value}, restarts, gets late promises, and proposes ${other.value} with it`,
              'promise',
            )
          const ballot = await ballotFor(talk, anyValue(talk))
          if (used.some((one) => one.ballot === ballot))
            talk.broken(`n1 uses ballot ${ballot}, restarts, and uses it again`, 'serve')
        }),
      },
      wholeBallots,
    ],
  },
]
