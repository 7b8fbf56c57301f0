/** Makes a single message arrive very late, while the other traffic of its link flows. */
import { isCallMessage } from '../../kernel/calls.js'
import type { Micros } from '../../kernel/index.js'
import { toMicros } from '../../kernel/time.js'
import { getMessageLabel } from '../../kernel/label.js'
import { type QueuedEvent, QueuedKind } from '../../kernel/scheduler.js'
import { type Condition, matchType } from '../../network/condition.js'
import type { EffectCounter, Site } from './site.js'

interface Selection {
  readonly from?: readonly string[]
  readonly to?: readonly string[]
  readonly type?: string
}

/** Matches the types of the messages with which seedbed simulates TCP and the calls of members. */
const TRANSPORT_TYPE = /^(tcp |member\/)/

/**
 * Returns whether a very late copy of a message can arrive. A connection prevents that for calls and TCP segments, and callers rely on it: a
 * rejected request has no effect.
 */
export const mayBeRepeated = (message: unknown): boolean =>
  !isCallMessage(message) && !TRANSPORT_TYPE.test(getMessageLabel(message))

function createFilter(
  { world: { nodes } }: Site,
  { from, to, type }: Selection,
  touch: EffectCounter,
): (sender: number, receiver: number, message: unknown) => boolean {
  return (sender, receiver, message) =>
    sender !== receiver &&
    from?.includes(nodes[sender].name) !== false &&
    to?.includes(nodes[receiver].name) !== false &&
    (type === undefined || matchType(touch as Condition, type, getMessageLabel(message)))
}

/** Delays the newest selected message in transit. */
export function holdNewestMessage(site: Site, selection: Selection, by: Micros, touch: EffectCounter): void {
  const { scheduler } = site.world
  const isSelected = createFilter(site, selection, touch)
  let newest: QueuedEvent | undefined
  for (const event of scheduler.waiting) {
    const { kind, node, peer, payload, sequence } = event
    const isNewer = newest === undefined || sequence > newest.sequence
    if (kind === QueuedKind.delivery && isNewer && isSelected(peer, node, payload)) newest = event
  }
  if (newest === undefined) return
  touch.touched++
  scheduler.reschedule((event) => event.time + (event === newest ? by : 0))
}

/** Delivers the newest selected message that is at least `age` ms old, whether it has arrived before or was lost. */
export function repeatOldMessage(site: Site, selection: Selection, age: number, touch: EffectCounter): void {
  const { traffic, now } = site.world
  const isSelected = createFilter(site, selection, touch)
  const latest = now - toMicros(age)
  const old = traffic.sentHistory?.findLast(
    ({ time, from, to, message }) =>
      time <= latest && isSelected(from, to, message) && mayBeRepeated(message),
  )
  if (old === undefined || !site.network.canCarry(old.message)) return
  touch.touched++
  traffic.deliver(old.from, old.to, old.message, now, old.event)
}
