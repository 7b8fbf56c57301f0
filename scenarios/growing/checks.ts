import { sometimes, type Check, type MessageView } from 'seedbed'
import type { Operation } from 'seedbed/history'
import type { BalancedNote } from '../../protocols/load-balancer/balancer.js'
import type { ClientRequest } from 'seedbed/protocols/replicated-log'
import type { ClientReply } from '../../protocols/replicated-log/messages.js'
import type { RetryNote } from '../../protocols/retry/retry.js'
import type { Result, ServiceRequest } from 'seedbed/protocols/service'
import { type Look, type Order, shops } from './shop.js'
import { guarantee } from '../../protocols/common/kinds.js'

type Asked = Operation<Order | Look, readonly string[]>
type Ordered = Operation<Order, readonly string[]>
type Looked = Operation<Look, readonly string[]>

/** Returns the name of the customer. After a request without an answer, a customer continues under a new name such as c1.1. */
const customerOf = ({ process }: Asked): string => String(process).split('.')[0]

/** A violation, and the requests that show it. */
type Judgement = { readonly message: string; readonly operations: readonly Asked[] } | undefined

function customersMeet(name: string, judge: (history: readonly Asked[]) => Judgement): Check {
  return {
    name,
    needsClients: true,
    monitor: () => ({
      end({ history }) {
        const wrong = judge(history)
        if (wrong === undefined) return { verdict: 'pass' }
        const { message, operations } = wrong
        return { verdict: 'fail', message, details: { operations } }
      },
    }),
  }
}

const isConfirmed = (asked: Asked): asked is Ordered => asked.input.f === 'order' && asked.outcome === 'ok'
const isLook = (asked: Asked): asked is Looked => asked.input.f === 'look' && asked.outcome === 'ok'

/**
 * Returns a confirmed order and a later look at the list that does not show it.
 *
 * @param isWrong - judges the time between both, ms, and whether an even later look shows the order
 */
function missing(
  history: readonly Asked[],
  isWrong: (age: number, comesLater: boolean) => boolean,
): readonly [Ordered, Looked] | undefined {
  const looks = history.filter(isLook)
  for (const ordered of history.filter(isConfirmed)) {
    const { item, name } = ordered.input
    const ofItem = looks.filter(({ input }) => input.item === item)
    const shown = ofItem.findLast(({ output }) => output!.includes(name))?.invoked ?? 0
    const looked = ofItem.find(
      ({ invoked, output }) =>
        !output!.includes(name) && isWrong(invoked - ordered.completed!, shown > invoked),
    )
    if (looked !== undefined) return [ordered, looked]
  }
  return undefined
}

/** How long an old list may be shown before an order counts as lost, ms. */
const LOST_AFTER = 3_000

/** Checks that confirmed orders are never lost. */
export const ordersKept = guarantee(
  customersMeet('orders-kept', (history) => {
    const lost = missing(history, (age) => age >= LOST_AFTER)
    if (lost === undefined) return undefined
    const [{ input, completed }, look] = lost
    return {
      message: `${input.name} was confirmed at ${completed} ms, and is gone when ${customerOf(look)} looks at ${look.invoked} ms`,
      operations: lost,
    }
  }),
)

/** Checks that each order gets an answer. */
export const ordersAnswered = guarantee(
  customersMeet('orders-answered', (history) => {
    const left = history.find(({ input, outcome }) => input.f === 'order' && outcome === 'info')
    if (left === undefined) return undefined
    const { item } = left.input
    return { message: `${customerOf(left)} ordered ${item}, but got no answer`, operations: [left] }
  }),
)

/** Checks that no order appears twice. */
export const ordersOnce = guarantee(
  customersMeet('orders-once', (history) => {
    for (const looked of history.filter(isLook)) {
      const twice = looked.output!.find((name, n, all) => all.indexOf(name) !== n)
      if (twice === undefined) continue
      const ordered = history.filter(({ input }) => input.f === 'order' && input.name === twice)
      return { message: `${twice} appears twice`, operations: [...ordered, looked] }
    }
    return undefined
  }),
)

/** The longest accepted wait, ms. */
const PATIENCE = 3_000

/** Checks that no customer waits too long. */
export const nobodyWaitsLong = guarantee(
  customersMeet('nobody-waits-long', (history) => {
    const late = history.find(({ invoked, completed = invoked }) => completed - invoked > PATIENCE)
    return (
      late && {
        message: `${customerOf(late)} waited for ${late.completed! - late.invoked} ms`,
        operations: [late],
      }
    )
  }),
)

/** How long a server may be down before the balancer must know it, ms. */
const NOTICED_AFTER = 500

/** Checks that the balancer sends no requests of customers to a server that is down. Health checks are allowed. */
export const deadGetNothing: Check = {
  name: 'dead-servers-get-nothing',
  kind: 'conformance',
  monitor(run) {
    const downSince = new Map<string, number>()
    return {
      wrote({ id, up }) {
        if (up) downSince.delete(id)
        else if (!downSince.has(id)) downSince.set(id, run.now())
        return undefined
      },
      sent({ to, kind, body }: MessageView<ServiceRequest>) {
        const since = downSince.get(to)
        if (since === undefined || kind !== 'request' || !shops.includes(to) || body.method === 'health')
          return undefined
        const down = run.now() - since
        return down > NOTICED_AFTER
          ? `${to} has been down for ${down} ms, but still gets requests`
          : undefined
      },
    }
  },
}

/**
 * Returns how often two shops may read lists from the store while nothing changes: each reads three lists about once a second, and again after
 * a restart.
 */
const allowed = (ms: number): number => 20 + (7 * ms) / 1_000

/**
 * Returns the key of a request that reads a list from the store; undefined for other messages. The store is a service or a
 * replicated log.
 */
function lookKey({ kind, call, body }: MessageView): string | undefined {
  if (kind === 'request') return (body as ServiceRequest).method === 'look' ? `call ${call}` : undefined
  const { type, serial, command } = body as ClientRequest
  return type === 'clientRequest' && (command as unknown as Look).f === 'look'
    ? `serial ${serial}`
    : undefined
}

/** Returns the key of the request that this message answers successfully; undefined for other messages. */
function answerKey({ kind, call, body }: MessageView): string | undefined {
  if (kind === 'reply') return (body as Result<unknown> | undefined)?.ok ? `call ${call}` : undefined
  const { type, serial } = body as ClientReply
  return type === 'clientReply' ? `serial ${serial}` : undefined
}

/** Checks that shops read lists from the store when orders have changed them, and rarely otherwise. */
export const storeIsSpared: Check = {
  name: 'store-is-spared',
  kind: 'conformance',
  needsClients: true,
  monitor(run) {
    const looks = new Set<string>()
    let answers = 0
    return {
      sent(message) {
        const key = shops.includes(message.from) ? lookKey(message) : undefined
        if (key !== undefined) looks.add(`${message.from} ${key}`)
        return undefined
      },
      received(message) {
        const key = shops.includes(message.to) ? answerKey(message) : undefined
        if (key !== undefined && looks.delete(`${message.to} ${key}`)) answers++
        return undefined
      },
      end({ history }) {
        const orders = history.filter(({ input }) => (input as Order).f === 'order').length
        // Each shop reads the list after each order, and again when the next order overtakes the answer.
        if (answers <= allowed(run.now()) + 4 * orders) return { verdict: 'pass' }
        return {
          verdict: 'fail',
          message: `the store was asked for its lists ${answers} times, although only ${orders} orders had changed them`,
        }
      },
    }
  },
}

/** The time after which a confirmed order must be visible, ms. */
const VISIBLE_AFTER = 100

/** Checks that a list shows all orders that were confirmed before, except lost ones. */
export const listsAreNew = guarantee(
  customersMeet('lists-are-new', (history) => {
    const late = missing(history, (age, comesLater) => age >= VISIBLE_AFTER && comesLater)
    if (late === undefined) return undefined
    const [{ input, completed }, look] = late
    return {
      message: `${input.name} was confirmed at ${completed} ms; ${customerOf(look)} looks at ${look.invoked} ms, but the list does not show it`,
      operations: late,
    }
  }),
)

export const askedAgain = sometimes('a customer who asks again', () => ({
  kinds: ['retry'],
  noted: (_node, _kind, { attempt }: RetryNote) => attempt > 1,
}))

export const deadIsLeftAlone = sometimes('a shop that gets no requests for a while', () => ({
  kinds: ['balanced'],
  noted: (_node, _kind, { members }: BalancedNote) => members.some(({ healthy }) => !healthy),
}))
