import { formatMs } from '../../src/tools/report/picture/dom.js'
import type { MessageTuple } from '../../src/tools/report/html/story-events.js'
import type { ClickTarget } from '../../src/tools/report/picture/picture.js'
import { type Change, LASTS } from '../engine/changes.js'
import type { Ran } from '../engine/requests.js'

/** A change that the page offers, with the text of its button. */
export interface Offer {
  readonly text: string
  readonly change: Change
}

/** The delay that is offered for a message, ms. */
const LATER = 100
const MAX_MESSAGES = 4

/** Returns what can be changed about a message. Messages after the end of the faults cannot be changed. */
export function offersForMessage({ story, faultsEnd }: Ran, message: MessageTuple): readonly Offer[] {
  const [sent, from, to, , type, , lost] = message
  if (sent >= faultsEnd || lost !== undefined) return []
  const n = story.numbers![story.messages.indexOf(message)]
  const named = { link: `${story.nodes[from]}>${story.nodes[to]}`, n, type: story.types[type], sent }
  return [
    { text: 'lose it', change: { kind: 'lose', ...named } },
    { text: `deliver it ${LATER} ms later`, change: { kind: 'delay', by: LATER, ...named } },
  ]
}

export const describeFaultsEnd = ({ faultsEnd }: Ran): string =>
  `Faults end at ${formatMs(faultsEnd)}. The rest of the run shows whether the system recovers, and cannot be changed.`

/** Returns what can be changed at a clicked place: first headings and offers for the messages there, then for the node. */
export function offersAt(ran: Ran, { at, node, messages }: ClickTarget): readonly (string | Offer)[] {
  const { nodes, types } = ran.story
  const forMessages = messages.slice(0, MAX_MESSAGES).flatMap((message) => {
    const offers = offersForMessage(ran, message)
    const heading = `${types[message[4]]} ${nodes[message[1]]} → ${nodes[message[2]]}`
    return offers.length === 0 ? [] : [heading, ...offers]
  })
  if (at >= ran.faultsEnd) return [...forMessages, describeFaultsEnd(ran)]
  const kinds = ['crash', 'pause', 'cut off'] as const
  return [
    ...forMessages,
    `${node} at ${formatMs(at)}, for ${LASTS} ms`,
    ...kinds.map((kind) => ({ text: kind, change: { kind, node, at, lasts: LASTS } })),
  ]
}
