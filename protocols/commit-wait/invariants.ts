import {
  type Check,
  type CheckResult,
  type MessageView,
  type NodeView,
  type RunView,
  sometimes,
  type Sometimes,
} from 'seedbed'
import type { Json } from 'seedbed/protocols/state-machines'
import { type TransactionRecord, TRANSACTIONS } from './transactions/participant.js'
import type { Version } from './timestamp-server.js'
import { sameValue } from 'seedbed/check'
import type { CommitTimestamp, TransactionDecision, TransactionRequest } from './transactions/messages.js'
import { requestsAreAnswered } from '../common/answers.js'
import { noted } from '../common/noted.js'
import { conformance, guarantee } from '../common/kinds.js'
import { nodeOf } from '../common/nodes.js'
import { attributed, type Step } from '../common/late-findings.js'

/** Noted by a client when its transaction is answered. */
interface Acknowledged {
  readonly transaction: string
  readonly timestamp: number
}

/** The kinds of notes that these checks use. */
const transactionNotes = ['began', 'acknowledged'] as const

/**
 * Follows the notes of clients. For an acknowledged transaction it returns its predecessor with the greatest timestamp, among all
 * transactions that had been acknowledged when it began.
 */
function predecessors(): (kind: string, noted: Acknowledged) => Acknowledged | undefined {
  let greatest: Acknowledged | undefined
  const before = new Map<string, Acknowledged | undefined>()
  return (kind, noted) => {
    if (kind === 'began') {
      before.set(noted.transaction, greatest)
      return undefined
    }
    if (noted.timestamp > (greatest?.timestamp ?? -Infinity)) greatest = noted
    return before.get(noted.transaction)
  }
}

/**
 * Checks the external consistency of Spanner (§1): a transaction that begins after the acknowledgement of another has a greater
 * timestamp.
 * @public
 */
export const timestampsFollowTime: Check = {
  name: 'timestamps-follow-time',
  kind: 'guarantee',
  monitor() {
    const predecessor = predecessors()
    return {
      kinds: transactionNotes,
      noted(_node, kind, later: Acknowledged) {
        const earlier = predecessor(kind, later)
        if (earlier === undefined || later.timestamp > earlier.timestamp) return undefined
        return (
          `transaction ${later.transaction} began after ${earlier.transaction} had been acknowledged, but has the timestamp ` +
          `${later.timestamp}, which is not above ${earlier.timestamp}`
        )
      },
    }
  },
}

/** An answered snapshot read, with its client and time. */
interface AnsweredRead {
  readonly client: string
  readonly key: string
  readonly at: number
  readonly value: unknown
  /** The true time, ms. */
  readonly answered: number
}

/** A write of a transaction, as found on disk. */
type CommittedWrite = Omit<Version, 'result'>

/**
 * Makes a check that compares each snapshot read with the newest transaction up to its timestamp. It runs at the end, because a
 * transaction that commits later may belong to the snapshot.
 *
 * @param judge - returns a message when the read is wrong; it gets the newest write and the one of the transaction before it
 */
const checkOfReads = (
  name: string,
  judge: (
    read: AnsweredRead,
    newest: CommittedWrite | undefined,
    before: CommittedWrite | undefined,
  ) => string | undefined,
): Check => ({
  name,
  monitor(run: RunView) {
    const reads: (AnsweredRead & { readonly step: Step })[] = []
    return {
      kinds: ['snapshot-read'],
      noted({ id }: NodeView, _kind, read: Pick<AnsweredRead, 'key' | 'at' | 'value'>) {
        reads.push({ ...read, client: id, answered: run.now(), step: run.currentStep?.() })
        return undefined
      },
      end(): CheckResult {
        const writes = run.nodes.flatMap(committedOn).sort((a, b) => a.timestamp - b.timestamp)
        for (const read of reads) {
          const known = writes.filter(({ key, timestamp }) => key === read.key && timestamp <= read.at)
          const newest = known.at(-1)
          const before = known.findLast(({ transaction }) => transaction !== newest!.transaction)
          const message = attributed(run, judge(read, newest, before), read.step)
          if (message !== undefined) return { verdict: 'fail', message }
        }
        return { verdict: 'pass' }
      },
    }
  },
})

function committedOn(node: NodeView): readonly CommittedWrite[] {
  const byTransactions = node.readDisk<TransactionRecord>(TRANSACTIONS).flatMap((record) => {
    if (record.type !== 'committed') return []
    const { transaction, timestamp, writes } = record
    return Object.entries(writes).map(([key, value]: [string, Json]) => ({
      transaction,
      key,
      timestamp,
      value,
    }))
  })
  return [...node.readDisk<Version>('versions'), ...byTransactions]
}

/** Returns the beginning of a message. */
const describeRead = ({ client, key, at, value }: AnsweredRead): string =>
  `${client} read ${JSON.stringify(value)} as the value of ${key} at timestamp ${at}`

/**
 * Checks commit wait (§4.1.2): no transaction is visible before its timestamp has passed. Otherwise the next read, at another
 * server, may miss it.
 * @internal
 */
export const seenWhenPassed: Check = conformance(
  checkOfReads('seen-when-passed', (read, newest, before) => {
    if (newest === undefined || newest.timestamp < read.answered) return undefined
    // Otherwise the read may have seen an earlier transaction.
    if (!sameValue(read.value, newest.value) || sameValue(before?.value ?? null, newest.value))
      return undefined
    const { transaction, timestamp } = newest
    return `${describeRead(read)} at ${read.answered} ms: it saw transaction ${transaction}, whose timestamp ${timestamp} had not passed`
  }),
)

/** Checks that a snapshot read at a timestamp sees exactly the transactions up to it. @public */
export const snapshotsComplete: Check = guarantee(
  checkOfReads('snapshots-complete', (read, newest) => {
    if (sameValue(read.value, newest?.value ?? null)) return undefined
    if (newest === undefined) return `${describeRead(read)}, and no transaction up to then had written it`
    const { transaction, timestamp, value } = newest
    return `${describeRead(read)}, but transaction ${transaction} with timestamp ${timestamp} had made it ${JSON.stringify(value)}`
  }),
)

/**
 * Checks that a coordinator that answers a client has sent the outcome to all participants that had to prepare. A participant
 * without the outcome keeps its locks until it asks, which hides the mistake.
 * @internal
 */
export const participantsTold: Check = {
  name: 'participants-told',
  kind: 'conformance',
  monitor({ nodes }) {
    /** The participants that had to prepare and have not got the outcome, by coordinator, incarnation and transaction. */
    const untold = new Map<string, Set<string>>()
    const coordinated = new Map<string, string>()
    const keyOf = (id: string, transaction: string): string =>
      `${id} ${nodeOf(nodes, id).incarnation} ${transaction}`
    return {
      received({ from, to, kind, call, body }: MessageView<TransactionRequest>) {
        if (kind === 'request' && body.type === 'coordinate')
          coordinated.set(`${to} ${from} ${call}`, body.transaction)
        return undefined
      },
      sent({
        from,
        to,
        kind,
        call,
        body,
      }: MessageView<TransactionRequest | TransactionDecision | CommitTimestamp>) {
        if (kind === 'reply') {
          const transaction = coordinated.get(`${from} ${to} ${call}`)
          const [left] = transaction === undefined ? [] : (untold.get(keyOf(from, transaction)) ?? [])
          if (left === undefined || body === undefined) return undefined
          return `${from} has answered ${to} for transaction ${transaction}, but has not sent the outcome to ${left}, which has prepared it`
        }
        if (typeof body !== 'object' || body === null) return undefined
        if (body.type !== 'prepare' && body.type !== 'decision') return undefined
        const key = keyOf(from, body.transaction)
        const others = untold.get(key) ?? new Set()
        untold.set(key, others)
        if (body.type === 'prepare') others.add(to)
        else others.delete(to)
        return undefined
      },
    }
  },
}

/**
 * Checks that a server answers each request, even if it has already carried out the transaction. The client repeats a request
 * only because it has no answer.
 * @internal
 */
export const commitWaitRequestsAreAnswered: Check = requestsAreAnswered<{ readonly type: string }>({
  within: 2_000,
  request: ({ from, kind, call, body }) =>
    kind === 'request'
      ? { id: `${call}`, answeredOnce: true, text: `the request "${body.type}" of ${from}` }
      : undefined,
  answered: ({ kind, call }) => (kind === 'reply' ? `${call}` : undefined),
})

const askedAgain = noted('a transaction that was asked for again', 'asked-again')

/** States that a campaign must reach. @internal */
export const commitWaitSometimes: readonly Sometimes[] = [
  askedAgain,
  sometimes('a restart before the timestamp of a transaction had passed', (run) => {
    const incarnations = new Map<string, number>()
    return {
      changed(node: NodeView) {
        if (!node.up || incarnations.get(node.id) === node.incarnation) return false
        incarnations.set(node.id, node.incarnation)
        return (node.readDisk<Version>('versions').at(-1)?.timestamp ?? 0) > run.now()
      },
    }
  }),
]

/** Reached only with commit wait. Without it, no transaction stays prepared for long. @internal */
export const readWaited = noted('a snapshot read that waited for a prepared transaction', 'read-waits')

/** States that a campaign of transactions over several servers must reach. @internal */
export const commitWaitTransactionsSometimes: readonly Sometimes[] = [
  askedAgain,
  noted('a participant in doubt that asked its coordinator', 'in-doubt'),
  noted('a transaction that had lost its locks when it wanted to commit', 'locks-lost'),
]

/**
 * Allowed in a store that only promises serializability, so only without commit wait. It needs transactions on different servers.
 * @internal
 */
export const causalReverse = sometimes(
  'a snapshot with a later transaction and without an earlier one',
  () => {
    const predecessor = predecessors()
    const inverted: { readonly earlier: number; readonly later: number }[] = []
    const snapshots = new Set<number>()
    return {
      kinds: [...transactionNotes, 'snapshot-read'],
      noted(_node, kind, data: Acknowledged & { readonly at: number }) {
        if (kind === 'snapshot-read') snapshots.add(data.at)
        else {
          const earlier = predecessor(kind, data)
          if (earlier !== undefined && data.timestamp < earlier.timestamp)
            inverted.push({ earlier: earlier.timestamp, later: data.timestamp })
        }
        return false
      },
      end: () =>
        [...snapshots].some((at) => inverted.some(({ earlier, later }) => later <= at && at < earlier)),
    }
  },
)

/** The state that commit wait prevents. @internal */
export const timestampsInverted = sometimes('a later transaction with a smaller timestamp', () => {
  const predecessor = predecessors()
  return {
    kinds: transactionNotes,
    noted(_node, kind, later: Acknowledged) {
      const earlier = predecessor(kind, later)
      return earlier !== undefined && later.timestamp <= earlier.timestamp
    },
  }
})
