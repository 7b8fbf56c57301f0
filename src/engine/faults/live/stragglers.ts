/** Lets single messages arrive very late. All other traffic flows, so the system moves on meanwhile, and any other generator can run too. */
import { isCallMessage } from '../../kernel/calls.js'
import type { NodeId } from '../../kernel/index.js'
import { getMessageLabel } from '../../kernel/label.js'
import { drawLogUniform, roundToThousandths } from '../kinds/kind.js'
import { mayBeRepeated } from '../kinds/late-messages.js'
import type { FaultGenerator } from './run-context.js'
import { createKindSampler, onStep, type Sent } from './step-kinds.js'

const MAX_HOLDS = 100
const MAX_REPETITIONS = 150

/** Holds messages back for up to eight timeouts. In some runs, their retries wait too, or all messages of their kind on their link. */
export const holdRareMessages: FaultGenerator = (context) => {
  const { random, scope } = context
  if (!scope.allows('clog') || !scope.allows('reorder')) return
  const withClients = scope.needsClients || scope.servers.length < 2 || random.chance(0.2)
  const isDue = createKindSampler(context, drawLogUniform(random, 0.1, 0.8))
  const longest = drawLogUniform(random, 1, 8)
  const extent = random.pick(['one', 'one', 'one', 'retries', 'kind'])
  const releases = new Map<string, number>()
  /** The kinds in `releases`. Testing them first saves the keys of most messages. */
  const heldKinds = new Set<number>()
  let [left, lastRelease] = [MAX_HOLDS, 0]

  const getKey = ({ from, to, kind, message }: Sent): string =>
    `${from} ${to} ${extent === 'kind' ? kind : JSON.stringify(isCallMessage(message) ? message.body : message, toText)}`
  const hold = ({ from, to, message }: Sent, length: number): boolean => {
    const type = getMessageLabel(message)
    return (
      left-- > 0 &&
      context.strike({ fault: 'clog', from: [from], to: [to], underWay: true, newest: type }, length, 0)
    )
  }
  const holdsToo = (one: Sent): boolean => {
    const release =
      context.now < lastRelease && heldKinds.has(one.kind) ? (releases.get(getKey(one)) ?? 0) : 0
    return release > context.now && hold(one, release - context.now)
  }
  const mayHold = ({ from, to }: Sent): boolean =>
    scope.allowsLink(from, to) &&
    (withClients || (scope.servers.includes(from) && scope.servers.includes(to)))

  onStep(context, (_node, _kind, sent) => {
    if (left <= 0) return
    const free = sent.filter((one) => mayHold(one) && !holdsToo(one))
    if (free.length === 0) return
    const { kind } = random.pick(free)
    if (!isDue(kind)) return
    const alike = free.filter((one) => one.kind === kind)
    for (const one of random.chance(0.5) ? alike : [random.pick(alike)]) {
      const length = longest * context.timeout * random.between(0.1, 1)
      if (!hold(one, length) || extent === 'one') continue
      heldKinds.add(one.kind)
      releases.set(getKey(one), context.now + length)
      lastRelease = Math.max(lastRelease, context.now + length)
    }
  })
}

const toText = (_key: string, value: unknown): unknown => (typeof value === 'bigint' ? String(value) : value)

/**
 * Delivers old messages of servers again, right after their receiver has taken a rare step. Calls and the requests of clients are never
 * repeated: many correct systems rely on a connection to deliver them at most once.
 */
export const repeatOldMessages: FaultGenerator = (context) => {
  const { random, scope } = context
  if (!scope.allows('duplicate') || !scope.allows('reorder')) return
  const isDue = createKindSampler(context, drawLogUniform(random, 0.2, 1.6))
  const inboxes = new Map<NodeId, Map<number, Sent[]>>(scope.servers.map((id) => [id, new Map()]))
  let left = MAX_REPETITIONS
  onStep(context, (node, kind, sent) => {
    if (left <= 0) return
    for (const one of sent) {
      const { from, to } = one
      const inbox = inboxes.get(to)
      if (!inbox || !inboxes.has(from) || !scope.allowsLink(from, to)) continue
      // The type of a message is part of its kind, so only the first message of a kind is tested.
      if (!inbox.get(one.kind)?.push(one) && mayBeRepeated(one.message)) inbox.set(one.kind, [one])
    }
    const inbox = inboxes.get(node)
    if (!inbox?.size || !isDue(kind)) return
    const lag = roundToThousandths(random.pick([0, 1, 4]) * context.roundTrip * random.next())
    for (let n = random.int(1, 3); n > 0; n--, left--) {
      const alike = random.pick([...inbox.values()])
      const { from, to, message, at } =
        alike[alike.length - Math.floor(drawLogUniform(random, 1, alike.length + 0.99))]
      const age = Math.max(0, roundToThousandths(context.now + lag - at))
      const type = getMessageLabel(message)
      context.strike({ fault: 'duplicate', from: [from], to: [to], rate: 1, type, age }, 0, lag)
    }
  })
}
