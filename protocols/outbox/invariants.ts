import { type Check, type CheckResult, type MessageView, type NodeView, recordInvariant } from 'seedbed'
import { leadsToRecord, recordedOnce } from 'seedbed/check'
import { written } from 'seedbed/protocols/journal'
import type { Placed, PlaceOrder } from './database.js'
import type { InboxEntry, OrderPlaced } from './inbox.js'
import { guarantee } from '../common/kinds.js'

/** A record of a service or a consumer with the ID of an order. */
interface OfOrder {
  readonly order?: string
}

const orderOf = ({ order }: OfOrder): string | undefined => order

/** Checks that a consumer processes a message only after its transaction has committed, and never if it aborts. @public */
export const onlyCommittedArrive: Check = guarantee(
  recordInvariant('only-committed-arrive', (run) => {
    const inbox = written<InboxEntry>(run, 'inbox')
    const isCommitted = (node: NodeView, order: string): boolean =>
      node.readDisk<OfOrder>('orders').some((entry) => entry.order === order)
    return (node) => {
      for (const { order } of inbox.of(node).entries)
        if (order !== undefined && !run.nodes.some((other) => isCommitted(other, order)))
          return `${node.id} has processed a message about ${order}, whose transaction has not committed`
      return undefined
    }
  }),
)

/**
 * Checks that the message of each committed transaction is processed in the end.
 *
 * @param within - the longest time after the faults, ms
 * @internal
 */
export const committedArrive = (within: number): Check => ({
  ...leadsToRecord<OfOrder>('orders', 'inbox', { key: orderOf, within }),
  name: 'committed-arrive',
  kind: 'guarantee',
})

/** Checks that each message has one effect, however often it is delivered. @public */
export const effectsOnce: Check = {
  ...recordedOnce<OfOrder>('inbox', orderOf),
  name: 'effects-once',
  kind: 'guarantee',
}

/** Checks that no message is delivered twice. No relay keeps this promise if it can crash. @internal */
export const deliveredOnce: Check = {
  name: 'delivered-once',
  kind: 'guarantee',
  monitor() {
    const delivered = new Set<string>()
    return {
      received({ kind, body }: MessageView<Partial<OrderPlaced> | null | undefined>) {
        if (kind !== 'request' || body?.message === undefined) return undefined
        if (delivered.has(body.message)) return `the message about ${body.order} was delivered twice`
        delivered.add(body.message)
        return undefined
      },
    }
  },
}

/** Checks the answers to clients: each placed order is on disk, and only orders with a declined payment are refused. @internal */
export const answersHold: Check = {
  name: 'answers-hold',
  kind: 'guarantee',
  needsClients: true,
  monitor: ({ nodes }) => ({
    end({ history }): CheckResult {
      const committed = new Set(nodes.flatMap((node) => node.readDisk<OfOrder>('orders').map(orderOf)))
      for (const operation of history) {
        if (operation.outcome !== 'ok') continue
        const { order, declined = false } = operation.input as PlaceOrder
        const isPlaced = 'placed' in (operation.output as Placed)
        if (isPlaced === !declined && isPlaced === committed.has(order)) continue
        const answer = `a client received the answer that ${order} was ${isPlaced ? 'placed' : 'refused'}`
        const fact = `its payment was ${declined ? 'declined' : 'accepted'}, and it is ${committed.has(order) ? '' : 'not '}on disk`
        return { verdict: 'fail', message: `${answer}, but ${fact}`, details: { operations: [operation] } }
      }
      return { verdict: 'pass' }
    },
  }),
}

/** How long nothing must be delivered, ms. It is longer than the pause between two attempts. */
const QUIET = 1_200

/**
 * Checks that deliveries end after the faults. A relay that does not record its progress sends all messages again and again.
 *
 * @param within - the longest time after the faults, ms
 * @internal
 */
export const deliveriesEnd = (within: number): Check => ({
  name: 'deliveries-end',
  kind: 'guarantee',
  fairPhase: within,
  monitor(run) {
    const delivered = new Set<string>()
    /** The last message that was delivered again. */
    let last = { at: 0, order: '' }
    const isQuiet = (): boolean => run.now() - Math.max(last.at, run.fairPhase?.from ?? 0) >= QUIET
    return {
      received({ kind, body }: MessageView<OrderPlaced>) {
        if (kind !== 'request' || !('message' in body)) return undefined
        if (delivered.has(body.message)) last = { at: run.now(), order: body.order }
        delivered.add(body.message)
        return undefined
      },
      waits: () => !isQuiet(),
      end({ recovery }): CheckResult {
        if (recovery === undefined || recovery.core.length === 0)
          return {
            verdict: 'undecided',
            reason: 'deliveries-end: the run had no recovery phase with all servers',
          }
        if (isQuiet() || last.at < (recovery.effectsEnd ?? recovery.from) + within - QUIET)
          return { verdict: 'pass' }
        const message = `faults ended at ${recovery.from} ms, yet at ${last.at} ms the message about ${last.order} was delivered again`
        return { verdict: 'fail', message }
      },
    }
  },
})
