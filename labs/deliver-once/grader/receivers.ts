import type { Property, Talk } from 'seedbed/lab'
import { conversation, ever, MANY, PROMPT, SETTLED } from '../../common/talk'
import { anyText, deliver, inboxIs } from './messages'

const anyId = ({ random }: Talk) => `n2-${random.int(10, 99)}`

export const receivers: Property[] = [
  {
    name: 'answers a ping',
    points: 5,
    rule: 'The answer to a ping is a pong with the same text.',
    test: conversation(async (talk) => {
      const text = anyText(talk)
      await talk.send('n2', { type: 'ping', text })
      if ((await talk.next('n2', 'pong', PROMPT))?.text !== text)
        talk.broken(`n1 does not answer { type: 'pong', text: '${text}' }`, 'ping')
    }),
  },
  {
    name: 'stores a text once',
    points: 15,
    rule: 'A sender that gets no confirmation sends its text again, with the same id. The receiver stores it once, and confirms it each time.',
    test: conversation(async (talk) => {
      const [id, text] = [anyId(talk), anyText(talk)]
      await deliver(talk, id, text)
      await deliver(talk, id, text, ' that arrives again')
      await inboxIs(talk, [text], 'the same message has arrived twice')
      // Messages overtake each other, so the last id is not enough to recognise an old one.
      const [other, older] = [anyText(talk), anyText(talk)]
      await deliver(talk, `${id}0`, other)
      await deliver(talk, id, text, ' that arrives again')
      await deliver(talk, 'n2-1', older)
      await inboxIs(talk, [text, other, older], 'messages have arrived late and twice')
      for (let n = 0; n < MANY; n++)
        await talk.send('n2', { type: 'deliver', id: `n2-${1000 + n}`, text: `more ${n}` })
      await deliver(talk, id, text, ' that arrives again')
      if ((await talk.ask({ f: 'read' }, PROMPT))?.length !== MANY + 3)
        talk.broken(
          `a message arrives again after ${MANY} others, and n1 does not have each text once`,
          'deliver',
        )
    }),
  },
  {
    name: 'stores equal texts',
    points: 10,
    rule: 'Two messages with different ids are two texts, even if they are equal.',
    test: conversation(async (talk) => {
      const text = anyText(talk)
      const first = anyId(talk)
      await deliver(talk, first, text)
      await deliver(talk, `${first}0`, text)
      await inboxIs(talk, [text, text], 'n2 has sent two equal texts with different ids')
    }),
  },
  {
    name: 'keeps confirmed texts',
    points: 15,
    rule: 'A text and its id are on the disk before they are confirmed. After a restart, the same message is still known.',
    test: [0, 1].map((before) => ({
      test: conversation(async (talk) => {
        const [id, text] = [anyId(talk), anyText(talk)]
        const earlier = [anyText(talk)].slice(0, before)
        for (const one of earlier) await deliver(talk, 'n2-1', one)
        await talk.crashDuring(async () => {
          // A message that arrives twice must not be confirmed before it is on the disk either.
          await talk.send('n2', { type: 'deliver', id, text })
          await deliver(talk, id, text)
          await talk.sleep(SETTLED)
        })
        if (ever(talk).has({ type: 'delivered', id }))
          await inboxIs(talk, [...earlier, text], 'n1 has confirmed a text and has restarted')
        await deliver(talk, id, text)
        for (const one of earlier) await deliver(talk, 'n2-1', one)
        await inboxIs(talk, [...earlier, text], 'n1 has restarted, and the messages arrive again')
      }),
    })),
  },
]
