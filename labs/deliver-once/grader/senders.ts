import { seconds } from 'seedbed'
import type { Part, Property, Talk } from 'seedbed/lab'
import { sendAll } from '../../common/large'
import {
  answerTo,
  asking,
  conversation,
  ever,
  fromNow,
  once,
  PROMPT,
  SETTLED,
  type Sent,
} from '../../common/talk'
import { FIRST, anyText, confirm, sendAndConfirm, sending } from './messages'

const RETRY = 5000

/** Waits for the first message with this text. */
async function sent(talk: Talk, text: string): Promise<Sent> {
  const message = await ever(talk).first({ type: 'deliver', to: 'n2', text }, FIRST)
  return (
    message ??
    talk.broken(`a client asks n1 to send "${text}" to n2, and n1 does not send it within 1 s`, 'serve')
  )
}

/** An id may begin with an earlier one: n1-10 with n1-1. */
const oldConfirmations = once(
  async (talk) => {
    for (let n = 0; n < 10; n++) await sendAndConfirm(talk, `text ${n}`)
    const earlier = new Set(
      ever(talk)
        .all({ type: 'deliver' })
        .map(({ id }) => id),
    )
    const asked = sending(talk, 'last')
    const { id } = await sent(talk, 'last')
    earlier.delete(id)
    await sendAll(
      talk,
      'n2',
      [...earlier].map((old) => ({ type: 'delivered', id: old })),
    )
    if (await answerTo(talk, asked, SETTLED))
      talk.broken(`n2 confirms ten earlier ids again, and n1 answers the client of ${id}`, 'delivered')
  },
  { longest: seconds(30) },
)

/** Two equal texts and one for another server wait at once, and are confirmed one after the other. */
const keepsTextsApart: Part = {
  rule: 'Each waiting text has its own id and its own receiver, even if it equals another one. The sender repeats it unchanged, and stops when this id is confirmed.',
  ...once(async (talk) => {
    const text = anyText(talk)
    const open = [
      { to: 'n2', text },
      { to: 'n2', text },
      { to: 'n3', text: `${text}s` },
    ]
    for (const request of open) asking(talk, { f: 'send', ...request })
    const confirmed = new Map<string, { first: Sent; at: number }>()
    while (open.length > 0) {
      const first = await ever(talk).first(({ type, id }) => type === 'deliver' && !confirmed.has(id), FIRST)
      const index = open.findIndex((one) => one.to === first?.to && one.text === first.text)
      if (first === undefined || index < 0)
        return talk.broken(
          `three texts wait, and n1 does not send "${open[0].text}" to ${open[0].to} with an id of its own`,
          'serve',
        )
      open.splice(index, 1)
      await talk.sleep(3 * PROMPT)
      await talk.send(first.to, { type: 'delivered', id: first.id })
      confirmed.set(first.id, { first, at: talk.now() })
    }
    for (const again of ever(talk).all(({ type, id }) => type === 'deliver' && confirmed.has(id))) {
      const { first, at: time } = confirmed.get(again.id)!
      if (again.to !== first.to || again.text !== first.text)
        talk.broken(
          `n1 sends "${first.text}" to ${first.to}, and then "${again.text}" to ${again.to} with the same id`,
          'serve',
        )
      if (again.at > time + PROMPT)
        talk.broken(
          `${first.to} confirms ${first.id} while other texts wait, and n1 sends it again`,
          'delivered',
        )
    }
  }),
}

/** The first message is confirmed, so even the slowest sender shows within 5 s whether it stops. */
const stopsRepeating: Part = {
  rule: 'A sender stops repeating a text when it is confirmed.',
  ...once(async (talk) => {
    const text = anyText(talk)
    sending(talk, text)
    await confirm(talk, (await sent(talk, text)).id)
    await talk.sleep(PROMPT)
    if (await fromNow(talk).first({ type: 'deliver' }, RETRY))
      talk.broken('n2 has confirmed a text, and n1 sends it again', 'delivered')
  }),
}

export const senders: Property[] = [
  {
    name: 'answers after the confirmation',
    points: 10,
    rule: 'A text may be lost on its way. The client gets an answer when the receiver has confirmed it.',
    test: [
      {
        test: conversation(async (talk) => {
          const text = anyText(talk)
          const asked = sending(talk, text)
          const { id } = await sent(talk, text)
          if (await answerTo(talk, asked, SETTLED))
            talk.broken('n2 has not confirmed a text, and n1 answers its client', 'serve')
          await confirm(talk, 'n1-of-the-past')
          if (await answerTo(talk, asked, SETTLED))
            talk.broken('n2 confirms another id, and n1 answers its client', 'delivered')
          await confirm(talk, id)
          if ((await answerTo(talk, asked))?.delivered !== true)
            talk.broken('n2 has confirmed a text, and n1 does not answer { delivered: true }', 'delivered')
          const next = sending(talk, `${text}s`)
          await sent(talk, `${text}s`)
          await confirm(talk, id)
          if (await answerTo(talk, next, SETTLED))
            talk.broken(
              'n2 confirms the first text again, and n1 answers the client of the second',
              'delivered',
            )
        }),
      },
      oldConfirmations,
    ],
  },
  {
    name: 'tries again',
    points: 10,
    rule: 'A sender that gets no confirmation sends the same id again: for the first time within 5 s, and then until it gets one.',
    test: [
      {
        test: conversation(
          async (talk) => {
            const text = anyText(talk)
            const asked = sending(talk, text)
            const { id } = await sent(talk, text)
            await confirm(talk, 'n1-of-the-past')
            await talk.sleep(SETTLED)
            // A sender may double its pauses.
            for (const [pause, within] of [
              [0, RETRY],
              [seconds(15), seconds(35)],
            ]) {
              await talk.sleep(pause)
              const again = await fromNow(talk).first({ type: 'deliver' }, within)
              if (asked.answer?.delivered === true)
                talk.broken('n2 has not confirmed a text, and n1 answers { delivered: true }', 'serve')
              if (again === undefined)
                talk.broken(
                  `n2 does not confirm a text, and n1 does not repeat it ${pause === 0 ? 'within' : 'any more for'} ${within / 1000} s`,
                  'serve',
                )
              const [other] = ever(talk).all((one) => one.type === 'deliver' && one.id !== id)
              if (other !== undefined)
                talk.broken(`n1 sends its text again, with another id: ${other.id} instead of ${id}`, 'serve')
            }
            await confirm(talk, id)
            await talk.sleep(SETTLED)
            if (await fromNow(talk).first({ type: 'deliver' }, 1000))
              talk.broken('n2 has confirmed a text, and n1 sends it again', 'delivered')
          },
          { longest: seconds(60) },
        ),
      },
      stopsRepeating,
    ],
  },
  {
    name: 'sends several texts at once',
    points: 5,
    rule: 'A client may ask while an earlier text is not confirmed. Each text is sent, at once or in its turn, until its own id is confirmed.',
    test: [
      {
        test: conversation(async (talk) => {
          const texts = [anyText(talk), `${anyText(talk)}s`]
          const asked = texts.map((text) => sending(talk, text))
          const first = await sent(talk, texts[0])
          const second = await ever(talk).first({ type: 'deliver', text: texts[1] }, FIRST)
          if (second?.id === first.id) talk.broken(`n1 sends two texts with the id ${first.id}`, 'serve')
          if (second !== undefined) await confirm(talk, second.id)
          await talk.sleep(SETTLED)
          if (
            asked[0].answer !== undefined ||
            !(await fromNow(talk).first({ type: 'deliver', id: first.id }, RETRY))
          )
            talk.broken(
              `n2 has not confirmed the first of two texts, and n1 does not send "${texts[0]}" again within 5 s`,
              'delivered',
            )
          await confirm(talk, first.id)
          if (second === undefined) await confirm(talk, (await sent(talk, texts[1])).id)
          for (const one of asked)
            if ((await answerTo(talk, one))?.delivered !== true)
              talk.broken('n2 has confirmed two texts, and n1 does not answer both clients', 'delivered')
        }),
      },
      keepsTextsApart,
    ],
  },
  {
    name: 'uses each id once',
    points: 15,
    rule: 'Each text has an id of its own, also after a restart: write the counter to the disk before you send. Otherwise the receiver takes a new text for an old one.',
    test: conversation(
      async (talk) => {
        const [text, last] = [anyText(talk), `${anyText(talk)}s`]
        const idsOf = (one: string) =>
          new Set(
            ever(talk)
              .all({ type: 'deliver', text: one })
              .map(({ id }) => id),
          )
        await talk.crashDuring(async () => {
          for (let times = 0; times < 2; times++) await sendAndConfirm(talk, text)
          if (idsOf(text).size < 2) talk.broken('n1 sends two equal texts with the same id', 'serve')
        })
        for (let times = 0; times < 3; times++) await sendAndConfirm(talk, last)
        const twice = [...idsOf(last)].find((id) => idsOf(text).has(id))
        if (twice !== undefined)
          talk.broken(`n1 sends a text with the id ${twice}, restarts, and uses it for another text`, 'serve')
      },
      { longest: seconds(20) },
    ),
  },
]
