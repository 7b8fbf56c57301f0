import { seconds } from 'seedbed'
import type { Talk } from 'seedbed/lab'
import { asking, ever, fromNow, type Listener, PROMPT, reaction } from '../../common/talk'

/** The longest time until a text is sent for the first time, and until it is sent again, ms. A sender may wait for its next timer. */
export const FIRST = 1000

const syllable = ({ random }: Talk) => random.pick([...'bdklmnprst']) + random.pick([...'aeiou'])
export const anyText = (talk: Talk) => syllable(talk) + syllable(talk) + syllable(talk)

/** Delivers a text to n1, and expects a confirmation. */
export async function deliver(talk: Talk, id: string, text: string, when = ''): Promise<void> {
  if (!(await reaction(talk, 'n2', { type: 'deliver', id, text }, { type: 'delivered', to: 'n2', id })))
    talk.broken(`n1 does not confirm a text${when}`, 'deliver')
}

export async function inboxIs(talk: Talk, expected: readonly string[], when: string): Promise<void> {
  const inbox = JSON.stringify(await talk.ask({ f: 'read' }, PROMPT))
  if (inbox !== JSON.stringify(expected))
    talk.broken(`${when}, and the inbox of n1 is ${inbox} instead of ${JSON.stringify(expected)}`, 'deliver')
}

export const sending = (talk: Talk, text: string) => asking(talk, { f: 'send', to: 'n2', text }, seconds(60))

export const confirm = (talk: Talk, id: string) => talk.send('n2', { type: 'delivered', id })

/** For each conversation, the messages that `sendAndConfirm` has not seen. */
const unseen = new WeakMap<Talk, Listener>()

/** Asks n1 to send a text, and confirms all its messages until it answers. It may also send texts from before a restart. */
export async function sendAndConfirm(talk: Talk, text: string): Promise<void> {
  const asked = sending(talk, text)
  for (const end = talk.now() + 2 * FIRST; asked.answer === undefined && talk.now() < end;) {
    await talk.sleep(4)
    const news = (unseen.get(talk) ?? ever(talk)).all({ type: 'deliver', to: 'n2' })
    unseen.set(talk, fromNow(talk))
    // A confirmation takes time, so one for each copy would fall behind a sender that repeats quickly.
    for (const id of new Set(news.map((sent) => sent.id))) await confirm(talk, id)
  }
  if (asked.answer === undefined)
    talk.broken('n2 confirms each text, and n1 does not answer its client', 'serve')
}
