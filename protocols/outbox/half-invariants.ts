import type { Check, MessageView } from 'seedbed'
import { eachEnds } from '../common/settling.js'
import type {
  BrokerEntry,
  CheckBack,
  EndTransaction,
  HalfMessage,
  TransactionBrokerOptions,
} from './broker.js'
import type { LocalTransaction } from './producer.js'
import { guarantee } from '../common/kinds.js'
import { nodeOf } from '../common/nodes.js'

/**
 * Checks the reports of a producer. It reports `commit` only for a transaction on its disk, commits none that it has reported as aborted or
 * whose half message was not stored, and never changes a reported outcome.
 * @internal
 */
export const reportsAreTrue: Check = {
  name: 'reports-are-true',
  kind: 'guarantee',
  monitor({ nodes }) {
    const producer = nodeOf(nodes, 'orders')
    const reported = new Map<string, string>()
    /** By call: the transaction of a half message. */
    const halves = new Map<number | undefined, string>()
    const stored = new Set<string | undefined>()
    return {
      received({ from, kind, call, body }: MessageView<unknown>) {
        if (from === 'broker' && kind === 'reply' && body === 'stored') stored.add(halves.get(call))
        return undefined
      },
      sent({ call, body }: MessageView<HalfMessage | EndTransaction | null | undefined>) {
        if (body?.type === 'half') halves.set(call, body.transaction)
        if (body?.type !== 'end') return undefined
        const { transaction, state } = body
        const before = reported.get(transaction) ?? state
        if (before !== state)
          return `transaction ${transaction} was reported as "${before}", and then as "${state}"`
        if (state !== 'unknown') reported.set(transaction, state)
        const isCommitted = producer
          .readDisk<LocalTransaction>('orders')
          .some((one) => one.transaction === transaction)
        if (isCommitted !== (state === 'commit'))
          return `transaction ${transaction} was reported as "${state}", but it is ${isCommitted ? '' : 'not '}on disk`
        return isCommitted && !stored.has(transaction)
          ? `transaction ${transaction} has committed before its half message was stored`
          : undefined
      },
    }
  },
}

/** The check-backs for a half message. */
interface Questions {
  /** The earliest time for a check-back, by the broker's clock, ms. */
  readonly from: number
  readonly incarnation: number
  /** The number of check-backs since the last copy of the message, and in all. */
  sent: number
  total: number
  /** The incarnation of the broker that has received an outcome. */
  decided: number | undefined
}

/**
 * Checks the check-backs of a broker. It does not ask while a half message is too young, or after it has received the outcome. It discards the
 * message after `checkMax` questions, and not before.
 * @internal
 */
export const checkBacksAreCounted = ({
  transactionTimeout,
  checkMax,
}: Required<Pick<TransactionBrokerOptions, 'transactionTimeout' | 'checkMax'>>): Check => ({
  name: 'check-backs-are-counted',
  kind: 'conformance',
  monitor({ nodes }) {
    const broker = nodeOf(nodes, 'broker')
    const halves = new Map<string, Questions>()
    let judged = 0
    return {
      received({ body }: MessageView<HalfMessage | EndTransaction | null | undefined>) {
        const { incarnation } = broker
        if (body?.type === 'half') {
          // A copy of a half message may begin the count again.
          const from = broker.monotonic!() + (body.immunity ?? transactionTimeout)
          const first = halves.get(body.transaction) ?? { from, incarnation, total: 0 }
          halves.set(body.transaction, { ...first, sent: 0, decided: undefined })
        }
        const half =
          body?.type === 'end' && body.state !== 'unknown' ? halves.get(body.transaction) : undefined
        if (half !== undefined) half.decided = incarnation
        return undefined
      },
      sent({ body }: MessageView<CheckBack | null | undefined>) {
        if (body?.type !== 'check') return undefined
        const half = halves.get(body.transaction)!
        const asks = `the broker asks for transaction ${body.transaction}`
        const early = Math.floor(half.from - broker.monotonic!())
        if (early > 0) return `${asks} ${early} ms too early`
        if (half.decided === broker.incarnation) return `${asks}, although it has received the outcome`
        half.total++
        return ++half.sent > checkMax ? `${asks} more than ${checkMax} times` : undefined
      },
      wrote(node) {
        if (node !== broker || !node.up) return undefined
        const entries = node.readDisk<BrokerEntry>('halves')
        const fresh = entries.slice(judged)
        judged = entries.length
        for (const entry of fresh) {
          if (entry.type !== 'ended' || entry.state !== 'discarded') continue
          const { total, incarnation } = halves.get(entry.transaction)!
          // Each crash may have come between the count and the question.
          if (total + broker.incarnation - incarnation < checkMax)
            return `the broker has discarded transaction ${entry.transaction} after ${total} of ${checkMax} check-backs`
        }
        return undefined
      },
    }
  },
})

/**
 * Checks that the broker ends each half message that it has stored.
 *
 * @param within - the longest time after the faults, ms
 * @internal
 */
export const halvesEnd = (within: number): Check =>
  guarantee(
    eachEnds('halves-end', { within }, function* (nodes) {
      const open = new Set<string>()
      for (const { type, transaction } of nodes.flatMap((node) => node.readDisk<BrokerEntry>('halves')))
        if (type === 'ended') open.delete(transaction)
        else open.add(transaction)
      for (const id of open) yield [id, `transaction ${id} was still open at the broker`]
    }),
  )
